package invocation

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/lastwrite/lastwrite/internal/backups/verify"
)

const MetricsFormat = "prometheus"

// replacesMetrics reports whether the file has the metrics of an earlier run. A collector expects them under one name.
func (o Output) replacesMetrics() bool {
	if info, err := os.Lstat(o.File); o.Format != MetricsFormat || err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(o.File)
	if err != nil {
		return false
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, int64(len(verify.MetricsPrefix))))
	return err == nil && string(head) == verify.MetricsPrefix
}

// writeMetrics writes a file that a monitor can read. It replaces earlier metrics atomically.
func (o Output) writeMetrics(name string, content []byte) error {
	if !o.replacesMetrics() {
		return WriteNewMode(name, content, PublicMode)
	}

	next := fmt.Sprintf("%s.%d.new", name, os.Getpid())
	if err := WriteNewMode(next, content, PublicMode); err != nil {
		return err
	}
	if err := os.Rename(next, name); err != nil {
		return &Exit{ExitUsage, errors.Join(err, os.Remove(next))}
	}
	return nil
}
