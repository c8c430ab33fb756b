package program

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Java says how a program on the JVM is started. The zero value changes nothing. Options of the program win over these.
type Java struct {
	// Quick leaves out the optimizing compiler, which takes more of the processor than a short life gets back.
	Quick bool `json:"quick,omitempty"`
	// OwnTemp gives each replica its own temporary folder, in the state of its run. By default, Kafka Streams keeps its
	// stores there, and locks them.
	OwnTemp bool `json:"own_temp,omitempty"`
	// Archive has the options for a class archive, or is "".
	Archive string `json:"archive,omitempty"`
}

// withJava adds the options for the JVM to the environment of a replica.
func (c Command) withJava(environment []string, replica int) ([]string, error) {
	const variable = "JAVA_TOOL_OPTIONS="
	var options []string
	if c.Java.Quick {
		// The first option alone shrinks the code cache from its usual 240 MB to 48 MB.
		options = append(options, "-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m")
	}
	if c.Java.Archive != "" {
		options = append(options, c.Java.Archive)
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
	var own string
	for _, v := range environment { // the last one counts
		if value, ok := strings.CutPrefix(v, variable); ok {
			own = " " + value
		}
	}
	return append(environment, variable+strings.Join(options, " ")+own), nil
}
