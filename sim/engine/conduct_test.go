package engine

import (
	"fmt"
	"strings"
	"testing"
)

func TestLastOutputHasCauseAboveShutdown(t *testing.T) {
	log := []string{"a.StartException: outer", "\tat a.B.c(B.java:1)", "Caused by: a.Empty: no topic", "\t... 1 more"}
	for i := range 12 {
		log = append(log, fmt.Sprint("closing ", i))
	}
	got := new(Conduct).Text(log)
	if !strings.HasPrefix(got, "\nIts last output:\nCaused by: a.Empty: no topic\n...\nclosing 2\n") {
		t.Error(got)
	}
}
