package choice

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDumpsByHandDoNotFailTheNightlyCheck(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.write("manual/orders-before-import.sql", night(2), dumpOf(night(2), "shop", "shop.orders=500"))
	f.write("manual/users.sql", night(5), dumpOf(night(5), "shop", "shop.users=3"))
	assert.NotEmpty(t, f.check(9, true).Unmet, "without a job, they are all that there is")

	f.write("nightly/shop-2026-03-09.sql", night(9), dumpOf(night(9), "shop", "shop.orders=500", "shop.users=3"))
	result := f.check(9, true)
	assert.Empty(t, result.Unmet)
	assert.Zero(t, result.Warnings())

	f.write("manual/all.sql", night(12), dumpOf(night(12), "shop", "shop.orders=500", "shop.users=3"))
	assert.NotEmpty(t, f.check(12, true).Unmet, "the job has stopped")
}

func TestADroppedTableNeedsNoChoice(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.write("all-2026-03-01.sql", night(1), dumpOf(night(1), "", "mysql.db=1", "shop.orders=500", "shop.scratch=5"))
	f.write("all-2026-03-02.sql", night(2), dumpOf(night(2), "", "mysql.db=1", "shop.orders=500"))
	c := f.choose(ForRecovery, false)
	require.Nil(t, c.Undecided)
	assert.Equal(t, "all-2026-03-02", c.Verification.Backups.Newest.Backup)

	f.write("all-2026-03-03.sql", night(3), dumpOf(night(3), "", "mysql.db=1", "shop.users=1"))
	assert.NotNil(t, f.choose(ForRecovery, false).Undecided, "nearly all rows are missing")
}
