package collect

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/lastwrite/lastwrite/kit/progress"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The first piece of the program is sent as it is, and measures the link. Below 10 MiB/s, the time that gzip
// saves on the rest is several times what it costs.
const (
	probeSize     = 1 << 20
	slowProbeTime = 100 * time.Millisecond
)

// The forms of a piece.
const (
	plainForm = "plain"
	gzipForm  = "gzip"
)

// installedChoice asks a target to run its own program, and is its answer if it can.
const installedChoice = "installed"

// An offer is what a target says about itself in its greeting.
type offer struct {
	system, machine string // as uname prints them
	hasGzip         bool
	installed       string // the SHA-256 of a lastwrite that only root can write, or ""
}

func parseOffer(greeting string) offer {
	var words [4]string
	copy(words[:], strings.Fields(greeting))
	return offer{system: words[0], machine: words[1], hasGzip: words[2] == gzipForm, installed: words[3]}
}

// An upload is the transfer of the program to one target.
type upload struct {
	phase       *progress.Phase
	sent, total atomic.Int64 // of the piece after the probe
}

// send gives a target the program, and reports whether it has that one installed.
func (u *upload) send(w io.Writer, r *bufio.Reader, p *program, o offer) (isInstalled bool, err error) {
	isEqual := o.installed != "" && o.installed == p.digest()
	if _, err := fmt.Fprintln(w, p.loadedSize, prose.If(isEqual, installedChoice)); err != nil {
		return false, errConnection
	}
	state, err := awaitLine(r, readyGreeting)
	if err != nil || isEqual && state == installedChoice {
		return err == nil, err
	}

	began := time.Now()
	if err := sendPiece(w, plainForm, p.probe(), io.Discard); err != nil || p.rest().Size() == 0 {
		return false, err
	}
	if _, err := awaitLine(r, readyGreeting); err != nil {
		return false, err
	}

	form, rest := plainForm, p.rest()
	if o.hasGzip && time.Since(began) > slowProbeTime {
		compressed, err := p.compressedRest()
		if err != nil {
			return false, err
		}
		form, rest = gzipForm, io.NewSectionReader(bytes.NewReader(compressed), 0, int64(len(compressed)))
	}

	u.total.Store(rest.Size())
	u.phase.Start(rest.Size())
	defer u.phase.Done()
	return false, sendPiece(w, form, rest, u)
}

func sendPiece(w io.Writer, form string, piece *io.SectionReader, counter io.Writer) error {
	if _, err := fmt.Fprintln(w, form, piece.Size()); err != nil {
		return errConnection
	}
	if _, err := io.Copy(io.MultiWriter(w, counter), piece); err != nil {
		return errConnection
	}
	return nil
}

// Write counts bytes that were sent.
func (u *upload) Write(sent []byte) (int, error) {
	u.sent.Add(int64(len(sent)))
	u.phase.Add(int64(len(sent)))
	return len(sent), nil
}

// describe adds the progress of an unfinished upload to the name of its target.
func (u *upload) describe(name string) string {
	sent, total := u.sent.Load(), u.total.Load()
	if sent >= total {
		return name
	}
	return fmt.Sprintf("%s (%d%% of the program sent)", name, 100*sent/total)
}
