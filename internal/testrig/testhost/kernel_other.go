//go:build !linux

package testhost

import (
	"context"
	"errors"
	"os"
)

var errNeedsLinux = errors.New("test hosts need Linux")

func lockFile(string) (*os.File, error)               { return nil, errNeedsLinux }
func openTap(int, string) (*os.File, error)           { return nil, errNeedsLinux }
func startSwitch(pidFile) error                       { return errNeedsLinux }
func (h *Host) startInit(context.Context) error       { return errNeedsLinux }
func (h *Host) removeCgroup() error                   { return errNeedsLinux }
func (h *Host) setFrozen(context.Context, bool) error { return errNeedsLinux }
