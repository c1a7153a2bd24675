//go:build trials

package backups

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var nameDrills = flag.Int("name-drills", 0, "number of restores of sites with hostile names on test hosts")

// TestHostileNamesOnHosts takes the sites of TestHostileNames through recover.sh and the typed steps. Each run of eight has
// all combinations of those two, a dump or a physical backup, and one server or a cluster.
func TestHostileNamesOnHosts(t *testing.T) {
	if *nameDrills == 0 {
		t.Skip("it needs root and minutes on test hosts: set -name-drills")
	}
	t.Logf("seed %d", *seed)

	releases := strings.Split(*suites, ",")
	for number := range *nameDrills {
		s := scenario{
			suite: releases[number%len(releases)], nodes: 1 + number/4%2, isGalera: number/4%2 == 1, isDump: number/2%2 == 1,
			variant: variant{isTyped: number%2 == 1}, options: "log_bin = bin\nlog_slave_updates\nlog_bin_trust_function_creators\n",
		}
		t.Run(fmt.Sprintf("%02d %s", number, s), func(t *testing.T) {
			d := &drill{scenario: s, folder: scratch(t), source: &source{t: t}}
			defer keepIfFailed(t, d.folder)
			d.runWithHostileNames(rand.New(rand.NewPCG(*seed, uint64(number))), number%3 == 1)
		})
	}
}

func (d *drill) runWithHostileNames(random *rand.Rand, mayHide bool) {
	d.hosts, d.desk = d.install(d.t)
	d.backedUp = d.hosts[0]
	d.db = d.connectTo(d.backedUp)
	for _, h := range d.hosts[1:] {
		mustRun(d.t, h, "systemctl start mariadb")
	}

	site := newHostileSite(d.t, d.backedUp.Path("/run/mysqld/mysqld.sock"), random)
	statesAt := map[string][]string{}
	site.afterWrite = func() {
		status, err := column(d.db, "SHOW MASTER STATUS")
		require.NoError(d.t, err)
		statesAt[strings.Join(strings.Fields(status[0])[:2], ":")] = contentsOf(d.t, d.db)
	}
	site.addObjects()
	d.onBackedUp("mkdir /backup && " + prose.Either(d.isDump,
		"mariadb-dump -A --single-transaction --master-data=2 --gtid > /backup/all.sql", "mariadb-backup --backup --user=root --target-dir=/backup/full"))
	site.work(mayHide)
	want := contentsOf(d.t, d.db)
	d.onBackedUp("mariadb -e 'FLUSH LOCAL BINARY LOGS'")
	d.fetchBackups(random)
	require.True(d.t, site.try("DELETE FROM shop.orders")) // in no archived log
	require.NoError(d.t, site.db.Close())
	require.NoError(d.t, d.db.Close())

	// A refusal comes before any script exists.
	until := ""
	if status, out := lastwrite("restore", d.folder, "-o", d.t.TempDir()+"/recover.sh"); status != 0 {
		point := offeredPoint.FindStringSubmatch(out)
		require.NotNil(d.t, point, out)
		assert.True(d.t, site.hasHidden, "a needless refusal: %s", out)
		until, want = point[1], statesAt[point[1]]
	}
	if d.isTyped {
		d.typeSteps(until, d.hosts)
	} else {
		d.runScript(until, d.hosts, state{})
	}

	for _, h := range d.hosts {
		d.awaitContents(h, want)
	}
	d.t.Logf("restored %d lines of contents, until %q; tables %q", len(want), until, site.tables)
}

// awaitContents gives a node the time to apply its last write sets.
func (d *drill) awaitContents(h *testhost.Host, want []string) {
	db := d.connectTo(h)
	require.NoError(d.t, testhost.Retry(d.t.Context(), time.Minute, func(context.Context) error {
		if got := contentsOf(d.t, db); !slices.Equal(got, want) {
			return fmt.Errorf("%s has\n%s\ninstead of\n%s", h.Name, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
		return nil
	}))
}
