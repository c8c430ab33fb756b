package projectscan

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/toolchains"
)

var (
	dockerfile = re(`^(dockerfile|Dockerfile([._-][\w-]+)?|[\w-]+\.[dD]ockerfile)$`)
	// forPeople fits the names of files and profiles that are not for running the programs.
	forPeople = re(`(?i)(^|[._/ -])(debug\w*|tests?|testing|e2e|ci|tools?|native\w*|load\w*|bench\w*)($|[._/ -])`)
	runsTests = re(`\b(pytest|jest|locust|(npm|yarn|go|mvnw?|gradlew?|dotnet|manage\.py)( run)? test)\b`)
	// aside fits the folders of what is usually no part of the product.
	aside = re(`(?i)(^|/)(scripts?|tools?|utils|examples?|samples?|docs?|bench\w*|load.?tests?|hack|notebooks?)/|[_-]test[_-][^/]*$`)
)

// candidates returns a program for each service that has one, and then the other programs.
func (r *repository) candidates() (all []*program) {
	containers := r.containers()
	var contexts []string
	for _, c := range containers {
		contexts = append(contexts, c.context)
	}
	apps := toolchains.Find(r.Tree, contexts)
	for _, c := range containers {
		app, found := r.appOf(c, apps, contexts)
		earlier := slices.IndexFunc(all, func(p *program) bool { return p.Home == app.Home && p.Entry == app.Entry })
		switch {
		case !found && c.service.Name != "" && c.service.Build != nil && !repo.Within(c.context, "."):
			r.Note("The service %s is left out: found no source in its folder.", c.service.Name)
		case !found:
		case earlier < 0 || c.service.Name != "" && r.fileOf[c.service.Name] == r.fileOf[all[earlier].service.Name]:
			all = append(all, &program{App: app, container: c, name: cmp.Or(c.service.Name, app.Name)})
		}
	}
	contained := all
	for _, app := range apps {
		if !slices.ContainsFunc(contained, func(p *program) bool { return p.replaces(app) }) {
			all = append(all, &program{App: app, container: new(container), name: app.Name})
		}
	}
	return all
}

// replaces reports whether the container of a program leaves no reason to start an app too.
func (p *program) replaces(app toolchains.App) bool {
	return p.Home == app.Home && (p.Entry == app.Entry || app.Entry == "" && p.Loose && p.Stack == app.Stack) ||
		!app.Compiled && slices.Contains(p.Files, app.Entry) && (p.Loose || p.service.Name != "" && p.Stack != app.Stack)
}

// containers returns those of the compose files, the best file first, then those of the other Dockerfiles, and of Procfiles.
func (r *repository) containers() (all []*container) {
	names := slices.Sorted(maps.Keys(r.services))
	slices.SortStableFunc(names, func(a, b string) int {
		return slices.Index(r.composeFiles, r.fileOf[a]) - slices.Index(r.composeFiles, r.fileOf[b])
	})
	for _, name := range names {
		all = append(all, r.containerOf(r.services[name]))
	}
	for _, file := range repo.Named(r.Files, dockerfile) {
		if forPeople.MatchString(path.Base(file)) || slices.ContainsFunc(all, func(c *container) bool { return c.dockerfile == file }) {
			continue
		}
		for _, dir := range repo.Upwards(path.Dir(file)) { // its context is the first folder that has what it copies
			c := r.containerOf(types.ServiceConfig{Build: &types.BuildConfig{Context: filepath.Join(r.Root, dir), Dockerfile: repo.Relative(dir, file)}})
			if !slices.ContainsFunc(c.Copied(), func(name string) bool { return !r.Has(".", name) && !notCommitted.MatchString(name) }) {
				all = append(all, c)
				break
			}
		}
	}
	return repo.Where(append(all, r.processes()...), func(c *container) bool {
		return !slices.ContainsFunc(c.service.Profiles, forPeople.MatchString) && !migrates.MatchString(c.command) && !runsTests.MatchString(c.command) &&
			!isServer(c.From) && (c.service.Build != nil || !isServer(c.service.Image) || c.context != "")
	})
}

var process = re(`(?m)^(?:release:.*|[\w-]+: *(\S.*))`)

