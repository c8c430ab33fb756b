package reference

import (
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// source reads the repository. After an error its methods return empty values, and err has the error.
type source struct {
	root, bin string
	packages  map[string]*goPackage
	err       error
}

// goPackage has the files of a folder, without its tests.
type goPackage struct {
	*source
	dir   string
	set   *token.FileSet
	files []*ast.File
}

func (s *source) fail(format string, args ...any) {
	s.err = errors.Join(s.err, fmt.Errorf(format, args...))
}

// run returns the output of a command.
func (s *source) run(name string, args ...string) string {
	c := exec.Command(name, args...)
	c.Dir = s.root
	out, err := c.CombinedOutput()
	if err != nil {
		s.fail("%s: %w\n%s", c, err, out)
		return ""
	}
	return string(out)
}

func (s *source) in(dir string) *goPackage {
	if s.packages[dir] != nil {
		return s.packages[dir]
	}
	p := &goPackage{source: s, dir: dir, set: token.NewFileSet()}
	paths, _ := filepath.Glob(filepath.Join(s.root, dir, "*.go"))
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(p.set, path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			s.fail("%w", err)
			continue
		}
		p.files = append(p.files, file)
	}
	s.packages[dir] = p
	return p
}

// nodes returns all nodes of one type.
func nodes[N ast.Node](p *goPackage) (all []N) {
	for _, file := range p.files {
		for n := range ast.Preorder(file) {
			if n, ok := n.(N); ok {
				all = append(all, n)
			}
		}
	}
	return all
}

// declared returns the expression of a constant or a variable of the package.
func (p *goPackage) declared(name string) ast.Expr {
	for _, file := range p.files {
		for _, decl := range file.Decls {
			if _, isFunction := decl.(*ast.FuncDecl); isFunction {
				continue
			}
			for _, spec := range decl.(*ast.GenDecl).Specs {
				v, ok := spec.(*ast.ValueSpec)
				for i := 0; ok && i < len(v.Values); i++ {
					if v.Names[i].Name == name {
						return v.Values[i]
					}
				}
			}
		}
	}
	p.fail("%s does not declare %s: correct sim/internal/testkit/reference", p.dir, name)
	return nil
}

var units = map[string]time.Duration{
	"time.Millisecond": time.Millisecond, "time.Second": time.Second, "time.Minute": time.Minute, "time.Hour": time.Hour,
}

// imported has the folders of the packages whose constants other packages use.
var imported = map[string]string{"engine": engineDir, "schedule": "sim/schedule"}

// value returns the value of a constant expression. That of nil is unknown.
func (p *goPackage) value(e ast.Expr) constant.Value {
	switch e := e.(type) {
	case nil:
		return constant.MakeUnknown()
	case *ast.BasicLit:
		return constant.MakeFromLiteral(e.Value, e.Kind, 0)
	case *ast.ParenExpr:
		return p.value(e.X)
	case *ast.BinaryExpr:
		return constant.BinaryOp(p.value(e.X), e.Op, p.value(e.Y))
	case *ast.Ident:
		return p.value(p.declared(e.Name))
	case *ast.SelectorExpr:
		if unit, ok := units[types.ExprString(e)]; ok {
			return constant.MakeInt64(int64(unit))
		}
		if dir, ok := imported[types.ExprString(e.X)]; ok {
			return p.in(dir).value(e.Sel)
		}
	}
	p.fail("%s: sim/internal/testkit/reference cannot compute %s", p.set.Position(e.Pos()), types.ExprString(e))
	return constant.MakeUnknown()
}

// text returns a string or a number as text, and "" for nil.
func (p *goPackage) text(e ast.Expr) string {
	v := p.value(e)
	if v.Kind() == constant.Int {
		return v.String()
	}
	return constant.StringVal(v)
}

// texts is text for each element of a list.
func (p *goPackage) texts(list ast.Expr) (all []string) {
	for _, e := range elements(list) {
		all = append(all, p.text(e))
	}
	return all
}

// duration returns a time in the largest unit that divides it, and "" for nil.
func (p *goPackage) duration(e ast.Expr) string {
	n, _ := constant.Int64Val(p.value(e))
	switch d := time.Duration(n); {
	case d == 0:
		return ""
	case d%time.Hour == 0:
		return fmt.Sprintf("%.0f h", d.Hours())
	case d%time.Minute == 0:
		return fmt.Sprintf("%.0f min", d.Minutes())
	default:
		return fmt.Sprintf("%g s", d.Seconds())
	}
}

// elements returns those of a composite literal.
func elements(e ast.Expr) []ast.Expr {
	if literal, ok := e.(*ast.CompositeLit); ok {
		return literal.Elts
	}
	return nil
}

// field returns a field of a struct literal, or nil if it is not set.
func field(row ast.Expr, name string) ast.Expr {
	for _, e := range elements(row) {
		if pair, ok := e.(*ast.KeyValueExpr); ok && types.ExprString(pair.Key) == name {
			return pair.Value
		}
	}
	return nil
}
