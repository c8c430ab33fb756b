package main

import (
	"cmp"
	"fmt"
	"go/types"
	"strings"
)

// aliases has the public name of each internal type that has one.
var aliases = make(map[types.Type]string)

// noteAliases adds those of a public package. Of several names, the first in the alphabet counts.
func noteAliases(pkg *types.Package) {
	for _, name := range pkg.Scope().Names() {
		o, isType := pkg.Scope().Lookup(name).(*types.TypeName)
		if !isType || !o.Exported() || !o.IsAlias() {
			continue
		}
		if t := types.Unalias(o.Type()); !public(t) {
			full := shortPath(pkg) + "." + name
			aliases[t] = min(cmp.Or(aliases[t], full), full)
		}
	}
}

// namedInSim reports whether a type has its public name in package sim, under which its fields and methods are printed.
func namedInSim(t types.Type) bool { return strings.HasPrefix(aliases[t], "sim.") }

// describe returns a type as users can name it, so the text stays the same when a type moves behind an alias. Fields and
// methods have their own lines.
func describe(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		if name := aliases[t]; name != "" {
			return name
		}
		name, _, _ := strings.Cut(types.TypeString(t, shortPath), "[")
		for argument := range t.TypeArgs().Types() {
			name += "[" + describe(argument) + "]"
		}
		return name
	case *types.Pointer:
		return "*" + describe(t.Elem())
	case *types.Slice:
		return "[]" + describe(t.Elem())
	case *types.Map:
		return fmt.Sprintf("map[%s]%s", describe(t.Key()), describe(t.Elem()))
	case *types.Signature:
		return fmt.Sprintf("func(%s) (%s)", describeList(t.Params(), t.Variadic()), describeList(t.Results(), false))
	case *types.Struct:
		return "struct"
	case *types.Interface:
		return fmt.Sprintf("interface with %d methods", t.NumMethods())
	default:
		return types.TypeString(t, shortPath)
	}
}

// describeList leaves out the names of parameters and results.
func describeList(list *types.Tuple, variadic bool) string {
	var all []string
	for v := range list.Variables() {
		all = append(all, describe(v.Type()))
	}
	if variadic {
		all[len(all)-1] = "..." + strings.TrimPrefix(all[len(all)-1], "[]")
	}
	return strings.Join(all, ", ")
}
