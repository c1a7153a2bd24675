package choice

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/logs"
)

// replicaFiles are the dumps and logs of the trial TestReplicas, without most system tables: MariaDB 10.11.19 with and without
// log_slave_updates, and MySQL 8.4.2. The dumps of December 27, 28 and 29 end with transactions 9, 14 and 19. There the replica
// stopped, and three more dumps follow. The primary went on to 35.
type replicaFiles struct{ fs.FS }

func openReplicaFiles(t *testing.T) replicaFiles {
	tree, err := source.Open(t.Context(), "testdata/replicas.tar.zst", source.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { tree.Close() })
	return replicaFiles{tree.FS()}
}

// folder has the files of a server that match some patterns. edits are pairs of old and new texts for its dumps.
func (r replicaFiles) folder(t *testing.T, server, patterns string, edits ...string) testFolder {
	f := testFolder{t, t.TempDir()}
	for pattern := range strings.FieldsSeq(patterns) {
		names, err := fs.Glob(r, server+"/"+pattern)
		require.NoError(t, err)
		require.NotEmpty(t, names, pattern)

		for _, name := range names {
			content, err := fs.ReadFile(r, name)
			require.NoError(t, err)
			text := string(content)
			if path.Ext(name) == ".sql" {
				text = strings.NewReplacer(edits...).Replace(text)
			}
			f.write(name, night(1), text)
		}
	}
	return f
}

func (f testFolder) verifyWith(o backups.Options) *verify.Result {
	list, err := pathlist.Open(f.t.Context(), []pathlist.Path{{Path: f.dir}}, pathlist.Options{})
	require.NoError(f.t, err)
	defer list.Close()
	c, err := All(f.t.Context(), list, Request{Options: o})
	require.NoError(f.t, err)
	return c.Verification
}

func TestLogsContinueTheDumpOfAReplica(t *testing.T) {
	files := openReplicaFiles(t)
	for _, form := range []string{
		"mariadb/master-data", "mariadb/dump-slave", "unlogged/master-data", "unlogged/dump-slave", "mysql/plain", "mysql/source-data", "mysql/dump-replica",
	} {
		server, job, _ := strings.Cut(form, "/")
		for binlogs, want := range map[string]uint64{"primary-logs/*": 21, "*-logs/*": 21, "replica-logs/*": 5} {
			if server == "unlogged" && want == 5 {
				want = 0
			}
			result := files.folder(t, server, job+"/*-28.sql "+binlogs).verifyWith(backups.Options{})
			assert.Equal(t, want, result.Backups.Newest.Transactions, "%s, %s", form, binlogs)
			assert.Empty(t, result.Backups.Gaps, "%s, %s", form, binlogs)
			assert.Zero(t, result.Warnings(), "%s, %s", form, binlogs)
		}
	}
}

func TestLogsThatDoNotContinueADump(t *testing.T) {
	files := openReplicaFiles(t)
	const withPrimary = "master-data/*-28.sql primary-logs/*"
	for name, tt := range map[string]struct {
		server, files string
		edits         []string
		hasGap, warns bool
	}{
		"nothing shows a replica": {"mariadb", withPrimary, []string{"`gtid_slave_pos`", "`other`"}, false, true},
		"a Galera node":           {"mariadb", withPrimary, []string{"USE `mysql`;", "USE `mysql`;\nCREATE TABLE `wsrep_cluster` (a int);"}, false, true},
		"no position":             {"mariadb", "plain/*-28.sql primary-logs/*", nil, false, true},
		"no snapshot":             {"unlogged", withPrimary, []string{"ENGINE=InnoDB", "ENGINE=Aria"}, false, true},
		"a local write":           {"mariadb", withPrimary, []string{"'0-1-14'", "'0-2-15'"}, false, true},
		"other databases":         {"mariadb", withPrimary, []string{"`shop`", "`wiki`"}, false, true},
		"older than its GTID":     {"mariadb", withPrimary, []string{"completed on 2026", "completed on 2025"}, false, true},
		"a purged log":            {"mariadb", "master-data/*-28.sql primary-logs/*2", nil, true, false},
		"earlier logs":            {"mariadb", "dump-slave/*-29.sql replica-logs/*01", nil, false, false},
		"earlier logs of MySQL":   {"mysql", "dump-replica/*-29.sql replica-logs/*0[12]", nil, false, false},
		"no GTIDs, own logs":      {"mysql", "dump-replica/*-28.sql replica-logs/*", []string{"SET @@GLOBAL.GTID", "-- "}, false, false},
	} {
		result := files.folder(t, tt.server, tt.files, tt.edits...).verifyWith(backups.Options{})
		assert.Zero(t, result.Backups.Newest.Transactions, name)
		assert.Equal(t, tt.hasGap, len(result.Backups.Gaps) > 0, name)
		assert.Equal(t, tt.warns, result.Warnings() > 0, name)
		assert.Equal(t, 1, result.Warnings()+len(result.Notes), "%s: the logs are named", name)
	}
}

