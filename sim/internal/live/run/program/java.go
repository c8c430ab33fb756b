package program

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/util/environ"
)

// Java says how a program on the JVM is started. The zero value changes nothing. Options of the program win over these.
type Java struct {
	// Quick leaves out the optimizing compiler, which takes more of the processor than a short life gets back.
	Quick bool `json:"quick,omitempty"`
	// OwnTemp gives each replica its own temporary folder, in the state of its run. By default, Kafka Streams keeps its
	// stores there, and locks them.
	OwnTemp bool `json:"own_temp,omitempty"`
	// Archive has the options for a class archive of all programs, or is "".
	Archive string `json:"archive,omitempty"`
	// Of has what differs between programs, by the name of their folder State.
	Of map[string]Quicker `json:"of,omitempty"`
}

// Quicker lets one program start sooner: see package classes. Its fields may be "".
type Quicker struct {
	Jar     string `json:"jar,omitempty"` // replaces the argument after -jar
	Options string `json:"options,omitempty"`
}

func (c Command) quicker() Quicker { return c.Java.Of[filepath.Base(c.State)] }

// withJar returns the arguments with the jar of [Quicker].
func (c Command) withJar() []string {
	args := slices.Clone(c.Args)
	if at := slices.Index(args, "-jar"); at >= 0 && c.quicker().Jar != "" {
		args[at+1] = c.quicker().Jar
	}
	return args
}

// withJava adds the options for the JVM to the environment of a replica.
func (c Command) withJava(environment []string, replica int) ([]string, error) {
	var options []string
	if c.Java.Quick {
		// The first option alone shrinks the code cache from its usual 240 MB to 48 MB. The counters for jstat would wake a
		// thread 20 times a second.
		options = append(options, "-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m", "-XX:-UsePerfData")
	}
	if own := cmp.Or(c.quicker().Options, c.Java.Archive); own != "" {
		options = append(options, own)
	}
	if c.Java.OwnTemp {
		dir := filepath.Join(c.State, fmt.Sprint(".tmp-", replica))
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return nil, err
		}
		options = append(options, `-Djava.io.tmpdir="`+dir+`"`)
	}
	if options == nil {
		return environment, nil
	}
	return append(environment, environ.Prepend(environment, "JAVA_TOOL_OPTIONS", strings.Join(options, " "), " ")), nil
}
