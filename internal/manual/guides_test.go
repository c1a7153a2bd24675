package manual_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/manual"
)

func TestPages(t *testing.T) {
	assert.Equal(t, []string{"cowsql", "galera", "manticore", "wesql"}, manual.Families())
	for _, family := range append(manual.Families(), "") {
		page, ok := manual.Guide(family)
		assert.True(t, ok, family)
		assert.True(t, strings.HasPrefix(page, "# Recover "), family)
		assert.Contains(t, page, "\n## What never to do\n", family)
	}
	for _, family := range []string{"README", "postgres", "../findings/LWC001", "GALERA"} {
		_, ok := manual.Guide(family)
		assert.False(t, ok, family)
	}
}
