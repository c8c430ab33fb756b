package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/build"
	"os"
	"slices"
	"strings"
)

// firstTest is the file that init writes. The test fails until the user starts a consumer in it.
const firstTest = `package PACKAGE

import (
	"context"
	"errors"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
)

// TestDelivery kills the consumer in a hundred ways, and fails if a record is lost.
func TestDelivery(t *testing.T) {
	sim.CheckHop(t, sim.Hop{Run: func(ctx context.Context) error {
		return errors.New("start your consumer here, as main does, and return when ctx ends")
	}})
}
`

const firstTestFile = "delivery_test.go"

const initHelp = `Usage: simrun init

Init prepares the package in this folder for Hopcheck. It copies Hopcheck to
` + copied + ` in the module, adds it to go.mod, and runs go mod tidy.
If no test here uses Hopcheck yet, it writes ` + firstTestFile + `.
After you install a newer simrun, run it again to upgrade the copy.
`

// initialise sets up the module, and writes a first test of the package in this folder if it has none.
func initialise(args []string) error {
	if len(args) == 1 && slices.Contains([]string{"-h", "-help", "--help"}, args[0]) {
		fmt.Print(initHelp)
		return nil
	}
	if len(args) > 0 {
		return fmt.Errorf("init takes no arguments; it sets up go.mod and writes %s", firstTestFile)
	}
	pkg, _ := build.ImportDir(".", 0) // a folder may have no Go files yet; the go command reports other errors
	if slices.Contains(slices.Concat(pkg.TestImports, pkg.XTestImports), module+"/sim") {
		return setUpForTests()
	}
	if err := writeFirstTest(cmp.Or(pkg.Name, "main")); err != nil {
		return err
	}
	if _, err := setUpModule(); err != nil {
		return errors.Join(err, os.Remove(firstTestFile))
	}
	fmt.Printf("%s is written. Start your consumer in it, then:\n  go test -run TestDelivery\n", firstTestFile)
	return nil
}

// setUpForTests sets up the module of a package whose tests use Hopcheck already.
func setUpForTests() error {
	changed, err := setUpModule()
	if err != nil {
		return err
	}
	if _, err := os.Stat(firstTestFile); err == nil && !changed {
		return fmt.Errorf("%s is there already, and go.mod is up to date", firstTestFile)
	}
	fmt.Println("The module is set up. Now run:\n  go test")
	return nil
}

func writeFirstTest(pkg string) error {
	f, err := os.OpenFile(firstTestFile, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("%s is there already, and does not use Hopcheck: rename it", firstTestFile)
	}
	if err != nil {
		return err
	}
	_, err = f.WriteString(strings.Replace(firstTest, "PACKAGE", pkg, 1))
	return errors.Join(err, f.Close())
}
