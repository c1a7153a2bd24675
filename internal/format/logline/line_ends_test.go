package logline

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWithLineFeeds(t *testing.T) {
	long := strings.Repeat("line\r", lineEndSample)
	for text, want := range map[string]string{
		"":                  "",
		"a\rb\r":            "a\nb\n",
		"a\rb":              "a\nb",
		"a\rb\r\n":          "a\nb\n",
		"a\r\nb\r\n":        "a\r\nb\r\n",
		"10%\r100%\ndone\n": "10%\r100%\ndone\n",
		long:                strings.ReplaceAll(long, "\r", "\n"),
	} {
		got, err := io.ReadAll(WithLineFeeds(iotest.HalfReader(strings.NewReader(text))))
		require.NoError(t, err)
		assert.Equal(t, want, string(got))
	}
}
