package sqltext_test

import (
	"strings"
	"testing"

	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

func BenchmarkAppendText(b *testing.B) {
	var texts [][]byte
	for n := range 8 {
		texts = append(texts, []byte(strings.Repeat("a customer's note ", 6+n)), []byte("c4ca4238a0b923820dcc509a6f75849b"))
	}

	var out []byte
	for b.Loop() {
		for _, text := range texts {
			out = sqltext.AppendText(out[:0], text, sqltext.Unicode)
		}
	}
}
