package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// SettingError is an error of [Hop.Find] that names a field of the [Hop]: one that is wrong, or one that would help.
// Use errors.As to find it.
//
// For Hopcheck's commands.
type SettingError struct {
	// Setting is the first field that it names, such as "Topic".
	Setting string
	// Wrong says that the value of a setting is the mistake. Otherwise the program cannot be tested as it is.
	Wrong bool

	err    error
	inExec string
}

// Error implements error.
func (e *SettingError) Error() string { return e.err.Error() }

// Unwrap returns the causes, such as [ErrNotTested].
func (e *SettingError) Unwrap() error { return e.err }

// WithFlags returns the text of an error with the flags of `live exec` in place of the fields of a [Hop].
//
// For Hopcheck's commands.
func WithFlags(err error) string {
	if e, ok := errors.AsType[*SettingError](err); ok {
		return strings.Replace(err.Error(), e.Error(), e.inExec, 1) // others may have added their own words
	}
	return err.Error()
}

// words are a part of a message, for those who write a Hop and for those who run `live exec`.
type words struct{ setting, inGo, inExec string }

func (w words) String() string { return w.inGo }

func field(name, flag string) words { return words{name, "Hop." + name, flag} }

// What messages say about the settings that `live exec` has, too.
var (
	topicField      = field("Topic", "--from")
	groupField      = field("Group", "--group")
	claimsField     = field("Claims", "--claim")
	recordField     = field("Record", "--record, --input or --schema")
	recordsField    = field("Records", "--records")
	partitionsField = field("Partitions", "--partitions")
	replicasField   = field("Replicas", "--replicas")
	withField       = field("With", "--with")
	outageField     = field("Outage", "--outage")
	restField       = field("Rest", "--rest")
	requestField    = field("Request", "--request")
	objectsField    = field("Objects", "--objects")
	firstRowsField  = field("FirstRows", "--first-rows")
	healthField     = field("Health", "--health")
	relayField      = field("Relay", "--relay")
	inputField      = field("Input", "--input TOPIC=FILE or --lookup")
	entityField     = words{"Input", "Entity in Hop.Input", "--entity"}
	sinksField      = field("Sinks", "--results or --rows")
	resultsField    = field("Sinks", "--results")
	keyField        = field("Sinks", "--idempotency-key")
	linkField       = field("Sinks", "--link")
	rulesField      = field("Rules", "--rule")
	rowsField       = field("Sinks", "--rows")

	inInput   = words{"Input", "Hop.Input: ", ""} // the error names the file
	inRules   = words{"Rules", "", ""}            // the error names the rule and its file
	addFormat = words{"Formats", "Hop.Formats can add a format", "Use --ignore for it, and a --sink that prints its rows"}
)

// wordsf is fmt.Sprintf for a text with [words].
func wordsf(format string, args ...any) words {
	e := settingErrorf(format, args...)
	return words{e.Setting, e.Error(), e.inExec}
}

// errorf is fmt.Errorf for a text that may have [words].
func errorf(format string, args ...any) error {
	e := settingErrorf(format, args...)
	if e.Setting == "" {
		return e.err
	}
	return e
}

// wrongf returns an error about the value of a setting.
func wrongf(format string, args ...any) error {
	e := settingErrorf(format, args...)
	e.Wrong = true
	return e
}

func settingErrorf(format string, args ...any) *SettingError {
	e, inExec := &SettingError{err: fmt.Errorf(format, args...)}, slices.Clone(args)
	for i, arg := range args {
		switch arg := arg.(type) {
		case words:
			e.Setting, inExec[i] = cmp.Or(e.Setting, arg.setting), arg.inExec
		case *SettingError:
			e.Setting, e.Wrong, inExec[i] = cmp.Or(e.Setting, arg.Setting), e.Wrong || arg.Wrong, errors.New(arg.inExec)
		}
	}
	e.inExec = fmt.Errorf(format, inExec...).Error()
	return e
}

var dateField = words{"Date", "Hop.Date", "Hop.Date"}

// count returns a number with its noun, such as "2 faults".
func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
