package backups

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

func TestDroppingWhatALoadHasLeftIsNoLoss(t *testing.T) {
	orders := sqldump.TableName{Database: "shop", Table: "orders"}
	newest := &Backup{Entry: &pathlist.Entry{}, Summary: &sqldump.Summary{}}
	newest.catalog = &catalog{databases: []string{"shop"}, rows: map[sqldump.TableName]int64{orders: 500}}

	for dropped, isLoss := range map[sqldump.TableName]bool{
		{Database: "lastwrite_0a1b2c3d_results", Table: "withheld_1"}: false,
		{Database: "shop", Table: "orders_replaced_0a1b2c3d"}:         false,
		{Database: "lastwrite_notes", Table: "pages"}:                 true,
		{Database: "shop", Table: "parts_replaced_2026"}:              true,
	} {
		before := &catalog{databases: []string{dropped.Database, "shop"}, rows: map[sqldump.TableName]int64{orders: 500, dropped: 500}}
		d := differenceOf(newest, &Backup{Entry: newest.Entry, Summary: &sqldump.Summary{}, catalog: before}, nil)
		assert.Equal(t, isLoss, d.lack(&analyze.Names{}) != nil, dropped)
	}
}
