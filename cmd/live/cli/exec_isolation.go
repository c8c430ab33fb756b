package cli

import (
	"strings"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/reach"
)

// isolationFlags adds the flags that say what a program can reach.
func isolationFlags(fl *pflag.FlagSet, s *campaign.Start) {
	fl.Var(addressesFlag{&s.Guard.Allow}, "allow", "let the program reach this server outside the test, unless it is Kafka: "+
		"`HOST[:PORT]`, *.DOMAIN or the path of a socket. Can be repeated")
	fl.Var(addressesFlag{&s.Guard.Refuse}, "refuse", "refuse this server without ending the test, because the program can do "+
		"without it: `HOST[:PORT]`. Can be repeated")
	fl.Var(&s.Isolation, "isolation", "how the program is kept from other servers: network, filter or none (default: the first that works)")
}

// addressesFlag takes addresses, also several with commas. Of a URL it keeps only the host and the port.
type addressesFlag struct{ all *[]reach.Address }

func (f addressesFlag) Type() string { return "stringArray" }

func (f addressesFlag) Set(text string) error {
	for one := range strings.SplitSeq(text, ",") {
		if err := f.Append(one); err != nil {
			return err
		}
	}
	return nil
}

func (f addressesFlag) Append(text string) error {
	a, err := reach.Parse(strings.TrimSpace(text))
	if err == nil {
		*f.all = append(*f.all, a)
	}
	return err
}

func (f addressesFlag) Replace(texts []string) error {
	*f.all = nil
	return f.Set(strings.Join(texts, ","))
}

func (f addressesFlag) GetSlice() (texts []string) {
	for _, a := range *f.all {
		texts = append(texts, a.String())
	}
	return texts
}

func (f addressesFlag) String() string { return strings.Join(f.GetSlice(), ",") }