// processes returns the lines of Procfiles that start a file of the repository, as containers.
func (r *repository) processes() (all []*container) {
	for _, file := range repo.Named(r.Files, re(`^Procfile$`)) {
		for _, command := range repo.Groups(process, r.Text(file)) {
			c := &container{context: path.Dir(file), stated: file}
			c.WorkDir, c.Cmd = "/app", command
			c.Mount(c.context, c.WorkDir)
			r.unwrap(c)
			if r.locate(c); c.entry != "" {
				all = append(all, c)
			}
		}
	}
	return all
}

var notCommitted = re(`[*$:]|\.[jw]ar$|\.env|lock|(^|/)(target|build|dist|bin)(/|$)`)

// isServer reports whether an image is that of a server from another maker.
func isServer(image string) bool {
	return builtIn.MatchString(image) || otherServer.MatchString(path.Base(image)) ||
		slices.ContainsFunc(databases, func(d database) bool { return d.words.MatchString(path.Base(image)) })
}

var otherServer = re(`^(nginx|httpd|traefik|envoy|(cp-)?(kafka-|server-)?connect|grafana|prometheus)`)

// appOf returns the program that a container starts.
func (r *repository) appOf(c *container, apps []toolchains.App, contexts []string) (toolchains.App, bool) {
	if c.entry != "" {
		command := "/management/commands/" + repo.Last(re(`manage\.py (\w+)`), c.command) + ".py"
		for _, a := range apps {
			if a.Entry == c.entry || strings.HasSuffix(a.Entry, command) && a.Dir == c.dir ||
				a.Entry == "" && r.sourceAt(path.Join(a.Dir, repo.Last(startsFile, a.Start))) == c.entry {
				return a, true
			}
		}
		return toolchains.At(r.Tree, contexts, c.entry), true
	}
	word, _, _ := strings.Cut(c.command, " ")
	if i := slices.IndexFunc(apps, func(a toolchains.App) bool { // a command that a package installs
		return a.Stated != "" && a.Start == word && a.Name == word && c.context != "" && repo.Within(a.Entry, c.context)
	}); i >= 0 {
		return apps[i], true
	}
	var best toolchains.App
	most, tie := 0, false
	for _, a := range apps {
		if points := c.fit(a); points > most {
			best, most, tie = a, points, false
		} else if points == most {
			tie = true
		}
	}
	return best, most > 0 && !tie
}

func plain(name string) string { return noName.ReplaceAllString(strings.ToLower(name), "") }

// fit says how much speaks for a container starting an app: 0 for nothing.
func (c *container) fit(a toolchains.App) (points int) {
	name, own := plain(c.service.Name), plain(a.Name)
	image, _, _ := strings.Cut(path.Base(c.service.Image), ":")
	sameName := name != "" && (name == own || name == plain(path.Base(a.Home)) && !a.Loose || plain(image) == own)
	if c.context == "" && sameName {
		return 1
	}
	if c.context == "" || !repo.Within(a.Home, c.context) && !repo.Within(c.context, a.Home) ||
		a.Loose && !repo.Within(a.Entry, c.context) || c.command != "" && isPython.MatchString(c.command) != (a.Stack == "Python") {
		return 0
	}
	mentions := func(word string, texts ...string) bool {
		return word != "." && re(`(?i)(^|[^\w-])`+regexp.QuoteMeta(strings.ToValidUTF8(word, ""))+`($|[^\w-]|-\d)`).MatchString(strings.Join(texts, " "))
	}
	short := repo.Relative(c.context, a.Home)
	for _, sign := range []struct {
		points int
		seen   bool
	}{
		{8, a.Stack == "Go" && len(c.goPackages) == 1 && c.goPackages[0] == a.Home},
		{6, mentions(a.Name, c.Command(), c.command) || c.dir == a.Home && a.Home != c.context},
		{4, repo.Within(cmp.Or(c.dockerfile, c.context), a.Home) && (a.Home != "." || path.Dir(c.dockerfile) == "." || slices.Contains(c.Copied(), "."))},
		{3, mentions(short, c.Runs...) || mentions(a.Home, c.Copied()...)},
		{3, sameName},
		{2, name != "" && own != "" && (strings.Contains(name, own) || strings.Contains(own, name))},
		{1, a.Home == c.context},
	} {
		if sign.seen {
			points += 100 * sign.points
		}
	}
	if points > 0 && !a.Loose { // of two with the same signs, the inner one is meant
		points += len(repo.Upwards(a.Home))
	}
	return points
}
