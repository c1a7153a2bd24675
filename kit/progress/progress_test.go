package progress

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// onTerminal runs a test with a started meter and a fake clock. after waits, and returns what was drawn since its last call.
func onTerminal(t *testing.T, test func(t *testing.T, m *Meter, after func(time.Duration) string)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		var screen bytes.Buffer
		m := New(&screen, func() int { return 80 })
		m.Start("analyze")
		defer m.Stop()
		test(t, m, func(d time.Duration) (drawn string) {
			time.Sleep(d)
			synctest.Wait()
			m.update(func() { drawn = string(screen.Next(screen.Len())) })
			return drawn
		})
	})
}

func TestShortWorkShowsNothing(t *testing.T) {
	onTerminal(t, func(t *testing.T, m *Meter, after func(time.Duration) string) {
		assert.Empty(t, after(999*time.Millisecond))
		m.Stop()
		assert.Empty(t, after(time.Minute))
	})
}

func TestNoSecondIsSilent(t *testing.T) {
	onTerminal(t, func(t *testing.T, m *Meter, after func(time.Duration) string) {
		for range 3 {
			assert.Contains(t, after(time.Second), "analyze", "work that counts no bytes")
		}
		for i := range 20 {
			p := m.Phase(fmt.Sprint("table", i))
			p.Start(100)
			p.Add(25)
			assert.Contains(t, after(interval), fmt.Sprintf("table%d (25%% of 100 B)", i), "a new phase has no delay")
			p.Done()
		}
		m.Stop()
		assert.Equal(t, eraseLine, after(time.Minute))
	})
}

func TestOtherOutputIsNotOverwritten(t *testing.T) {
	onTerminal(t, func(t *testing.T, m *Meter, after func(time.Duration) string) {
		w := m.Writer(io.Discard, true)
		after(time.Second)
		fmt.Fprint(w, "half a line")
		assert.Equal(t, eraseLine, after(time.Minute))
		fmt.Fprintln(w)
		assert.Empty(t, after(delay-interval))
		assert.NotEmpty(t, after(interval))

		resume := m.Pause()
		assert.Equal(t, eraseLine, after(time.Minute))
		resume()
		assert.NotEmpty(t, after(delay))
	})
}

func TestPipes(t *testing.T) {
	onTerminal(t, func(t *testing.T, m *Meter, after func(time.Duration) string) {
		pager, pipe := io.Pipe()
		w := m.Writer(pipe, false)
		go func() { _, _ = io.CopyN(io.Discard, pager, 30) }()
		var drawn strings.Builder
		for range 30 {
			fmt.Fprint(w, "x")
			drawn.WriteString(after(interval))
		}
		assert.Contains(t, drawn.String(), "2s", "a stream shows progress")
		go fmt.Fprint(w, "x")
		after(delay)
		assert.Empty(t, after(time.Minute), "a pager has the terminal")
		pager.Close()
	})
	onTerminal(t, func(t *testing.T, m *Meter, after func(time.Duration) string) {
		stdin, ssh := io.Pipe()
		defer ssh.Close()
		go func() { _, _ = io.Copy(io.Discard, m.Reader(stdin, false)) }()
		assert.Empty(t, after(time.Minute), "ssh asks for a password")
		fmt.Fprint(ssh, "x")
		assert.NotEmpty(t, after(2*delay))
	})
}

func TestAddFromManyGoroutines(t *testing.T) {
	onTerminal(t, func(t *testing.T, m *Meter, after func(time.Duration) string) {
		p := m.Phase("reading")
		p.Start(1000)
		var wg sync.WaitGroup
		for range 1000 {
			wg.Go(func() { p.Add(1) })
		}
		wg.Wait()
		assert.Contains(t, after(delay), "100%")
	})
}

func TestOneBarCountsAllReads(t *testing.T) {
	onTerminal(t, func(t *testing.T, m *Meter, after func(time.Duration) string) {
		first, second := m.Expect(30<<30), m.Expect(50<<30)
		m.Read(20<<30, first)
		assert.Equal(t, eraseLine+"1s  [===         ] 25%  20 GiB of 80 GiB  analyze", after(delay))

		m.Phase("next").Start(1)
		m.Read(20<<30, nil)
		assert.Contains(t, after(interval), "40%  40 GiB of 100 GiB  next", "a read that was not expected")
		first.Done()
		assert.Contains(t, after(interval), "40 GiB of 90 GiB", "bytes that were skipped")
		m.Read(60<<30, second)
		assert.Equal(t, eraseLine+"1s  next (0% of 1 B)  100 GiB read", after(interval), "no more is known")
	})
}

func TestAnEstimateHasABasis(t *testing.T) {
	onTerminal(t, func(t *testing.T, m *Meter, after func(time.Duration) string) {
		work := m.Expect(1 << 30)
		for range 9 {
			m.Read(19<<10, work)
			assert.NotContains(t, after(time.Second), "left", "too little was read")
		}
		m.Read(1<<29, work)
		assert.Contains(t, after(time.Second), "10s left")
		after(mostPause)
		assert.NotContains(t, after(time.Minute), "left", "nothing advances")
	})
}

func TestFit(t *testing.T) {
	assert.Equal(t, "1s  reading", fit(12, "1s", "", "reading", "1 GiB"))
	assert.Empty(t, fit(1, "1s"))
}

func TestRemaining(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0: "0s", 59 * time.Second: "59s", 61 * time.Second: "1m1s", 3599 * time.Second: "59m59s",
		time.Hour + 90*time.Second: "1h2m", 99 * time.Hour: "99h0m",
	} {
		assert.Equal(t, want, remaining(d))
	}
}
