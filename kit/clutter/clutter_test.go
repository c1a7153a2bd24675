package clutter_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/clutter"
)

func TestIs(t *testing.T) {
	for _, name := range []string{"._ibdata1", "shop/.DS_Store", "__MACOSX/n1/metadata1", "lost+found/#12", "before-recovery-x-sst_in_progress/#12",
		"grastate.dat:Zone.Identifier"} {
		assert.True(t, clutter.Is(name), name)
	}
	for _, name := range []string{".", ".sst", "sst_in_progress", "shop/a._b.ibd", "local.db", "#innodb_redo"} {
		assert.False(t, clutter.Is(name), name)
	}
}
