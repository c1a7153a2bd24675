package charset_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
)

func TestCollations(t *testing.T) {
	for id, name := range map[uint16]string{
		8: "latin1_swedish_ci", 255: "utf8mb4_0900_ai_ci", 2304: "utf8mb4_uca1400_ai_ci", 2240: "utf8mb3_uca1400_croatian_ai_ci",
	} {
		c, _ := charset.ByID(id, false)
		found, _ := charset.Find(name)
		assert.Equal(t, name, c.Name)
		assert.Equal(t, id, found)
	}
	_, ok := charset.ByID(2216, false)
	assert.False(t, ok)
}

func TestDecode(t *testing.T) {
	for name, encoded := range map[string]string{"latin1": "\x80", "utf8": "€", "utf16le": "\xac\x20", "utf32": "\x00\x00\x20\xac"} {
		id, _ := charset.Find(name)
		c, _ := charset.ByID(id, false)
		text, _ := c.Decode([]byte(encoded))
		assert.Equal(t, "€", string(text), name)
		_, ok := c.Decode([]byte("\x81"))
		assert.False(t, ok, name)
	}
}
