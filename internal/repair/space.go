package repair

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A SpaceError says that the file system cannot take the repaired copies. Only the caller knows how to choose another one.
type SpaceError struct {
	Needed, Free int64
	Dir          string
}

func (e *SpaceError) Error() string {
	return fmt.Sprintf("the repaired copies need %s, but only %s is free in %s", prose.Size(e.Needed), prose.Size(e.Free), e.Dir)
}

// checkSpace fails before the first copy if the file system cannot take all of them.
func (w *writer) checkSpace(steps []analyze.Step, free uint64) (err error) {
	probe, err := os.CreateTemp(w.dir, "probe-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, probe.Close(), os.Remove(probe.Name())) }()
	var needed int64
	for _, p := range analyze.Gather(steps, func(s analyze.Step) []analyze.Part { return s.Parts }) {
		needed += w.sizeOf(p, probe)
	}
	if uint64(needed) > free {
		return &SpaceError{Needed: needed, Free: int64(free), Dir: filepath.Dir(w.dir)}
	}
	return nil
}

// sizeOf returns the space that a part takes. One that cannot be read takes none: its step reports why.
func (w *writer) sizeOf(p analyze.Part, probe *os.File) int64 {
	if p.Large != nil {
		return p.Large.Size
	}

	node, ok := w.in[p.Node]
	if !ok {
		return int64(len(p.Data))
	}
	src, err := node.Open(p.File)
	if err != nil {
		return 0
	}
	defer src.Close()
	size, _ := source.CopySize(probe, src, p.Offset, p.Length)
	return size
}
