package projectscan

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/toolchains"
)

// start is how a program is built and started outside a container. basis is the comment of command, which may be "".
type start struct{ dir, build, command, basis string }

var (
	// unfit fits a command that needs its container: it has one of its paths, a variable without a value, or a watcher.
	unfit      = re(`[ =]/|nodemon|watch|-dev\b|fastapi dev|` + unknown)
	buildsNode = re(`(?:npx |npm run |yarn |pnpm )(?:run )?(?:nest |nx )?build[\w:@ -]*[\w]`)
	runsServer = re(`manage\.py runserver( |$)`)
)

// startOf prefers the command of a program's container, if that works outside.
func (r *repository) startOf(p *program) start {
	usual := start{p.Dir, p.Build, publicText(p.Start), guess("the usual way of " + p.Stack)}
	switch c := p.container; {
	case p.Compiled && usual.command != "":
		return r.withFlags(p, usual)
	case p.Compiled:
	case c.entry == "" && builtFolder.MatchString(strings.ReplaceAll(c.command, " ", "/")) &&
		!toolchains.HasSource(r.Tree, c.dir, c.command, p.Files) && toolchains.HasSource(r.Tree, p.Dir, p.Start, p.Files):
		usual.basis += ". The file that " + c.stated + " starts seems to have no source"
	case c.dir != "" && !unfit.MatchString(r.translated(c, c.command, c.dir)) && (p.Stack != "Nest" && p.Stack != "Nx" || c.entry != ""):
		return r.ofContainer(p)
	case p.Stated != "":
		usual.basis = from(p.Stated)
	case p.Stack == "Python":
		usual.basis = guess(p.Entry + " seems to be where it starts")
	}
	return usual
}

func (r *repository) ofContainer(p *program) start {
	c := p.container
	s := start{dir: c.dir, command: publicText(r.translated(c, c.command, c.dir)), basis: from(c.stated)}
	if !strings.Contains(s.command, "--noreload") {
		s.command = runsServer.ReplaceAllString(s.command, "manage.py runserver --noreload$1")
	}
	doubt := c.doubt
	if c.entry == "" && !isPython.MatchString(s.command) {
		doubt = cmp.Or(doubt, "found no file that it starts")
		if s.build = cmp.Or(toolchains.NodeBuild(r.Tree, s.dir, s.command), publicText(buildsNode.FindString(strings.Join(c.Runs, "\n")))); s.build != "" {
			doubt = cmp.Or(c.doubt, "the build must make its file")
		}
	}
	if strings.Contains(s.command, "$") || strings.Contains(s.command, standIn) {
		doubt = cmp.Or(doubt, "it lacks the value of a variable or a secret")
	}
	if doubt != "" {
		s.basis = guess("as in " + c.stated + ", but " + doubt)
	}
	return s
}

var (
	// These have the flags of the runtime in the first group, and the arguments of the program in the second.
	javaCommand   = re(`^java((?: .*?)?) (?:-jar [^-]\S*|(?:-cp|-classpath) \S+ \S+|\S+Launcher)((?: .*)?)$`)
	nativeCommand = re(`^(?:dotnet \S+\.dll|go run \S+|[./]\S*|[\w-]+)()((?: .*)?)$`)
	// lateFlags fits those between -jar and its file.
	lateFlags = re(` -jar((?: -\S+)+)`)
	// notTheProgram fits what builds or watches a program in its container.
	notTheProgram = re(`^\S*(mvnw?|gradlew?|air|reflex|CompileDaemon|make|sh|bash|tail|sleep|java)( |$)|^dotnet (run|watch)`)
	// unfitFlag fits a flag with a path of the container, a debugger or a variable.
	unfitFlag = re(` '?(-[\w.-]+ )?(\S*[=:]\.?)?/[^/]\S*| \S*(\$|` + unknown + `|agent|Xdebug|jdwp|jmxremote)\S*`)
)

