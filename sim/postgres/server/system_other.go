//go:build !linux && !darwin

package server

import (
	"errors"
	"os"
	"syscall"
)

var errSystem = errors.New("tests with it need Linux or macOS. On Windows, use WSL")

func (owner) detached() *syscall.SysProcAttr { return nil }
func lock(string) (*os.File, error)          { return nil, errSystem }
func room(string) uint64                     { return 0 }
