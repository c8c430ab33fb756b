package projectscan

import (
	"errors"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/deployment"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/yamlfile"
)

// repository is what was found so far.
type repository struct {
	*repo.Tree
	services types.Services
	// composeFiles are in the order in which they count. fileOf has that of each service.
	composeFiles []string
	fileOf       map[string]string
	// development are the services of a development container, from developmentFile. They are no programs.
	development     types.Services
	developmentFile string
	leftOut         []string // files with a mistake
	stubbed         []string // real hosts whose stubs have a port: see withLocalStubs
	programs        []*program
	allPrograms     []*program                          // with those that are left out or use no Kafka
	pods            map[*program][]deployment.Container // see deployed
	code            map[string]string                   // see codeOf
	ask             func(question string) string
	stop            func(why error) // ends Propose
}

var re = repo.Compile

// placeOfError is all that we repeat of a parser's error. The rest may quote a secret.
var placeOfError = re(`\bline \d+|\bservices[.\[][\w.\]-]+`)

// invalid notes why a file is left out.
func (r *repository) invalid(file string, err error) {
	r.leftOut = append(r.leftOut, file)
	if wrong, ok := errors.AsType[yamlfile.EncodingError](err); ok {
		r.Note("%s is left out, because line %d has a character that is not in UTF-8. Save the file as UTF-8.", file, wrong.Line)
		return
	}
	for _, limit := range []error{yamlfile.ErrTooLarge, errGrows, errCrowded, errExtendsLarge, errLacksValue} {
		if errors.Is(err, limit) {
			r.Note("%s is left out, because %v.", file, limit)
			return
		}
	}
	r.Note("%s is left out, because it has a mistake%s.", file, strings.TrimSuffix(" near "+placeOfError.FindString(err.Error()), " near "))
}
