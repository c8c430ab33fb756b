package netpolicy

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Addresses is the value of a flag that takes addresses, also several with commas. Of a URL it keeps only the host and the port.
type Addresses []Address

// Cover reports whether one of them names a server, without resolving a name.
func (f *Addresses) Cover(server Address) bool {
	return slices.ContainsFunc(*f, func(a Address) bool { return a.covers(server) })
}

// Files returns the paths among them that have a regular file or a folder.
func (f *Addresses) Files() (paths []string) {
	for _, a := range *f {
		if info, err := os.Stat(a.Host); a.unix() && err == nil && (info.IsDir() || info.Mode().IsRegular()) {
			paths = append(paths, a.Host)
		}
	}
	return paths
}

// HasServer reports whether some of them are not [Addresses.Files].
func (f *Addresses) HasServer() bool { return len(*f) > len(f.Files()) }

func (f *Addresses) Type() string { return "stringArray" }

func (f *Addresses) Set(text string) error {
	if _, err := os.Lstat(text); err == nil && strings.Contains(text, "/") { // the name of a file may have a comma
		return f.Append(text)
	}
	for one := range strings.SplitSeq(text, ",") {
		if err := f.Append(one); err != nil {
			return err
		}
	}
	return nil
}

func (f *Addresses) Append(text string) error {
	if text = strings.TrimSpace(text); text == "." || strings.HasPrefix(text, "./") || strings.HasPrefix(text, "../") {
		here, _ := os.Getwd() // without one, no relative path can be opened either
		text = filepath.Join(here, text)
	}
	a, err := Parse(text)
	if err == nil {
		*f = append(*f, a)
	}
	return err
}

func (f *Addresses) Replace(texts []string) error {
	*f = nil
	for _, text := range texts {
		if err := f.Set(text); err != nil {
			return err
		}
	}
	return nil
}

func (f *Addresses) GetSlice() (texts []string) {
	for _, a := range *f {
		texts = append(texts, a.String())
	}
	return texts
}

func (f *Addresses) String() string { return strings.Join(f.GetSlice(), ",") }
