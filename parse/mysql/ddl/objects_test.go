package ddl_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

func TestRowStart(t *testing.T) {
	for create, want := range map[string][2]any{
		"CREATE TABLE t (n INT) COMMENT 'WITH SYSTEM VERSIONING'":                                       {"", false},
		"CREATE TABLE t (n INT) WITH SYSTEM VERSIONING":                                                 {"row_start", false},
		"CREATE TABLE t (n INT, `s` timestamp(6) GENERATED ALWAYS AS ROW START) WITH SYSTEM VERSIONING": {"s", false},
		"CREATE TABLE t (`s` bigint(20) unsigned GENERATED ALWAYS AS ROW START) WITH SYSTEM VERSIONING": {"s", true},
	} {
		column, isID := ddl.RowStart(create)
		assert.Equal(t, want, [2]any{column, isID}, create)
	}
}

func TestAnAlteredEventKeepsItsDefiner(t *testing.T) {
	for alter, want := range map[string]string{
		"ALTER EVENT e DISABLE":                          "ALTER DEFINER=app EVENT e DISABLE",
		"ALTER DEFINER = CURRENT_USER() EVENT e DISABLE": "ALTER DEFINER=app EVENT e DISABLE",
		"ALTER DEFINER = other EVENT e DISABLE":          "ALTER DEFINER = other EVENT e DISABLE",
	} {
		got, ok := ddl.WithDefiner(alter, "app")
		assert.True(t, ok, alter)
		assert.Equal(t, want, got)
	}

	_, ok := ddl.WithDefiner("ALTER EVENT e DISABLE", "")
	assert.False(t, ok, "it would go to the account that loads it")
}

func TestTheBodyOfAnEventDoesNotRenameIt(t *testing.T) {
	_, isRenamed := ddl.NewEventName("ALTER EVENT e DO ALTER TABLE t RENAME TO u", "shop")
	assert.False(t, isRenamed)
}
