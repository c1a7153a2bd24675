package innodict

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestConstraintName(t *testing.T) {
	for id, want := range map[string]string{"shop/items_ibfk_1": "items_ibfk_1", "shop/items\xff1": "1", "shop/items\xffa/b": "a/b"} {
		assert.Equal(t, want, constraintName(id))
	}
}
