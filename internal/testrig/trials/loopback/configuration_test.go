//go:build trials

package loopback

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// A configuration is everything that stays the same during a trial.
type configuration struct {
	nodes   int
	options realserver.Options
	schema  schema
	// withHost provides the option file and the encryption keys with each data directory.
	withHost bool
	// redHatUnit starts servers without their recovered position, as Red Hat's packages do.
	redHatUnit bool
}

func (c configuration) String() string {
	o := c.options
	return fmt.Sprintf("%d nodes, undo tablespaces %d, binlog %t, GTID %t, encrypted %t, log in datadir %t, "+
		"option file provided %t, Red Hat's unit %t, %v, %v, features %v",
		c.nodes, o.UndoTablespaces, o.Binlog, o.GTIDMode, o.Encrypted, o.LogInDataDir, c.withHost, c.redHatUnit, o.Init, o.Settings, c.schema.names())
}

func drawConfiguration(random *rand.Rand, maxNodes int, canBackUp bool) configuration {
	oneIn := func(n int) bool { return random.IntN(n) == 0 }
	o := realserver.Options{
		UndoTablespaces: pick(random, 0, 3), Binlog: oneIn(3), GTIDMode: oneIn(4), Encrypted: oneIn(5), LogInDataDir: oneIn(2), Life: 2 * time.Hour,
		Init: map[string]string{
			"innodb_page_size": pick(random, "16K", "16K", "16K", "4K", "8K", "32K"), "innodb_buffer_pool_size": "48M",
		},
		Settings: map[string]string{
			"innodb_flush_log_at_trx_commit": pick(random, "1", "1", "2"), // 2 survives the death of the process
			"innodb_file_per_table":          pick(random, "ON", "ON", "ON", "OFF"),
			"innodb_use_native_aio":          "OFF", // a suspended server has no write in flight then
			"loose_plugin_wsrep_provider":    "OFF", // else 11.8 does not let the trial set wsrep_provider_options
			"character_set_server":           "utf8mb4",
		},
		// A suspended member must not be evicted.
		Provider: map[string]string{
			"gcache.size": pick(random, "1M", "8M"), "gcache.page_size": "4M", "gmcast.peer_timeout": "PT5M",
			"evs.suspect_timeout": "PT5M", "evs.inactive_timeout": "PT10M", "evs.install_timeout": "PT5M", "pc.wait_prim_timeout": "PT5M",
		},
	}
	if o.UndoTablespaces > 0 && oneIn(2) {
		o.Settings["innodb_undo_log_truncate"], o.Settings["innodb_max_undo_log_size"] = "ON", "10M"
	}
	if o.Encrypted && oneIn(2) {
		o.Settings["innodb_encrypt_log"] = "OFF"
	}
	if oneIn(4) && canBackUp {
		o.Settings["wsrep_sst_method"], o.Settings["wsrep_sst_auth"] = "mariabackup", "root:"
	}
	c := configuration{nodes: min(pick(random, 1, 2, 2, 3, 3), maxNodes), options: o, withHost: oneIn(2)}
	c.schema, c.redHatUnit = drawSchema(random, o), oneIn(3)
	return c
}
