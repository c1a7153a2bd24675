package rowlog_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

const variableA = "\x01\x00\x00\x00a"

var variables = map[string]string{
	variableA + "\x01": "NULL",
	variableA + "\x00\x00\x2d\x00\x00\x00\x02\x00\x00\x00';":                                   "X'273b'",
	variableA + "\x00\x02\x08\x00\x00\x00\x08\x00\x00\x00\xff\xff\xff\xff\xff\xff\xff\xff\x00": "-1",
	variableA + "\x00\x02\x08\x00\x00\x00\x08\x00\x00\x00\x07\x00\x00\x00\x00\x00\x00\x00\x01": "CAST(7 AS UNSIGNED)",
	variableA + "\x00\x04\x08\x00\x00\x00\x04\x00\x00\x00\x04\x02\x8c\x19":                     "12.25",
}

func TestUserVariables(t *testing.T) {
	for body, want := range variables {
		var whole, short rowlog.Context
		assert.True(t, whole.Add(&binlog.Event{Type: 14, Body: []byte(body)}))
		assert.False(t, whole.IsMalformed, want)
		assert.Equal(t, want, whole.Variables[0].Literal)

		short.Add(&binlog.Event{Type: 14, Body: []byte(body[:len(body)-2])})
		assert.True(t, short.IsMalformed, want)
	}
}

func FuzzContext(f *testing.F) {
	for body := range variables {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		var c rowlog.Context
		if c.Add(&binlog.Event{Type: 14, Body: body}); !c.IsMalformed {
			assert.Regexp(t, `^(X'[0-9a-f]*'|[-+.()\w ]+)$`, c.Variables[0].Literal)
		}
	})
}
