//go:build trials

package raft

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// A target is a class of files that get damaged.
type target struct{ class, pattern string }

var targets = []target{
	{"closed segment", "global/0*-0*"}, {"closed segment", "global/0*-0*"}, {"open segment", "global/open-*"}, {"open segment", "global/open-*"},
	{"snapshot", "global/snapshot-*[0-9]"}, {"snapshot metadata", "global/snapshot-*.meta"},
	{"metadata", "global/metadata?"}, {"db.bin", "global/db.bin*"}, {"local.db", "local.db"},
}

// A damage is one change to one file.
type damage struct {
	operation string
	target
	file string
}

func (d damage) String() string { return fmt.Sprintf("%s %s (%s)", d.operation, d.class, d.file) }

// knownGap names the limit of the analysis that explains a miss, "" if there is none. docs/dev/trials.md describes each.
func knownGap(d damage) string {
	switch {
	case d.class == "local.db" && d.operation == "delete":
		return "local.db is deleted, as if the copy had left it out"
	case d.class == "local.db" && d.operation == "flip a bit of":
		return "a value in local.db changed, and SQLite has no checksums"
	}
	return ""
}

// checkDamagedCopies holds two properties on copies of one member: damage that hurts is
// reported, and a start forecast is what the daemon does. The copies run on the member's own host.
func (tr *trial) checkDamagedCopies(dead copySet) {
	h := pick(tr.random, tr.members...)
	original := dead.of(h)
	if *damages == 0 || len(usedSegments(original+databaseDir)) == 0 {
		return
	}
	defer tr.install(h, original)
	intact, err := tr.contentOf(h, original)
	if err != nil { // for example a former voter, which Incus refuses to recover from
		tr.notef("no damaged copies of %s: %v", h.Name, err)
		return
	}
	for i := 0; i < *damages && tr.hasTime(); i++ {
		dir := filepath.Join(tr.scratch, h.Name)
		require.NoError(tr, testhost.Copy(tr.Context(), original, dir))
		tr.checkDamagedCopy(h, dir, tr.damage(dir+databaseDir), intact)
		require.NoError(tr, os.RemoveAll(dir))
	}
}

func (tr *trial) checkDamagedCopy(h *testhost.Host, dir string, d damage, intact []string) {
	tr.totals["damaged copies"]++
	analysis := tr.analyze([]string{dir})
	forecast := analysis[0].Nodes[0].Start.Outcome
	tr.checkForecast(h, dir, d, forecast)
	if forecast == analyze.Refuses || len(errorFindings(analysis)) > 0 || tr.verify(dir) != "" {
		tr.notef("%s of %s: reported", d, h.Name)
		tr.totals["damaged copies, reported"]++
		return
	}
	content, err := tr.contentOf(h, dir)
	missing := clusters.Missing(intact, content)
	if err == nil && len(missing) == 0 {
		tr.notef("%s of %s: harmless", d, h.Name)
		tr.totals["damaged copies, unreported and harmless"]++
		return
	}
	gap := knownGap(d)
	if d.class == "open segment" && d.operation == "delete" && hasFreshSnapshot(dir+databaseDir) {
		gap = "the open segment is deleted, and a snapshot explains why the last segment is closed"
	}
	if gap != "" {
		tr.notef("%s of %s: missed (known)", d, h.Name)
		tr.totals["damaged copies, missed (known): "+gap]++
		return
	}
	tr.totals[fmt.Sprintf("damaged copies, missed: %s %s", d.operation, d.class)]++
	tr.violatef([]string{dir}, "%s is not reported, and the daemon misses %d of %d writes (error: %v)", d, len(missing), len(intact), err)
}

// hasFreshSnapshot reports whether no closed segment begins after the entry that follows the latest snapshot.
func hasFreshSnapshot(database string) bool {
	var snapshot, lastSegment uint64
	files, _ := os.ReadDir(database + "/global")
	for _, f := range files {
		var term, index uint64
		if _, err := fmt.Sscanf(f.Name(), "snapshot-%d-%d-", &term, &index); err == nil {
			snapshot = max(snapshot, index)
		} else if _, err := fmt.Sscanf(f.Name(), "%d-", &index); err == nil {
			lastSegment = max(lastSegment, index)
		}
	}
	return snapshot > 0 && snapshot+1 >= lastSegment
}

