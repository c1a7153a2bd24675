//go:build trials

package raft

import (
	"database/sql"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

var forks = flag.Uint64("forks", 0, "number of split brains to merge, with consecutive seeds")

// A forkTrial lets one clustered daemon play both sides of a split brain, each from a copy of its database.
type forkTrial struct {
	*testing.T
	host         *testhost.Host
	program, dir string
	random       *rand.Rand
}

const (
	stopDaemon  = "systemctl stop incus.service incus.socket"
	startDaemon = "systemctl reset-failed; systemctl start incus.socket incus.service"
	forkSetup   = `incus storage create pool dir
for n in 0 1 2 3 4 5 6 7; do
	incus profile create p$n && incus profile set p$n user.a=1 user.b=2 && incus profile device add p$n d disk source=/tmp path=/mnt
	incus project create j$n && incus network acl create a$n
done
incus admin sql global "CREATE TABLE extra (id TEXT PRIMARY KEY, name TEXT UNIQUE COLLATE NOCASE, size AS (length(name)) STORED,
	profile_id REFERENCES profiles ON DELETE CASCADE)"`
)

// TestIncusForks replays the discarded side by the printed commands.
func TestIncusForks(t *testing.T) {
	if *forks == 0 {
		t.Skip("trials on test hosts run only with -forks")
	}
	program, cluster := build.Program(t), clusters.NewIncus()
	cluster.Relocate(filepath.Join(testhost.WorkDir(), "fork-trial"))
	require.NoError(t, cluster.Destroy(), "the hosts of an interrupted run")
	t.Cleanup(func() { require.NoError(t, cluster.Destroy()) })
	require.NoError(t, cluster.Up(t.Context(), 1))
	require.NoError(t, cluster.Host(1).Run(t.Context(), forkSetup, stopDaemon, "cp -a "+daemonDir+"/database /root/common"))
	var discarded, replayed int
	for seed := *firstSeed; seed < *firstSeed+*forks; seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			f := forkTrial{t, cluster.Host(1), program, postmortem.TempDir(t), rand.New(rand.NewPCG(seed, 2))}
			all, applied := f.merge()
			discarded, replayed = discarded+all, replayed+applied
		})
	}
	t.Logf("%d forks: %d of %d objects that the discarded side changed were restored", *forks, replayed, discarded)
	assert.Greater(t, replayed, discarded/4)
}

func (f *forkTrial) run(scripts ...string) { require.NoError(f, f.host.Run(f.Context(), scripts...)) }

// operation returns a command, which may fail.
func (f *forkTrial) operation(mark string) string {
	choices := []string{
		"incus profile create MARK && incus profile set MARK security.privileged=true && incus profile device add MARK d disk source=/tmp path=/MARK",
		"incus profile create newN && incus profile set newN user.a=MARK", "incus profile create MARK --project jN",
		"incus profile set pN 'user.b=MARK; x'", "incus profile device remove pN d", "incus profile rename pN MARK", "incus profile delete pN",
		"incus project create MARK", "incus project set jN user.a=MARK", "incus project delete jN",
		"incus network acl create MARK user.a=MARK", "incus network acl set aN user.a=MARK", "incus network acl delete aN",
		"incus storage volume create pool MARK user.a=MARK", "incus config set user.kN=MARK",
		`incus admin sql global "insert into extra select '3f2a9c10-MARK', hex(zeroblob(900)) || N, id from profiles where name = 'pN'"`,
	}
	if f.random.IntN(50) == 0 {
		choices = []string{`incus admin sql global "create table MARK (a)" && incus config set user.migration=MARK`}
	}
	return strings.NewReplacer("MARK", mark, "N", fmt.Sprint(f.random.IntN(8))).Replace(choices[f.random.IntN(len(choices))])
}

func (f *forkTrial) reset() {
	f.run(stopDaemon, fmt.Sprintf("rm -rf %[1]s/database %[1]s/storage-pools/pool/custom/* && cp -a /root/common %[1]s/database", daemonDir))
}

func (f *forkTrial) runSide(side string) map[string]string {
	f.reset()
	f.run(startDaemon)
	for i := range 3 + f.random.IntN(6) {
		f.run(f.operation(fmt.Sprint(side, i)) + " || true")
	}
	return f.objects(side)
}

