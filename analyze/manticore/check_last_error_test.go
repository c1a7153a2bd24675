package manticore_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestAnErrorAtTheEndOfTheLogGetsAStep(t *testing.T) {
	line := func(at, text string) string { return "[Tue Dec  1 " + at + ":00.000 2026] [7] " + text + "\n" }
	start := func(at string) string {
		return line(at, "starting daemon version '29.2.2' ...") + line(at, "accepting connections")
	}
	full := line("03:00", "WARNING: Error when closing file binlog.meta.new: errno=28, error=No space left on device, try=1")
	lock := line("03:00", "FATAL: failed to lock '/var/lib/manticore/binlog/binlog.lock': 11 'Resource temporarily unavailable'")
	for _, c := range []struct {
		log   string
		steps int
	}{
		{line("03:00", "caught SIGTERM, shutting down") + full + line("03:00", "WARNING: shutdown incomplete; table persistence errors"), 1},
		{lock, 1},
		{line("02:00", "shutdown complete") + lock, 1},
		{lock + line("03:01", "shutdown complete"), 0},
		{full + start("03:01"), 0},
		{full + line("04:00", "rt: table t1: ramchunk saved ok"), 0},
	} {
		in := map[string]fstest.MapFS{"n1": standalone(30)}
		in["n1"]["var/log/manticore/searchd.log"] = file(start("01:00") + c.log)
		assert.Len(t, one(t, in).StartFailures, c.steps, c.log)
		assert.False(t, hasFinding(run(t, in, analyze.Options{Running: []string{"n1"}})[0], "LWM053"))
	}
}
