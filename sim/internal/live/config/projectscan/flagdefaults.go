package projectscan

import (
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers/web"
)

const quoted = `["']([^"'\s]+)["']`

// flagsWithDefault have the name of a flag in their first group, and its default in the second.
var flagsWithDefault = []repo.Pattern{
	re(`["'](--[\w.-]+)["'](?:[^()]|\([^()]*\)){0,300}?\bdefault(?:Value)? ?= ?(?:\[|[\w.]+\(["']\w+["'], ?)?` + quoted), // argparse, click, picocli
	re(`\.String(?:Var)?\((?:&[\w.]+, )?"([\w.-]+)", ` + quoted),                                                         // Go
	re(`\.String(?:Var)?P\((?:&[\w.]+, )?"([\w.-]+)", "\w?", ` + quoted),                                                 // pflag
	re(`\.option\(\s*["'](?:-\w, )?(--[\w-]+) [<\[][^"']*["'],\s*(?:"[^"]*"|'[^']*'),\s*` + quoted),                      // commander
}

// serversInFlags notes the real servers that are defaults of flags which the command leaves out. It returns the stubs for those
// that are web services.
func (r *repository) serversInFlags(p *program) (stubs []string) {
	var named []string
	for _, form := range flagsWithDefault {
		for _, text := range p.source {
			for _, found := range form.FindAllStringSubmatch(text) {
				flag, value := strings.TrimLeft(found[1], "-"), found[2]
				host := r.firstRealHost(flag, value)
				if host == "" || re(` --?`+strings.ReplaceAll(flag, ".", `\.`)+`([ =]|$)`).MatchString(p.start.command) {
					continue
				}
				named = append(named, "--"+flag+" ("+publicText(host)+")")
				if stub, err := web.Parse(host); err == nil && onlyWebURL.MatchString(value) && !noStub.MatchString(asVariable(flag)) {
					stubs = append(stubs, publicText(stub.Name()))
				}
			}
		}
	}
	if named != nil {
		r.Note("%s has real servers as defaults of flags: %s. Give these flags in `command`, with %s as their host.",
			p.name, strings.Join(repo.Unique(named), ", "), thisMachine)
	}
	return stubs
}

func (r *repository) firstRealHost(name, value string) (first string) {
	withHosts(name, value, func(host string) string {
		if first == "" && r.isReal(host) {
			first = host
		}
		return host
	})
	return first
}
