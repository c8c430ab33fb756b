package projectscan

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/image"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/toolchains"
)

// container is how a service or a Dockerfile starts a program.
type container struct {
	image.Stage
	service             types.ServiceConfig // empty if no compose file has it
	context, dockerfile string              // context is "" if it has no files of this repository
	// command is its last step, without wrappers, and before are the others. stated is the file that has them.
	command, stated string
	before          []string
	// doubt says why command may not do all that the container does, or is "".
	doubt string
	// dir is where command runs outside the container, or "" if it cannot. entry is its file, unless a build makes that.
	dir, entry string
	// goPackages are the folders that it builds or runs with the go command.
	goPackages []string
}

// containerOf reads the Dockerfile of a service.
func (r *repository) containerOf(s types.ServiceConfig) *container {
	c := &container{service: s}
	if b := s.Build; b != nil {
		args := make(map[string]string)
		for name, value := range b.Args {
			if value != nil {
				args[name] = *value
			}
		}
		c.context = repo.Relative(r.Root, b.Context)
		c.dockerfile = repo.Relative(r.Root, r.absolute(c.context, b.Dockerfile))
		if lower := path.Join(path.Dir(c.dockerfile), "dockerfile"); path.Base(c.dockerfile) == "Dockerfile" && !r.IsFile(c.dockerfile) && r.IsFile(lower) {
			c.dockerfile = lower // as Docker does
		}
		c.Stage, c.stated = *image.Read(cmp.Or(b.DockerfileInline, r.Text(c.dockerfile)), c.context, b.Target, args, r.IsFile), c.dockerfile
	}
	c.WorkDir = cmp.Or(s.WorkingDir, c.WorkDir)
	for _, v := range s.Volumes {
		if source := repo.Relative(r.Root, v.Source); v.Type == types.VolumeTypeBind && repo.Within(source, ".") && r.Has(source, ".") {
			if c.Mount(source, v.Target); c.context == "" && c.WorkDir != "" && repo.Within(c.WorkDir, v.Target) {
				c.context = source
			}
		}
	}
	if s.Entrypoint != nil {
		c.SetEntrypoint(repo.Quoted(s.Entrypoint...))
	}
	if s.Command != nil {
		c.Cmd = repo.Quoted(s.Command...)
	}
	if s.Entrypoint != nil || s.Command != nil {
		c.stated = r.fileOf[s.Name]
	}
	r.unwrap(c)
	r.locate(c)
	c.goPackages = r.goPackages(c)
	return c
}

var (
	throughShell = re(`(?s)^(?:\S*/)?(?:ba|a)?sh (?:-\w+ )*-\w*c (.*)$`)
	// wrapper fits what only waits for a server or passes signals on, and the folders of interpreters.
	wrapper     = re(`^exec |^(?:(?:ba)?sh )?\S*(?:wait\S*|tini|dumb-init)(?: .*?)? -- |^\S*dumb-init |^dockerize(?: -\S+ \S+)* |^/\S*/bin/`)
	shellScript = re(`^(?:(?:ba)?sh )?(\S+\.sh|\S*entrypoint\S*|/start\S*)(?: (.*))?$`)
	// oneStep fits the text up to the next &&, ; or end of a line that is outside quotes.
	oneStep      = re(`(?:'[^']*'|"[^"]*"|\\.|>&| &(?: |$)|[^&;\n])+`)
	shellComment = re(`(?m)^\s*#.*`)
	noStep       = re(`^(echo .*|set .*|fi|done|esac|wait|)$`)
	manyAtOnce   = re(` &( |$)|\|`)
)

