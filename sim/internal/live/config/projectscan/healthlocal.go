package projectscan

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
)

// This file makes a health check work outside its container.

var (
	// usualTool fits the commands that a machine has without the image,
	// and looksAtProcesses those that would see the whole machine.
	usualTool        = re(`^(\[\[?|if|test|cat|find|grep|ls|stat|true|exit|echo|curl|wget|nc|sh|bash|python[\d.]*|node|bun|npm)$`)
	looksAtProcesses = re(`\b(ps|pgrep|pidof|p?kill|killall)\b|/proc/`)
	pathInCommand    = re(`(?:^|[\s='"(<>])(\.{0,2}/[\w.-][\w./-]*|\w[\w./-]*\.(?:sh|py|[cm]?js)\b)`)
	onAnyMachine     = re(`^/(tmp|dev)(/|$)`)
	neededVariable   = re(`\$([A-Z_][A-Z\d_]*)|\$[{(]([A-Z_][A-Z\d_]*)[})]`)
)

// localCommand returns the command of a probe for the folder of its program, or why it works only in the container.
func (r *repository) localCommand(p *program, command string) (local, problem string) {
	if looksAtProcesses.MatchString(command) {
		return "", "it looks at the processes of its container"
	}
	for _, name := range repo.Groups(neededVariable, command) {
		if p.env[name] == "" {
			return "", "it needs the variable " + name
		}
	}
	first, _, _ := strings.Cut(command, " ")
	if !strings.Contains(first, "/") && !usualTool.MatchString(first) {
		return "", "only the image may have " + first
	}
	local = pathInCommand.ReplaceAllStringFunc(command, func(found string) string {
		name := repo.Last(pathInCommand, found)
		if onAnyMachine.MatchString(name) {
			return found
		}
		file := r.inRepository(p.container, name)
		if file == "" && !path.IsAbs(name) {
			file = path.Join(p.start.dir, name)
		}
		if !r.IsFile(file) || !oneWord.MatchString(file) {
			problem = cmp.Or(problem, "only the image has "+name)
		}
		return strings.TrimSuffix(found, name) + "./" + repo.Relative(p.start.dir, file)
	})
	return local, problem
}

// withLocalPort returns a probe at the port that its program has in a test. It may state that port in the program's env or port.
func (r *repository) withLocalPort(p *program, h healthCheck) healthCheck {
	port := p.takePortVariable(h)
	webPort := p.webPort()
	mentioned := re(`\b` + port + `\b`)
	inSettings := slices.ContainsFunc(slices.Collect(maps.Values(p.settings)), func(value string) bool {
		return mentioned.MatchString(value) && !strings.Contains(value, "://") // a URL is that of another server
	})
	if port != webPort && !inSettings && !p.source.Has(mentioned) {
		h.doubt = cmp.Or(h.doubt, "found no sign that the program listens at this port outside its container")
	}
	getsFreePort := len(r.programs) > 1 || p.isEntrance()
	mayBeWebPort := port == webPort || webPort == "" && p.source.Has(readsPort)
	switch moves := getsFreePort && mayBeWebPort; {
	case moves && p.port == "" && p.replicas > 1 && h.Command == "": // the probe follows the $PORT of each
	case moves && p.port == "" && p.replicas > 1:
		h.Problem = "each replica gets another port"
	case moves:
		p.portIsForHealth = p.portIsForHealth || p.port == ""
		r.givePort(p, port)
		port = p.port
	case r.otherHasPort(p, port):
		h.Problem = "another program has its port"
	}
	if h.Command != "" && port != h.Port {
		h.Problem = "the program gets another port in a test"
	}
	h.Port = port
	return h
}

// takePortVariable returns the port of a probe after the variable that sets it in the manifest. A program that lacks it gets it.
func (p *program) takePortVariable(h healthCheck) string {
	for _, name := range slices.Sorted(maps.Keys(h.env)) {
		if !listenPortName.MatchString(name) || h.env[name] != h.Port {
			continue
		}
		if isPort.MatchString(p.settings[name]) {
			return p.settings[name]
		}
		p.env[name], p.settings[name], p.envFrom = h.Port, h.Port, append(p.envFrom, h.file)
	}
	return h.Port
}

var (
	isPort         = whole(`[1-9]\d{0,4}`)
	listenPortName = re(`(^|(HTTP|SERVER|APP|WEB|LISTEN|HEALTH\w*|MANAGEMENT|METRICS)_)PORT$`)
	readsPort      = re(`\b(HTTP_|SERVER_)?PORT\b`)
	lastNumber     = re(`(\d+)$`)
	// defaultPorts are those of the stacks and commands that take their port from the test.
	defaultPorts = [][2]string{{`Spring|Quarkus`, "8080"}, {`uvicorn|gunicorn|fastapi|runserver`, "8000"}, {`flask`, "5000"}}
)

// webPort returns the port that $PORT replaces in a test, or "" if it is unknown.
func (p *program) webPort() string {
	ports := []string{repo.Last(lastNumber, ownPort.FindString(p.start.command))}
	for _, name := range []string{"SERVER_PORT", "QUARKUS_HTTP_PORT", "MICRONAUT_SERVER_PORT", "HTTP_PORT", "PORT"} {
		ports = append(ports, p.settings[name])
	}
	for _, server := range defaultPorts {
		if re(server[0]).MatchString(p.Stack + " " + p.start.command) {
			ports = append(ports, server[1])
		}
	}
	return cmp.Or(repo.Where(ports, isPort.MatchString)...)
}
