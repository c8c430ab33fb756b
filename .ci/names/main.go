// Names prints the public packages of the module in the working directory, and their exported names, one in each line.
// The type of a name follows after a tab. A package is public if it is neither internal nor a command. .ci/api uses it.
package main

import (
	"cmp"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"log"
	"os"
	"os/exec"
	"strings"
)

const module = "github.com/hopcheck/hopcheck"

func main() {
	list := exec.Command("go", "list", "-export", "-deps", "-f", "{{.ImportPath}}\t{{.Export}}", "./...")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		log.Fatalf("listing packages: %v", err)
	}
	files := make(map[string]string)
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		files[path] = file
	}
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(files[path])
	})
	var packages []*types.Package
	for path, file := range files {
		if !ours(path) || internal(path) || file == "" { // without a file, it has only tests
			continue
		}
		pkg, err := compiled.Import(path)
		if err != nil {
			log.Fatalf("reading %s: %v", path, err)
		}
		if pkg.Name() != "main" {
			packages = append(packages, pkg)
			noteAliases(pkg)
		}
	}
	for _, pkg := range packages {
		printPackage(pkg)
	}
}

func ours(path string) bool     { return strings.HasPrefix(path+"/", module+"/") }
func internal(path string) bool { return strings.Contains(path+"/", "/internal/") }

// shortPath returns the path of a package within this module, and the whole path of any other.
func shortPath(pkg *types.Package) string {
	return strings.TrimSuffix(cmp.Or(strings.TrimPrefix(pkg.Path()+"/", module+"/"), pkg.Name()), "/")
}

func printName(name, kind string, t types.Type) { fmt.Printf("%s %s\t%s\n", name, kind, describe(t)) }

func printPackage(pkg *types.Package) {
	path := shortPath(pkg)
	fmt.Println(path, "package")
	for _, name := range pkg.Scope().Names() {
		if !token.IsExported(name) {
			continue
		}
		full := path + "." + name
		switch o := pkg.Scope().Lookup(name).(type) {
		case *types.Const:
			printName(full, "constant", o.Type())
		case *types.Var:
			printName(full, "variable", o.Type())
		case *types.Func:
			printName(full, "function", o.Type())
		case *types.TypeName:
			printName(full, "type", o.Type().Underlying())
			if t := types.Unalias(o.Type()); !o.IsAlias() || !public(t) && (path == "sim" || !namedInSim(t)) {
				printMethods(full, t)
				printFields(full, t, make(map[types.Type]bool))
			}
		}
	}
}

// public reports whether users can name a type, so that its fields and methods are printed under that name.
func public(t types.Type) bool {
	named, ok := t.(*types.Named)
	return ok && (named.Obj().Pkg() == nil || named.Obj().Exported() && !internal(named.Obj().Pkg().Path()))
}

// counts leaves out what an embedded type of a library brings, which changes with its version.
func counts(o types.Object) bool { return o.Exported() && o.Pkg() != nil && ours(o.Pkg().Path()) }

func printMethods(owner string, t types.Type) {
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	for m := range types.NewMethodSet(t).Methods() {
		if counts(m.Obj()) {
			printName(owner+"."+m.Obj().Name(), "method", m.Type())
		}
	}
}

// printFields also follows embedded structs, and fields whose type has no public name, not even in sim. open has the types on the way.
func printFields(owner string, t types.Type, open map[types.Type]bool) {
	s, ok := t.Underlying().(*types.Struct)
	if !ok || open[t] {
		return
	}
	open[t] = true
	defer delete(open, t)
	for f := range s.Fields() {
		inner := element(f.Type())
		if f.Embedded() {
			printFields(owner, inner, open)
		}
		if !counts(f) {
			continue
		}
		printName(owner+"."+f.Name(), "field", f.Type())
		if !f.Embedded() && !public(inner) && !namedInSim(inner) {
			printFields(owner+"."+f.Name(), inner, open)
		}
	}
}

// element returns what is behind pointers, slices and maps.
func element(t types.Type) types.Type {
	t = types.Unalias(t)
	if outer, ok := t.(interface{ Elem() types.Type }); ok {
		return element(outer.Elem())
	}
	return t
}