// objectsQuery returns the attributes of each object under the names that users know, without IDs.
const objectsQuery = `WITH p AS (SELECT p.id, 'profiles ' || j.name || '/' || p.name name FROM profiles p JOIN projects j ON j.id = project_id)
SELECT name, '' FROM p
UNION ALL SELECT name, key || '=' || value FROM p JOIN profiles_config ON profile_id = p.id
UNION ALL SELECT p.name, d.name FROM p JOIN profiles_devices d ON profile_id = p.id
UNION ALL SELECT p.name, key || '=' || value FROM p JOIN profiles_devices d ON profile_id = p.id JOIN profiles_devices_config ON profile_device_id = d.id
UNION ALL SELECT 'projects ' || name, key || '=' || value FROM projects o LEFT JOIN projects_config ON project_id = o.id
UNION ALL SELECT 'networks_acls ' || name, key || '=' || value FROM networks_acls o LEFT JOIN networks_acls_config ON network_acl_id = o.id
UNION ALL SELECT 'storage_volumes ' || name, key || '=' || value FROM storage_volumes o LEFT JOIN storage_volumes_config ON storage_volume_id = o.id
UNION ALL SELECT 'config ' || key, value FROM config
UNION ALL SELECT 'extra ' || id, size FROM extra
UNION ALL SELECT 'violations', "table" FROM pragma_foreign_key_check
UNION ALL SELECT 'violations', value FROM config WHERE key = 'user.migration' AND value NOT IN (SELECT name FROM sqlite_master)
ORDER BY 1, 2`

// objects stops the daemon, saves its directory, and reads the database that it has dumped.
func (f *forkTrial) objects(name string) map[string]string {
	f.run(stopDaemon)
	saved, scratch := filepath.Join(f.dir, name, daemonDir), filepath.Join(f.TempDir(), "global")
	require.NoError(f, os.MkdirAll(saved, 0o700))
	require.NoError(f, testhost.Copy(f.Context(), f.host.Path(daemonDir+"/database"), filepath.Join(saved, "database")))
	require.NoError(f, testhost.Copy(f.Context(), filepath.Join(saved, "database/global"), scratch))
	db, err := sql.Open("sqlite", filepath.Join(scratch, "db.bin"))
	require.NoError(f, err)
	defer db.Close()
	rows, err := db.QueryContext(f.Context(), objectsQuery)
	require.NoError(f, err)
	defer rows.Close()
	objects := map[string]string{}
	for rows.Next() {
		var object, attribute sql.NullString
		require.NoError(f, rows.Scan(&object, &attribute))
		objects[object.String] += attribute.String + "\n"
	}
	require.NoError(f, rows.Err())
	return objects
}

// replay returns the withheld part of the SQL.
func (f *forkTrial) replay() string {
	extract := exec.CommandContext(f.Context(), f.program, "extract", "lost", "kept", "--node", "lost", "--not-in", "kept", "--out", "out")
	extract.Dir = f.dir
	said, _ := extract.CombinedOutput()
	require.Contains(f, []int{0, 1}, extract.ProcessState.ExitCode(), "%s", said)
	read := func(name string) []byte {
		content, err := os.ReadFile(filepath.Join(f.dir, "out", name))
		require.NoError(f, err, "%s", said)
		return content
	}
	var listing handback.Listing
	require.NoError(f, json.Unmarshal(read("MANIFEST.json"), &listing))
	f.Logf("%s", said)
	if f.run(startDaemon); len(listing.Commands) > 0 {
		require.NoError(f, os.WriteFile(f.host.Path("/root/patch.global.sql"), read("patch.global.sql"), 0o600))
		f.run("cd /root && " + strings.Join(listing.Commands, " && "))
	}
	f.run("incus profile list && test ! -e " + daemonDir + "/database/patch.global.sql")
	_, withheld, _ := strings.Cut(string(read("db.bin.sql")), "\nCOMMIT;\n")
	return withheld
}

// merge requires that each object is entirely as one side left it, and as the kept side did if that changed it.
func (f *forkTrial) merge() (discarded, replayed int) {
	f.reset()
	common, lost, kept := f.objects("common"), f.runSide("lost"), f.runSide("kept")
	f.checkNamedLosses(common, lost, kept)
	withheld, merged := f.replay(), f.objects("merged")
	assert.Empty(f, merged["violations"])
	all := map[string]string{}
	for _, objects := range []map[string]string{common, lost, kept, merged} {
		maps.Copy(all, objects)
	}
	for name := range all {
		if kept[name] != common[name] || merged[name] != lost[name] {
			assert.Equal(f, kept[name], merged[name], name)
		}
		if lost[name] == common[name] {
			continue
		}
		table, _, _ := strings.Cut(name, " ")
		if discarded++; merged[name] == lost[name] {
			replayed++
			continue
		}
		assert.Contains(f, withheld, `"`+table, name)
		for _, mark := range regexp.MustCompile(`lost\d`).FindAllString(name+lost[name], -1) {
			assert.Contains(f, withheld, mark, name)
		}
	}
	return discarded, replayed
}
