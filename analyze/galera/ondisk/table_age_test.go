package ondisk

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestOldestUnderGalera(t *testing.T) {
	installed := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	dated := []DatedDefinition{{"shop/orders.frm", installed}, {"shop/carts.frm", installed.Add(time.Second)}, {"shop/audit.frm", installed.AddDate(0, 1, 0)}}
	oldest := func(orders, carts, audit, galera uint64) string {
		listed := []innodb.Table{{Name: "shop/orders", ID: orders}, {Name: "shop/carts", ID: carts}, {Name: "shop/audit", ID: audit}}
		if found := oldestUnderGalera(dated, append(listed, innodb.Table{Name: "mysql/wsrep_cluster", ID: galera})); found != nil {
			return found.File
		}
		return ""
	}

	assert.Equal(t, "shop/orders.frm", oldest(21, 22, 23, 20), "a cluster from the start")
	assert.Empty(t, oldest(17, 18, 19, 20), "a converted server")
	assert.Empty(t, oldest(17, 24, 19, 20), "a table was truncated since the conversion")
	assert.Equal(t, "shop/audit.frm", oldest(17, 24, 23, 20), "a table was created since the conversion")
	assert.Equal(t, "shop/orders.frm", oldest(0, 0, 0, 0), "no dictionary")
}
