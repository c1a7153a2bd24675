package hostfacts

import (
	"context"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const dpkgLog = "2026-03-01 04:00:00 upgrade galera-4:amd64 26.4.1 26.4.2\n2026-03-01 04:00:01 status installed galera-4:amd64 26.4.2\n" +
	"2026-03-01 04:00:02 install vim:amd64 <none> 9\n2026-03-01 04:00:03 remove rsync:amd64 3.2 <none>\n"

const rpmList = "1772337700 MariaDB-server 10.11.9-1.el9\n1772337600 galera-4 26.4.2-1.el9\n1772337600 vim 9-1\n(none) rsync 3-1\n"

func TestChanges(t *testing.T) {
	m := mockMachine("failed")
	root := m.Root.(fstest.MapFS)
	root["var/log/dpkg.log"] = &fstest.MapFile{Data: []byte(dpkgLog)}
	root["etc/mysql/conf.d/tuning.cnf"] = &fstest.MapFile{ModTime: time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC)}
	facts, _ := m.Read(t.Context(), mockServer)
	var got []string
	for _, c := range facts.Changes {
		got = append(got, c.Name+" "+c.To)
	}
	assert.Equal(t, []string{"galera-4 26.4.2", "rsync removed", "/etc/mysql/conf.d/tuning.cnf "}, got)
}

func FuzzPackageChanges(f *testing.F) {
	f.Add(dpkgLog)
	f.Add(rpmList)
	f.Fuzz(func(t *testing.T, log string) {
		for _, c := range append(packageChanges(log), rpmChanges(log)...) {
			assert.NotEmpty(t, c.Name)
		}
	})
}

func TestChangesOnAHostWithRPM(t *testing.T) {
	m := mockMachine("failed")
	m.Root.(fstest.MapFS)["var/lib/rpm/rpmdb.sqlite"] = &fstest.MapFile{}
	m.Run = func(_ context.Context, argv ...string) ([]byte, error) {
		if argv[0] != "rpm" {
			return nil, exec.ErrNotFound
		}
		return []byte(rpmList), nil
	}
	facts, _ := m.Read(t.Context(), mockServer)
	require.Len(t, facts.Changes, 2)
	assert.Equal(t, "galera-4", facts.Changes[0].Name)
	assert.Equal(t, "10.11.9-1.el9", facts.Changes[1].To)
}

func TestPackageChangesInAnotherTimeZone(t *testing.T) {
	logged := time.Date(2026, 3, 1, 4, 0, 0, 0, time.UTC)
	for shift, want := range map[time.Duration]time.Duration{-8 * time.Hour: -8 * time.Hour, 9 * time.Hour: 9 * time.Hour, 100 * time.Hour: 0} {
		root := fstest.MapFS{"var/log/dpkg.log": {Data: []byte(dpkgLog)}, "var/lib/dpkg/info/galera-4:amd64.list": {ModTime: logged.Add(shift)}}
		m := mockMachine("failed")
		m.Root = root
		facts, _ := m.Read(t.Context(), mockServer)
		upgrade := lists.First(facts.Changes, func(c nodestate.Change) bool { return c.Name == "galera-4" })
		assert.Equal(t, logged.Add(want), upgrade.Time, shift)
	}
}

func TestOnlyTheEndOfAPackageLogIsRead(t *testing.T) {
	root := fstest.MapFS{"dpkg.log": {Data: []byte(dpkgLog + strings.Repeat(" ", maxPackageLog) + "\n" + dpkgLog)}}
	assert.Equal(t, packageChanges(dpkgLog), packageChanges(packageLogTail(root, "dpkg.log")))
}
