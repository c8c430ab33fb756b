package program

import (
	"os"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/pgrun"
	"github.com/hopcheck/hopcheck/sim/postgres/proxy"
	"github.com/hopcheck/hopcheck/sim/serve"
)

// servePostgres serves a front whose Server is a URL without a password, or else the name of a database on the server of
// DATABASE_URL.
func servePostgres(f Front, link serve.Link) {
	url := f.Server
	if !strings.Contains(url, "://") {
		url = pgrun.Server(os.Getenv("DATABASE_URL")).In(f.Server)
	}
	proxy.Serve(link, proxy.Real(url))
}
