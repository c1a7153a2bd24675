package logline

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestOldestFirst(t *testing.T) {
	log := fixtures.Log(t, "dns")
	ticket := []byte("2026-03-01 04:00:09 db1\n2026-03-01 04:00:05 db2\n2026-03-01 04:00:01 db3\n")
	for _, tt := range [][2][]byte{{log, log}, {reverseLines(log), log}, {ticket, ticket}} {
		got, err := io.ReadAll(AsWritten(bytes.NewReader(tt[0])))
		require.NoError(t, err)
		assert.True(t, bytes.Equal(tt[1], got))
	}
}

// readBothWays returns the offset and the start of each line that is not empty, as Forward and Backward find them.
func readBothWays(t *testing.T, text string) (forward, backward []string) {
	describe := func(c Chunk) (lines []string) {
		for line := range c.Lines(nil, nil) {
			require.True(t, strings.HasPrefix(text[line.Offset:], string(line.Text)))
			if len(line.Text) > 0 {
				lines = append(lines, fmt.Sprintf("%d %.5s", line.Offset, line.Text))
			}
		}
		return lines
	}
	require.NoError(t, Forward(strings.NewReader(text), func(c Chunk) { forward = append(forward, describe(c)...) }))
	require.NoError(t, Backward(strings.NewReader(text), int64(len(text)), func(c Chunk) bool {
		backward = slices.Concat(describe(c), backward)
		return true
	}))
	return forward, backward
}

func TestLinesAtChunkBoundaries(t *testing.T) {
	for _, size := range []int{backwardSize, chunkSize, 3 * chunkSize} {
		for n := size - 16; n < size+4; n++ {
			for text, want := range map[string][]string{
				"one\r\n" + strings.Repeat("x", n) + "\nlast":    {"0 one", "5 xxxxx", fmt.Sprint(n+6, " last")},
				"one\r\n" + strings.Repeat("\x00", n) + "last\n": {"0 one", fmt.Sprint(n+5, " last")},
			} {
				forward, backward := readBothWays(t, text)
				assert.Equal(t, want, forward, n)
				assert.Equal(t, want, backward, n)
			}
		}
	}
}

func FuzzLines(f *testing.F) {
	f.Add("Nov  1 23:51:00 db1 mariadbd[1]: 2026-11-01 23:51:00 0 [Note] Starting MariaDB 11.8 as process 1\r\n\x00\x00x")
	f.Add("[Sat Feb 28 04:00:05.123 2026] [9] FATAL\ntime=2026-02-28T04:00:05+01:00")
	f.Fuzz(func(t *testing.T, text string) {
		text = text[:min(len(text), MaxLength)]
		forward, backward := readBothWays(t, text)
		assert.Equal(t, forward, backward)
		assert.LessOrEqual(t, FirstStamp([]byte(text)).End, len(text))
		_, message := Split([]byte(text))
		assert.True(t, strings.HasSuffix(text, string(message)))
	})
}
