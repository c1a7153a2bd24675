package charset_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
)

func TestFold(t *testing.T) {
	for _, c := range []struct {
		collation, a, b string
		mayBeEqual      bool
	}{
		{"latin2_general_ci", "Łódź", "łódź ", true},
		{"latin2_general_ci", "Łódź", "Kraków", false},
		{"cp1251_general_ci", "Ярославль", "ярославль", true},
		{"utf16_general_ci", "Мир", "мир", true},
		{"latin1_german2_ci", "Müller", "Mueller", true},
		{"utf8mb4_uca1400_ai_ci", "Müller", "Mueller", false},
		{"utf8mb4_bin", "a", "A", false},
		{"utf8mb4_danish_ci", "Aarhus", "Århus", true},
	} {
		id, isKnown := charset.Find(c.collation)
		require.True(t, isKnown, c.collation)
		collation, _ := charset.ByID(id, false)
		fold := func(text string) string {
			encoded, ok := collation.Encode(text)
			require.True(t, ok)
			return string(collation.Fold([]byte(encoded), 0))
		}
		assert.Equal(t, c.mayBeEqual, fold(c.a) == fold(c.b), "%+v", c)
	}
}
