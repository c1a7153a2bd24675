package innodb_test

import (
	"testing"

	"github.com/lastwrite/lastwrite/internal/testrig/gc"
)

func TestMain(m *testing.M) {
	gc.CollectLessOften()
	m.Run()
}
