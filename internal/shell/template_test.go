package shell

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTemplate(t *testing.T) {
	template := NewTemplate("f", `cp <2> <2>.old ... echo 'of <1'>'`)
	for code, want := range map[string]string{
		"cp a a.old && echo 'of n1'":                   "f n1 a",
		"cp 'a b' \\\n  'a b'.old &&\necho 'of $(id)'": "f '$(id)' 'a b'",
		`cp "$d"/a "$d"/a.old && echo 'of '`:           `f '' "$d"/a`,

		"cp a b.old && echo 'of n1'":             "",
		"cp a* a*.old && echo 'of n1'":           "",
		`cp "$(id)" "$(id)".old && echo 'of n1'`: "",
		`cp a a.old && echo 'of n'\''1'`:         "",
		"cp a a.old && echo 'of n1' && rm a":     "",
	} {
		definition, call, ok := template.Apply(code)
		assert.Equal(t, want, call.Line(), code)
		if ok {
			assert.Equal(t, `f() { cp "$2" "$2".old && echo 'of '"$1"; }`, definition)
		}
	}
}
