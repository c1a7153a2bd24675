package backups

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

func TestDroppingWhatALoadHasLeftIsNoLoss(t *testing.T) {
	orders := sqldump.TableName{Database: "shop", Table: "orders"}
	newest := &Backup{Summary: &sqldump.Summary{}, catalog: &catalog{databases: []string{"shop"}, rows: map[sqldump.TableName]int64{orders: 500}}}

	for dropped, isLoss := range map[sqldump.TableName]bool{
		{Database: "lastwrite_0a1b2c3d_results", Table: "withheld_1"}: false,
		{Database: "shop", Table: "orders_replaced_0a1b2c3d"}:         false,
		{Database: "lastwrite_notes", Table: "pages"}:                 true,
		{Database: "shop", Table: "parts_replaced_2026"}:              true,
	} {
		before := &catalog{databases: []string{dropped.Database, "shop"}, rows: map[sqldump.TableName]int64{orders: 500, dropped: 500}}
		d := differenceOf(newest, &Backup{Summary: &sqldump.Summary{}, catalog: before})
		assert.Equal(t, isLoss, len(d.databases)+len(d.tables) > 0, dropped)
		assert.Equal(t, isLoss, d.rows.lost > 0, dropped)
	}
}
