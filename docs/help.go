package docs

import (
	"fmt"
	"io"
	"strings"
)

// misused is the exit status of both commands for bad input.
const misused = 2

// Help answers the arguments "help ADDRESS" of a program with that page or section of the [Manual], and "help docs" with
// the list of pages. It does not answer any other arguments.
func Help(program string, args []string, stdout, stderr io.Writer) (status int, answered bool) {
	if len(args) != 2 || args[0] != "help" {
		return 0, false
	}
	switch address := args[1]; {
	case address == Folder, address+"/" == Folder:
		fmt.Fprintf(stdout, "`%s help PAGE` prints one of these pages, and PAGE#SECTION a part of it:\n%s", program, contents())
	case strings.HasPrefix(address, Folder), strings.Contains(address, ".md"):
		text, err := read(address)
		if err != nil {
			fmt.Fprintf(stderr, "%s: %v\n", program, err)
			return misused, true
		}
		fmt.Fprintln(stdout, strings.TrimSpace(text))
	default:
		return 0, false
	}
	return 0, true
}
