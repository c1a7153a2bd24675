package manticore_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/galera"
)

func loggedOn(day int, text string) string {
	return time.Date(2026, time.November, day, 0, 0, 0, 0, time.UTC).Format("[Mon Jan _2 15:04:05.000 2006] [7] ") + text + "\n"
}

func sstRequest(oldUUID, newUUID string) string {
	return loggedOn(22, fmt.Sprintf("%s: Local state UUID (%s) does not match group state UUID (%s): 1", fullTransfer, oldUUID, newUUID))
}

func movedBack(seqno int, oldUUID, newUUID string) string {
	return loggedOn(22, fmt.Sprintf("WARNING: moving position backwards: %d -> 0", seqno)) + sstRequest(oldUUID, newUUID)
}

// restartedAs returns a stopped node whose history has 5 write sets, and began on tables with 21.
func restartedAs(number int, uuid, log string) fstest.MapFS {
	files := posts(number, 25, func(n *node) {
		n.clusters[0] = cluster{name: "posts", uuid: uuid, seqno: 5, epoch: 2, tables: []string{"t1"}}
	})
	files["var/log/manticore/searchd.log"] = &fstest.MapFile{Data: []byte(log)}
	return files
}

func assertOverwriteDoubted(t *testing.T, want bool, c analyze.Cluster) {
	t.Helper()
	isWarning := func(f analyze.Finding) bool { return f.ID == "LWM063" && f.Severity == analyze.Warning }
	assert.Equal(t, want, slices.ContainsFunc(c.Findings, isWarning))
	assert.Equal(t, want, c.Plans[0].Unproven != "", c.Plans[0].Unproven)
}

func TestRecordedOverwriteMakesTheLossUnknown(t *testing.T) {
	const between = "f1f4bb30-e609-11f1-bec5-42e34c715013"
	for _, c := range []struct {
		name, uuid, log string
		isDoubted       bool
	}{
		{"the node was ahead", uuidB, movedBack(36, uuidA, uuidB), true},
		{"by one write set", uuidB, movedBack(22, uuidA, uuidB), true},
		{"the tables may be older than the cluster", uuidB, movedBack(10, uuidA, uuidB), true},
		{"the new history had passed its seqno", uuidB, sstRequest(uuidA, uuidB), true},
		{"a restart followed", uuidB, movedBack(36, uuidA, uuidB) + loggedOn(23, "starting daemon version '29.2.2' ..."), true},
		{"another history followed", uuidB, movedBack(36, uuidA, between) + movedBack(6, between, uuidB), true},

		{"the tables were equal", uuidB, movedBack(21, uuidA, uuidB), false},
		{"they were equal twice", uuidB, movedBack(15, uuidA, between) + movedBack(6, between, uuidB), false},
		{"a new or reset node joined", uuidB, sstRequest(zero, uuidB), false},
		{"the transfer did not happen", uuidA, movedBack(36, uuidA, uuidB), false},
		{"it returned to the original history", uuidA, sstRequest(uuidB, uuidA), false},
		{"it was long ago", uuidB, movedBack(36, uuidA, uuidB) + loggedOn(30, "shutdown complete"), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := one(t, three(restartedAs(1, c.uuid, ""), restartedAs(2, c.uuid, ""), restartedAs(3, c.uuid, c.log)))
			assertOverwriteDoubted(t, c.isDoubted, got)

			isInTimeline := slices.ContainsFunc(got.Timeline, func(m analyze.Moment) bool { return m.Event == "lost" })
			assert.Equal(t, c.isDoubted, isInTimeline)
		})
	}
}

func TestBootstrapByAPlanExplainsAnOverwrite(t *testing.T) {
	id, _ := galera.ParseUUID(uuidB)
	created, _ := id.Time()
	bootstrap := loggedOn(21, "WARNING: no nodes found, created new cluster 'posts'")

	for _, c := range []struct {
		name, log string
		editAge   time.Duration
		isDoubted bool
	}{
		{"by the steps", bootstrap, time.Minute, false},
		{"by hand, after an earlier recovery", bootstrap, 24 * time.Hour, true},
		{"by accident, just after a recovery", bootstrap + loggedOn(21, "starting daemon version '29.2.2' ..."), time.Minute, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			founder := restartedAs(1, uuidB, c.log)
			founder[fmt.Sprint(data, "/manticore.json.before-recovery-", created.Add(-c.editAge).Unix())] = &fstest.MapFile{Data: []byte("{}")}

			got := one(t, three(founder, restartedAs(2, uuidB, ""), restartedAs(3, uuidB, movedBack(10, uuidA, uuidB))))
			assertOverwriteDoubted(t, c.isDoubted, got)
		})
	}
}

