// Package activity tells whether a program is still writing a file or a directory of this machine.
package activity

import (
	"context"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/source"
)

const (
	// maxPause is how long a running job may leave its open output unchanged. After that it counts as hung.
	maxPause = time.Hour
	// watchTime is how long after its last change a path is watched for the next one.
	watchTime = 3 * time.Second
)

// IsBeingWritten reports whether a path has changed since start, changes within seconds, or is open for writing.
// A recent modification time alone shows nothing: a job that has just failed leaves one too.
func IsBeingWritten(ctx context.Context, name string, start time.Time, processes *source.ProcessScan) bool {
	last := lastChange(name)
	idle := time.Since(last)
	switch {
	case idle.Abs() > maxPause:
		return false
	case last.After(start) && idle >= 0, processes.IsOpenForWriting(name):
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