// withFlags gives the usual command of a compiled program the flags and the arguments that it has in its container.
func (r *repository) withFlags(p *program, s start) start {
	var found []string
	if strings.HasPrefix(s.command, "java ") {
		first, _, _ := strings.Cut(p.command, " java ") // a compose file may repeat the entrypoint, which is then what runs
		found = javaCommand.FindStringSubmatch(lateFlags.ReplaceAllString(first, "$1 -jar"))
	} else if !notTheProgram.MatchString(p.command) {
		found = nativeCommand.FindStringSubmatch(p.command)
	}
	if found == nil || found[1]+found[2] == "" {
		return s
	}
	found[1], found[2] = r.translated(p.container, found[1], s.dir), r.translated(p.container, found[2], s.dir)
	flags, arguments := unfitFlag.ReplaceAllString(found[1], ""), unfitFlag.ReplaceAllString(found[2], "")
	tool, rest, _ := strings.Cut(s.command, " ")
	s.command = strings.TrimSpace(tool+publicText(flags)+" "+rest) + publicText(arguments)
	if s.basis += ", with the flags of " + p.stated; flags != found[1] || arguments != found[2] {
		s.basis += " except those with paths, agents or variables"
	}
	return s
}

// ownPort fits the port at which a command tells a server to listen.
var ownPort = re(`(--port[ =]|server\.port=|http\.port=|(?:-b|--bind|--urls|runserver(?: --noreload)?)[ =]'?\S*:)\d+`)

// givenPort is the port that a program gets from the test. Tested by --only, it may get none, and then takes any free one.
const givenPort = "${PORT:-0}"

// usualPort fits servers that do not read $PORT, and the flag that they need.
var usualPort = [][2]string{{`\bfastapi run\b`, " --port " + givenPort}, {`runserver --noreload$`, " " + givenPort}}

// shareHost makes the programs of a pipeline listen at the ports that the test gives them. Containers can all have the same.
func (r *repository) shareHost() {
	for _, p := range r.programs {
		command := ownPort.ReplaceAllStringFunc(p.start.command, func(flag string) string {
			if strings.Contains(flag, "'") {
				return strings.TrimRight(flag, "0123456789") + "'" + givenPort + "'"
			}
			return strings.TrimRight(flag, "0123456789") + givenPort
		})
		for _, server := range usualPort {
			if command == p.start.command && re(server[0]).MatchString(command) {
				command += server[1]
			}
		}
		if command != p.start.command {
			p.start.command, p.start.basis = command, p.start.basis+". The test gives each program its own $PORT"
		}
	}
}

var (
	migrateScript = re(`^(db:|prisma:|typeorm:)?migrat(e|ions?)(:(run|up|deploy|latest|prod))?$`)
	isDjango      = re(`django`)
)

// migrate returns the command that runs the migrations of a program in its folder, or "".
func (r *repository) migrate(p *program) (command, basis string) {
	if steps := repo.Where(p.before, func(step string) bool {
		return migrates.MatchString(step) && !strings.Contains(step, "makemigrations") && !unfit.MatchString(step) && !p.Compiled
	}); steps != nil {
		return publicText(strings.Join(steps, " && ")), guess("its container runs that first")
	}
	in := func(file, command string) string {
		if dir := repo.Relative(p.start.dir, path.Dir(file)); dir != "." {
			return "cd " + repo.Quoted(dir) + " && " + command
		}
		return command
	}
	if files := repo.Named(p.Files, re(`^alembic\.ini$`)); files != nil {
		return in(files[0], "alembic upgrade head"), guess("found " + files[0])
	}
	if files := r.Containing(repo.Named(p.Files, re(`^manage\.py$`)), isDjango); files != nil {
		return in(files[0], "python3 manage.py migrate"), guess("found " + files[0])
	}
	prisma := repo.Named(p.Files, re(`^schema\.prisma$`))
	if prisma != nil && !r.Has(path.Dir(prisma[0]), "migrations") {
		return repo.Quoted("npx", "prisma", "db", "push", "--schema", repo.Relative(p.start.dir, prisma[0])), guess("found " + prisma[0])
	}
	var names []string
	for name := range toolchains.Scripts(r.Tree, p.start.dir) {
		if migrateScript.MatchString(name) && prisma == nil && !p.Compiled {
			names = append(names, name)
		}
	}
	if names != nil && p.env["NODE_ENV"] == "production" { // its tools and its settings are often only for development
		return "env -u NODE_ENV npm run " + slices.Min(names), guess("a script of package.json, as a developer runs it")
	}
	if names != nil {
		return "npm run " + slices.Min(names), guess("a script of package.json")
	}
	return "", ""
}
