package startlog

import (
	"bytes"
	"io"
	"runtime"
	"sync"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/kit/crash"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A part is what some lines of a log say. The parts of a large log are read at the same
// time, one on each processor.
type part struct {
	Log
	known *catalogue.Cache
}

// inParts reads a log, passes on its parts in their order, and returns at least its tail.
func inParts(r io.Reader, next func(*part)) (tail []byte, err error) {
	parts := make(chan chan *part, runtime.GOMAXPROCS(0))
	go func() {
		defer close(parts)
		defer crash.Exit()
		err = logline.Forward(r, func(c logline.Chunk) {
			if !c.IsTail && len(tail) > logline.HeadSize {
				tail = append(tail[:0], tail[len(tail)-logline.TailSize:]...)
			}
			tail, c.Text = append(tail, c.Text...), bytes.Clone(c.Text)
			done := make(chan *part, 1)
			parts <- done // waits while enough parts are being read
			go func() {
				defer crash.Exit()
				done <- readPart(c)
			}()
		})
	}()
	for p := range parts {
		next(<-p)
	}
	return tail, err
}

// memories are those of parts that were read: what one learned serves the next.
var memories = sync.Pool{New: func() any { return &catalogue.Cache{} }}

func readPart(c logline.Chunk) *part {
	known := memories.Get().(*catalogue.Cache)
	defer memories.Put(known)
	p := &part{known: known}
	for line := range c.Lines(&p.Lines, nil) {
		p.line(line.Text[:min(len(line.Text), maxEvent)], c.IsTail)
	}
	return p
}
