package survey

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

var (
	dockerCmd        = re(`(?im)^\s*CMD\s+(.*)`)
	dockerEntrypoint = re(`(?im)^\s*ENTRYPOINT\s+(.*)`)
	// portable fits commands that also work outside their image, unless they are unfit: a watcher outlives the program.
	portable = re(`^(python3?|uvicorn|gunicorn|flask|faust|faststream|node|bun|npm|npx|yarn|pnpm|bundle|ruby|php) `)
	unfit    = re(` /|nodemon|watch|-dev\b`)
	script   = re(`^(?:npm|yarn|pnpm) (?:run )?(\S+)$`)
	oneWord  = re(`^[\w@%+=:,./-]+$`)
	sideJar  = re(`/original-|-(plain|sources|javadoc|tests)\.jar$`)
)

// command returns how a program starts in its folder, and how we know. It returns "" if we do not.
func (r *repository) command(p *program) (command, origin string) {
	if r.isJava(p) {
		return r.jar(p), "build it first"
	}
	scripts := r.scripts(p)
	origin = "as in its container"
	for _, command := range []string{r.ofImage(p), "npm run start:prod", "npm start", "npm run dev"} {
		runs := command
		if name := last(script, command); name != "" {
			runs = scripts[name]
			if portable.MatchString(unwatched(runs)) && scripts["pre"+name] == "" {
				command, runs = runs, unwatched(runs) // npm is slow to start
			}
		}
		if command = unwatched(command); runs != "" && portable.MatchString(command) && !unfit.MatchString(runs) {
			return p.toEntry(command) + publicText(command), origin
		}
		origin = "from package.json"
	}
	python := named(p.files, re(`\.py$`))
	if len(python) > 1 {
		python = r.containing(python, re(`__name__ == .__main__`))
	}
	if len(python) == 1 {
		return "python3 " + quoted(relative(p.dir, python[0])), "its only script"
	}
	return "", ""
}

// unwatched removes the usual watchers from a command.
func unwatched(command string) string {
	command = re(`^(?:nodemon|ts-node-dev)(?: --[\w-]+)* (\S+\.ts)$`).ReplaceAllString(command, "node -r ts-node/register/transpile-only $1")
	command = re(`^nodemon (\S+)$`).ReplaceAllString(command, "node $1")
	command = re(`^tsx watch (\S+)$`).ReplaceAllString(command, "node --import tsx $1")
	return re(` --(?:reload|watch)( |$)`).ReplaceAllString(command, "$1")
}

// toEntry returns a cd to the Python file of a command, if the image has copied it from a folder below.
func (p *program) toEntry(command string) string {
	module := cmp.Or(last(re(` (\w+)\.py\b`), command), last(re(`corn (\w+):`), command))
	if files := named(p.files, re(`^`+module+`\.py$`)); len(files) == 1 && path.Dir(files[0]) != p.dir {
		return "cd " + quoted(relative(p.dir, path.Dir(files[0]))) + " && "
	}
	return ""
}

func (r *repository) jar(p *program) string {
	for _, pattern := range []string{"target/*.jar", "build/libs/*.jar"} {
		jars, _ := fs.Glob(os.DirFS(filepath.Join(r.root, p.dir)), pattern) // the pattern is valid
		if jars = slices.DeleteFunc(jars, sideJar.MatchString); len(jars) == 1 {
			return "java -jar " + quoted(jars[0])
		}
	}
	if r.has(p.dir, "pom.xml") && strings.Contains(p.source, "@SpringBootApplication") {
		return "java -jar target/*.jar"
	}
	return ""
}

// ofImage returns the command of the compose file and the Dockerfile.
func (r *repository) ofImage(p *program) string {
	file := path.Join(p.dir, "Dockerfile")
	if b := p.service.Build; b != nil {
		file = path.Join(relative(r.root, b.Context), b.Dockerfile)
	}
	text := strings.ReplaceAll(r.text(file), "\\\n", " ")
	plain := func(instruction string) string {
		var words []string
		if json.Unmarshal([]byte(instruction), &words) != nil {
			return instruction
		}
		return quoted(words...)
	}
	if p.service.Entrypoint != nil {
		return quoted(slices.Concat(p.service.Entrypoint, p.service.Command)...)
	}
	return strings.TrimSpace(plain(last(dockerEntrypoint, text)) + " " + cmp.Or(quoted(p.service.Command...), plain(last(dockerCmd, text))))
}

// scripts returns those of package.json.
func (r *repository) scripts(p *program) map[string]string {
	var read struct{ Scripts map[string]string }
	file := path.Join(p.dir, "package.json")
	if err := json.Unmarshal([]byte(cmp.Or(r.text(file), "{}")), &read); err != nil {
		r.invalid(file, err)
	}
	return read.Scripts
}

// quoted joins words for a shell.
func quoted(words ...string) string {
	words = slices.Clone(words)
	for i, w := range words {
		if !oneWord.MatchString(w) {
			words[i] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}
