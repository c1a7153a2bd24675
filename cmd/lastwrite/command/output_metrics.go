package command

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/lastwrite/lastwrite/internal/feature/verify"
)

const metricsFormat = "prometheus"

// replacesMetrics reports whether the file has the metrics of an earlier run. A collector expects them under one name.
func (o output) replacesMetrics() bool {
	if info, err := os.Lstat(o.file); o.format != metricsFormat || err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(o.file)
	if err != nil {
		return false
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, int64(len(verify.MetricsPrefix))))
	return err == nil && string(head) == verify.MetricsPrefix
}

// replaceFile replaces a file atomically.
func replaceFile(name string, content []byte) error {
	next := fmt.Sprintf("%s.%d.new", name, os.Getpid())
	if err := writeNew(next, content); err != nil {
		return err
	}
	if err := os.Rename(next, name); err != nil {
		return &exit{ExitUsage, errors.Join(err, os.Remove(next))}
	}
	return nil
}