// unwrap finds the command behind shells, scripts and steps that come first.
func (r *repository) unwrap(c *container) {
	text := c.Command()
	for range 8 {
		if inner := repo.Last(throughShell, text); inner != "" {
			if text = inner; len(text) > 1 && strings.ContainsAny(text[:1], `'"`) && text[0] == text[len(text)-1] {
				text = strings.ReplaceAll(text[1:len(text)-1], `'\''`, "'")
			}
			continue
		}
		var steps []string
		for _, step := range oneStep.FindAllString(strings.ReplaceAll(shellComment.ReplaceAllString(text, ""), "\\\n", " "), -1) {
			if step = re(` +`).ReplaceAllString(strings.TrimSpace(step), " "); strings.HasPrefix(step, "cd ") {
				c.WorkDir = c.Absolute(step[3:])
			} else if !noStep.MatchString(step) {
				steps = append(steps, step)
			}
		}
		if text = ""; steps != nil {
			c.before, text = append(c.before, steps[:len(steps)-1]...), wrapper.ReplaceAllString(steps[len(steps)-1], "")
		}
		if script := shellScript.FindStringSubmatch(text); script != nil {
			text, c.doubt = strings.ReplaceAll(r.Text(r.inRepository(c, script[1])), `"$@"`, script[2]), "it is the last step of "+path.Base(script[1])
			text = cmp.Or(text, script[2])
		}
	}
	variables := make(map[string]string)
	maps.Copy(variables, c.Env)
	for name, value := range c.service.Environment {
		if value != nil {
			variables[name], _ = public.shown(name, *value)
		}
	}
	c.command = image.Expand(text, variables)
	if manyAtOnce.MatchString(c.command) || slices.ContainsFunc(c.before, func(step string) bool { return !harmlessStep.MatchString(step) && !migrates.MatchString(step) }) {
		c.doubt = cmp.Or(c.doubt, "its container does more")
	}
}

var (
	harmlessStep = re(`^sleep |wait-for|\binstall\b|^npm ci|\bbuild$`)
	migrates     = re(`^[^#]*(alembic .*upgrade|manage\.py migrate|flask db upgrade|aerich upgrade|prisma (migrate deploy|db push)|(^|[ /:])migrat(e|ions?)($|[ .:]))`)
)

// places returns where a path of a container may be in the repository.
func (c *container) places(name string) []string {
	if c.context == "" {
		return c.Sources(name)
	}
	return append(c.Sources(name), path.Join(c.context, name), path.Join(path.Dir(cmp.Or(c.dockerfile, c.context+"/.")), name))
}

// inRepository returns the file that a path of a container stands for, or "".
func (r *repository) inRepository(c *container, name string) string {
	return cmp.Or(repo.Where(c.places(name), r.IsFile)...)
}

var (
	// portable fits commands that also work outside their image.
	portable = re(`^(\w+=\S+ )*((poetry|uv|pipenv|pdm) run )?` +
		`(python[\d.]*|uvicorn|gunicorn|hypercorn|daphne|fastapi|flask|faust|faststream|celery|node|bun|npm|npx|yarn|pnpm|bundle|ruby|php) `)
	isPython = re(`\b(python[\d.]*|\w+corn|daphne|fastapi|flask|faust|faststream|celery) `)
	// These have the file or the module of a command in their group.
	startsFile   = re(` ([\w./-]+\.py)\b|\b(?:node|bun|tsx|ts-node)(?: run| (?:-r|--require|--import|--loader) \S+| -\S+)* ([\w./][\w./-]*)`)
	startsModule = re(` '?([A-Za-z_][\w.]*):[A-Za-z_]| (?:-A|--app)[ =]([\w.]+)`)
	runsModule   = re(` -m ([\w.]+)`)
)

const changed = "without watchers, debuggers and earlier steps"

// locate finds where the command of a container runs in the repository.
func (r *repository) locate(c *container) {
	if name := repo.Last(toolchains.RunsScript, c.command); name != "" {
		if manifest := r.inRepository(c, "package.json"); manifest != "" {
			scripts := toolchains.Scripts(r.Tree, path.Dir(manifest))
			steps := strings.Split(scripts[name], " && ")
			if c.command = toolchains.Script(scripts, name); c.command != "" {
				if c.command != scripts[name] || scripts["pre"+name] != "" {
					c.before, c.doubt = append(c.before, steps[:len(steps)-1]...), cmp.Or(c.doubt, changed)
				}
				c.dir, c.stated = path.Dir(manifest), c.stated+" and "+manifest
				c.entry = r.sourceAt(path.Join(c.dir, cmp.Or(repo.Last(startsFile, c.command), "-")))
			}
		}
		return
	}
	if plain := toolchains.Unwatched(c.command); plain != c.command {
		c.command, c.doubt = plain, cmp.Or(c.doubt, changed)
	}
	if !portable.MatchString(c.command) {
		return
	}
	switch file, module := repo.Groups(startsFile, c.command), cmp.Or(repo.Last(startsModule, c.command), repo.Last(runsModule, c.command)); {
	case file != nil:
		r.locateFile(c, file[0])
	case module != "":
		r.locateModule(c, module)
	case c.context != "":
		c.dir, c.doubt = c.context, "found no file that it starts"
	}
}

