package progress

import (
	"fmt"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
)

const barWidth = 12

// An estimate needs this much of the expected work behind it, and work that is still advancing.
const (
	leastTime  = 3 * time.Second
	leastShare = 0.01
	mostPause  = 2 * time.Second
)

// A Work is a number of bytes that the command expects to read. The methods of a nil Work do nothing.
type Work struct {
	meter *Meter // its lock guards left
	left  int64
}

// totals count the bytes of the whole command. An unexpected read adds to both ends of the bar, so the bar never moves back.
type totals struct {
	read int64
	left int64 // of all expected work

	advanced    int64     // bytes of expected work that were read
	since, last time.Time // of the first and the latest of those reads
}

// Expect announces work. The meter has a bar only while work is expected, so a command announces all of it at once, or none.
func (m *Meter) Expect(bytes int64) (w *Work) {
	m.update(func() {
		w = &Work{m, max(bytes, 0)}
		m.totals.left += w.left
	})
	return w
}

// Read counts bytes that the command has read. They are a part of some work, unless that is nil.
func (m *Meter) Read(bytes int64, of *Work) {
	m.update(func() {
		t := &m.totals
		t.read += bytes
		if of == nil || of.left == 0 {
			return
		}

		bytes = min(bytes, of.left)
		if t.last = time.Now(); t.advanced == 0 {
			t.since = t.last
		}
		of.left -= bytes
		t.left -= bytes
		t.advanced += bytes
	})
}

// Done withdraws what was not read.
func (w *Work) Done() {
	if w != nil {
		w.meter.update(func() {
			w.meter.totals.left -= w.left
			w.left = 0
		})
	}
}

// bar returns the parts of the line while work is expected.
func (t *totals) bar() []string {
	share := float64(t.read) / float64(t.read+t.left)
	filled := min(max(int(share*barWidth), 0), barWidth) // an archive can state sizes whose sum overflows
	return []string{
		fmt.Sprintf("[%-*s] %2d%%", barWidth, strings.Repeat("=", filled), int(share*100)),
		fmt.Sprintf("%s of %s", prose.Size(t.read), prose.Size(t.read+t.left)),
		t.estimate(),
	}
}

// estimate returns the time that is left, "" if there is no basis for it.
func (t *totals) estimate() string {
	elapsed := time.Since(t.since)
	if float64(t.advanced) < leastShare*float64(t.advanced+t.left) || elapsed < leastTime || time.Since(t.last) > mostPause {
		return ""
	}
	return remaining(time.Duration(float64(elapsed)*float64(t.left)/float64(t.advanced))) + " left"
}

// remaining rounds d to what a person waits for.
func remaining(d time.Duration) string {
	if d < time.Hour {
		return d.Round(time.Second).String()
	}
	return strings.TrimSuffix(d.Round(time.Minute).String(), "0s")
}
