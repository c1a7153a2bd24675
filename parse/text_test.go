package parse

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLoneReturns(t *testing.T) {
	for text, want := range map[string]bool{
		"a\rb\r": true, "a\r": true, "a\rb\n": true,
		"": false, "a\nb": false, "a\r\n": false, "a\r\nb\r\n": false, "a\rb\nc\n": false, "\x01\r\x02": false,
	} {
		_, got := LoneReturns("file", []byte(text))
		assert.Equal(t, want, got, "%q", text)
	}
}