var containerPath = re(`[ =:]/[\w.-][\w./-]*`)

// translated replaces the paths of a container in a command by those of the repository, seen from a folder. Others stay.
func (r *repository) translated(c *container, command, dir string) string {
	return containerPath.ReplaceAllStringFunc(command, func(found string) string {
		if place := r.copyOf(c, found[1:]); place != "" && oneWord.MatchString(place) {
			return found[:1] + repo.Relative(dir, place)
		}
		return found
	})
}

var oneWord = whole(`[\w./-]+`)

// copyOf returns the file or the folder of the repository that an absolute path of a container has a copy of, or "".
func (r *repository) copyOf(c *container, name string) string {
	return cmp.Or(repo.Where(c.Sources(name), func(place string) bool { return r.Has(place, ".") })...)
}

var builtFolder = re(`(^|/)(dist|build|out)/`)

// sourceAt returns the source file at a path, as Node finds it. It returns "" if there is none, or if the path is in a folder
// that a build writes, such as dist.
func (r *repository) sourceAt(name string) string {
	if builtFolder.MatchString(name) {
		return ""
	}
	return toolchains.NodeFile(r.Tree, name)
}

func (r *repository) locateFile(c *container, file string) {
	short := path.Clean(file)
	if path.IsAbs(file) {
		short = repo.Relative(c.Absolute("."), file)
	}
	moveTo := func(dir, place string) {
		if c.dir = dir; path.Join(dir, file) != place {
			c.command = strings.Replace(c.command, " "+file, " "+repo.Quoted(repo.Relative(dir, place)), 1)
		}
	}
	for _, place := range c.places(file) {
		if c.entry = r.sourceAt(place); c.entry != "" {
			moveTo(topOf(place, short), place)
			return
		}
	}
	if path.Ext(file) == ".py" {
		if r.search(c, short); c.entry != "" {
			moveTo(c.dir, c.entry)
		}
		return
	}
	for _, place := range c.places(file) {
		beside := path.Dir(place)
		if built := builtFolder.Compiled().FindStringIndex(place); built != nil { // a build may copy package.json
			beside = path.Clean(place[:built[0]])
		}
		if dir := r.Above(beside, "package.json"); dir != "" && !path.IsAbs(place) {
			moveTo(dir, place)
			return
		}
	}
}

// topOf returns the folder from which a short path leads to a file, or else that of the file.
func topOf(file, short string) string {
	if top, found := strings.CutSuffix("/"+file, "/"+short); found {
		return path.Clean("." + top)
	}
	return path.Dir(file)
}

func (r *repository) locateModule(c *container, module string) {
	for _, ending := range []string{".py", "/__main__.py", "/__init__.py"} {
		short := strings.ReplaceAll(module, ".", "/") + ending
		if c.entry = r.inRepository(c, short); c.entry != "" {
			if c.dir = topOf(c.entry, short); path.Join(c.dir, short) != c.entry {
				c.dir = "" // the image has renamed a folder
			}
			return
		}
	}
	r.search(c, strings.ReplaceAll(module, ".", "/")+".py")
}

// search takes the only file of a container's context whose path ends so.
func (r *repository) search(c *container, short string) {
	found := repo.Where(r.Files, func(f string) bool {
		return c.context != "" && repo.Within(f, c.context) && strings.HasSuffix("/"+f, "/"+short)
	})
	if len(found) == 1 {
		c.entry, c.dir, c.doubt = found[0], topOf(found[0], short), "its file is in another folder in the image"
	}
}