func TestOverwriteIsNoLossWhileAPeerHasTheOldTables(t *testing.T) {
	for seqno, isReported := range map[int]bool{36: false, 30: true} {
		c := one(t, three(stoppedAt(1, 2, seqno, seqno-1), restartedAs(2, uuidB, ""), restartedAs(3, uuidB, movedBack(36, uuidA, uuidB))))
		assert.Equal(t, isReported, hasFinding(c, "LWM063"), seqno)
	}
}

// A historyClock writes logs whose times count in seconds from the creation of a state UUID.
type historyClock struct{ created time.Time }

func clockOf(uuid string) historyClock {
	id, _ := galera.ParseUUID(uuid)
	created, _ := id.Time()
	return historyClock{created.UTC()}
}

func (c historyClock) line(second int, text string) string {
	return c.created.Add(time.Duration(second)*time.Second).Format("[Mon Jan _2 15:04:05.000 2006] [7] ") + text + "\n"
}

func (c historyClock) start(second int) string {
	return c.line(second, "starting daemon version '29.2.2' ...")
}

func (c historyClock) run(from, to int) string {
	return c.start(from) + c.line(to, "caught SIGTERM, shutting down") + c.line(to+1, "shutdown complete")
}

func TestAFounderThatStoppedLastHadAllTables(t *testing.T) {
	clock := clockOf(uuidB)
	for name, c := range map[string]struct {
		founder   string
		oldSeqno  int
		isDoubted bool
	}{
		"it stopped last":            {clock.run(-900, -50), 10, false},
		"it stopped first":           {clock.run(-900, -200), 10, true},
		"they stopped together":      {clock.run(-900, -100), 10, true},
		"it ran only afterwards":     {clock.run(-80, -50), 10, true},
		"it crashed":                 {clock.start(-900), 10, true},
		"its tables lack write sets": {clock.run(-900, -50), 36, true},
	} {
		t.Run(name, func(t *testing.T) {
			joiner := clock.run(-900, -100) + clock.start(10) + clock.line(11, fmt.Sprintf("WARNING: moving position backwards: %d -> 0", c.oldSeqno))
			got := one(t, three(restartedAs(1, uuidB, c.founder+clock.start(-1)), restartedAs(2, uuidB, joiner), restartedAs(3, uuidB, joiner)))
			assertOverwriteDoubted(t, c.isDoubted, got)
		})
	}
}

func TestTheSSTAfterAResetIsNoOverwrite(t *testing.T) {
	clock := clockOf(uuidB)
	for secondsBefore, isDoubted := range map[int64]bool{20: false, 550: true, 5000: true} {
		joiner := restartedAs(3, uuidB, clock.run(-900, -600)+clock.run(-500, -100)+clock.start(10))
		joiner[fmt.Sprint(cacheFile, ".before-recovery-", clock.created.Unix()-secondsBefore)] = file("old")
		assertOverwriteDoubted(t, isDoubted, one(t, three(restartedAs(1, uuidB, clock.start(-1)), restartedAs(2, uuidB, clock.start(5)), joiner)))
	}
}

func TestShortCachesShowNoNewHistory(t *testing.T) {
	clock := clockOf(cachedUUID)
	withCache := realCache(t, "node2")
	member := func(number int, log string) fstest.MapFS {
		files := withCache(number, 80, cluster{seqno: -1})
		files["var/log/manticore/searchd.log"] = file(log)
		return files
	}

	for replay, isReported := range map[string]bool{"": false, clock.line(-4, "binlog: replaying log /var/lib/manticore/binlog/binlog.0000"): true} {
		c := one(t, three(member(1, clock.start(-5)+replay), member(2, clock.start(-9)), member(3, clock.start(-9)+clock.start(60))))
		assert.Equal(t, isReported, hasFinding(c, "LWM063"), replay)
	}
}
