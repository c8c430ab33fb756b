package netpolicy

import (
	"slices"
	"strings"
)

// Addresses is the value of a flag that takes addresses, also several with commas. Of a URL it keeps only the host and the port.
type Addresses []Address

// Cover reports whether one of them names a server, without resolving a name.
func (f *Addresses) Cover(server Address) bool {
	return slices.ContainsFunc(*f, func(a Address) bool { return a.covers(server) })
}

func (f *Addresses) Type() string { return "stringArray" }

func (f *Addresses) Set(text string) error {
	for one := range strings.SplitSeq(text, ",") {
		if err := f.Append(one); err != nil {
			return err
		}
	}
	return nil
}

func (f *Addresses) Append(text string) error {
	a, err := Parse(strings.TrimSpace(text))
	if err == nil {
		*f = append(*f, a)
	}
	return err
}

func (f *Addresses) Replace(texts []string) error {
	*f = nil
	return f.Set(strings.Join(texts, ","))
}

func (f *Addresses) GetSlice() (texts []string) {
	for _, a := range *f {
		texts = append(texts, a.String())
	}
	return texts
}

func (f *Addresses) String() string { return strings.Join(f.GetSlice(), ",") }