func (tr *trial) damage(database string) damage {
	for {
		d := damage{target: pick(tr.random, targets...), operation: pick(tr.random, "delete", "empty", "truncate", "flip a bit of", "zero a sector of")}
		files, err := filepath.Glob(filepath.Join(database, d.pattern))
		require.NoError(tr, err)
		files = slices.DeleteFunc(files, func(name string) bool { return usedLength(name) == 0 })
		if len(files) == 0 {
			continue
		}
		name := pick(tr.random, files...)
		offset := tr.random.Int64N(usedLength(name))
		d.file = fmt.Sprintf("%s at %d of %d", filepath.Base(name), offset, usedLength(name))
		content, err := os.ReadFile(name)
		require.NoError(tr, err)
		switch d.operation {
		case "delete":
			require.NoError(tr, os.Remove(name))
			return d
		case "empty":
			content = nil
		case "truncate":
			content = content[:offset]
		case "flip a bit of":
			content[offset] ^= 1 << tr.random.IntN(8)
		case "zero a sector of":
			sector := content[offset&^511:]
			clear(sector[:min(512, len(sector))])
		}
		require.NoError(tr, os.WriteFile(name, content, 0o600))
		return d
	}
}

// install gives a host the database of a copy, and removes the sockets that would start the daemon.
func (tr *trial) install(h *testhost.Host, dir string) {
	require.NoError(tr, h.Run(tr.Context(), "systemctl stop incus.socket incus-user.socket && rm -f "+daemonDir+"/unix.socket*"))
	tr.replace(h, databaseDir, dir+databaseDir)
}

// launch starts the daemon without its unit, which would restart it, and kills it as soon as a probe succeeds.
// It fails with the daemon's output if the daemon exits first.
func (tr *trial) launch(h *testhost.Host, probe func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(tr.Context(), time.Minute)
	defer cancel()
	exited := make(chan error, 1)
	go func() {
		exited <- h.Run(ctx, "/usr/libexec/incus/incusd")
		cancel()
	}()
	probeErr := testhost.Retry(ctx, time.Minute, probe)
	cancel()
	if exitErr := <-exited; probeErr != nil {
		return lastLine(exitErr)
	}
	return nil
}

// lastLine reduces the daemon's output to its reason for exiting.
func lastLine(err error) error {
	text := strings.TrimSpace(fmt.Sprint(err))
	return errors.New(text[strings.LastIndexByte(text, '\n')+1:])
}

// checkForecast compares a forecast with the daemon, which opens its socket only after Raft has loaded the directory.
func (tr *trial) checkForecast(h *testhost.Host, dir string, d damage, forecast analyze.Outcome) {
	if forecast == analyze.Unknown || knownGap(d) != "" {
		return
	}
	if forecast == analyze.Crashes && d.class == "snapshot" { // the daemon reads past its buffer, and sometimes survives that
		return
	}
	tr.install(h, dir)
	err := tr.launch(h, func(context.Context) error {
		_, err := os.Stat(h.Path(daemonDir + "/unix.socket"))
		return err
	})
	tr.totals["start forecasts checked"]++
	if loads := forecast == analyze.Clean || forecast == analyze.Discards; loads != (err == nil) {
		tr.violatef([]string{dir}, "%s: the forecast is %q, and the daemon's error is: %v", d, forecast, err)
	}
}

// contentOf returns the writes that the daemon finds in a copy when it continues from it alone.
func (tr *trial) contentOf(h *testhost.Host, dir string) (profiles []string, err error) {
	tr.install(h, dir)
	if !tr.isStandalone {
		if err := h.Run(tr.Context(), "timeout 60 /usr/libexec/incus/incusd cluster recover-from-quorum-loss --quiet"); err != nil {
			return nil, lastLine(err)
		}
	}
	err = tr.launch(h, func(ctx context.Context) (err error) {
		profiles, err = tr.cluster.Profiles(ctx, h)
		return err
	})
	return profiles, err
}
