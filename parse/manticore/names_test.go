package manticore

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTableIn(t *testing.T) {
	for directory, want := range map[string]string{
		"items": "items", "@manticore_u_617578": "aux", "@manticore_u_d186d0b5d0bdd18b": "цены",
		"@manticore_h_0123": "", "@manticore_u_": "", "@manticore_u_d1": "", "@manticore_u_zz": "",
	} {
		name, ok := TableIn(directory)
		assert.Equal(t, want != "", ok, directory)
		if ok {
			assert.Equal(t, want, name)
		}
	}
}
