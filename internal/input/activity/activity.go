// Package activity tells whether a program is still writing a file or a directory of this machine.
package activity

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	// maxPause is how long a running job may leave its open output unchanged. After that it counts as hung.
	maxPause = time.Hour
	// watchTime is how long after its last change a path is watched for the next one.
	watchTime = 3 * time.Second
)

// IsBeingWritten reports whether a path has changed since start, changes within seconds, or is open for writing.
// A recent modification time alone shows nothing: a job that has just failed leaves one too.
func IsBeingWritten(ctx context.Context, name string, start time.Time) bool {
	last := lastChange(name)
	idle := time.Since(last)
	switch {
	case idle.Abs() > maxPause:
		return false
	case last.After(start) && idle >= 0, isOpenForWriting(name):
		return true
	}
	select {
	case <-ctx.Done():
	case <-time.After(watchTime - max(idle, 0)):
	}
	return !lastChange(name).Equal(last)
}

// lastChange returns the zero time for a path that does not exist.
func lastChange(name string) (last time.Time) {
	_ = filepath.WalkDir(name, func(_ string, e fs.DirEntry, err error) error { // the verdict reports what cannot be read
		if err != nil {
			return nil
		}
		if info, err := e.Info(); err == nil && info.ModTime().After(last) {
			last = info.ModTime()
		}
		return nil
	})
	return last
}

// isOpenForWriting asks /proc, where the link of a descriptor has its access mode. Only root sees the processes of other users.
func isOpenForWriting(name string) bool {
	name, err := filepath.Abs(name)
	if err == nil {
		name, err = filepath.EvalSymlinks(name)
	}
	if err != nil {
		return false
	}
	links, _ := filepath.Glob("/proc/[0-9]*/fd/*") // the pattern is valid
	for _, link := range links {
		if target, err := os.Readlink(link); err == nil && strings.HasPrefix(target+"/", name+"/") {
			if info, err := os.Lstat(link); err == nil && info.Mode()&0o200 != 0 {
				return true
			}
		}
	}
	return false
}