func TestSourceMustHaveItsGTIDsAtTheStatedPosition(t *testing.T) {
	f := openReplicaFiles(t).folder(t, "mariadb", "dump-slave/*-28.sql primary-logs/*", "POS=3569", "POS=4884")
	folder := f.verifyWith(backups.Options{}).Backups
	assert.Zero(t, folder.Newest.Transactions)
	assert.NotEmpty(t, folder.Gaps)
}

func TestTargetPositionChoosesItsServer(t *testing.T) {
	f := openReplicaFiles(t).folder(t, "mariadb", "master-data/* *-logs/*")
	for until, want := range map[string]string{"bin.000001:3569": "0-1-14", "bin.000001:6484": "0-1-25", "bin.000004:373": "0-1-14", "0-1-30": "0-1-30"} {
		target, err := logs.ParseTarget(until, time.UTC)
		require.NoError(t, err)
		result := f.verifyWith(backups.Options{Target: target})
		require.Empty(t, result.Unmet, until)
		assert.Equal(t, want, result.Backups.Newest.GTIDs, until)
	}
}

func TestStoppedReplicaIsAWarning(t *testing.T) {
	files := openReplicaFiles(t)
	nightly := backups.Options{Latest: true, MaxAge: 26 * time.Hour}
	for _, form := range []string{"mariadb/plain", "mariadb/dump-slave", "unlogged/master-data", "mysql/plain", "mysql/source-data", "mysql/dump-replica"} {
		server, job, _ := strings.Cut(form, "/")
		statesReplica := rank.Int(strings.HasPrefix(job, "dump-")) // only then does it matter that no dump has an earlier position
		for runs, want := range map[string]int{"*-2?.sql": 0, "*-12-?[07-9].sql": 0, "*-12-*": 1, "*": 1, "*[019].sql": statesReplica} {
			result := files.folder(t, server, job+"/"+runs).verifyWith(nightly)
			assert.Equal(t, want, result.Warnings(), "%s, %s", form, runs)
			assert.Empty(t, result.Unmet)
		}
	}

	f := files.folder(t, "mariadb", "dump-slave/*")
	assert.Zero(t, f.verifyWith(backups.Options{}).Warnings(), "three days may be a weekend")
	f.write(accepted.FileName, night(1), f.verifyWith(nightly).Backups.Series[0].Alarms[0].Accept[0])
	assert.Zero(t, f.verifyWith(nightly).Warnings())
}

func TestPromotedReplicaWithoutALogIsNoStandstill(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	for day := 1; day <= 9; day++ {
		applied := fmt.Sprintf("USE `mysql`;\nINSERT INTO `gtid_slave_pos` VALUES (0,1,1,%d);\nUSE", min(day, 2))
		f.write(fmt.Sprintf("all-2026-03-%02d.sql", day), night(day), strings.Replace(dumpOf(night(day), "", fmt.Sprint("shop.t=", day)), "USE", applied, 1))
	}
	assert.Zero(t, f.check(9, true).Warnings())
}
