package command_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// nightlyCheck checks the newest runs, and asserts that the first word agrees with the status.
func (f folder) nightlyCheck(more ...string) (status int, output string) {
	status, output = f.run(nil, append([]string{"verify", "--latest", "--as-of", "end", f.dir}, more...)...)
	assert.Regexp(f.t, map[int]string{0: "^OK: ", 1: "^FAILED: ", 4: "^UNKNOWN: "}[status], output)
	return status, strings.Join(strings.Fields(output), " ")
}

// writeOn writes a file with the time of a night in December 2026.
func (f folder) writeOn(day int, name, content string) {
	f.write(name, []byte(content))
	when := time.Date(2026, 12, day, 2, 0, 0, 0, time.UTC)
	require.NoError(f.t, os.Chtimes(f.path(name), when, when))
}

func TestBaselineAcceptsALoss(t *testing.T) {
	f := folder{t, t.TempDir()}
	for i, rows := range []int{900, 900, 300, 300, 300} {
		f.writeDump("daily", "shop", 22+i, rows)
	}
	status, output := f.nightlyCheck()
	require.Equal(t, 1, status, output)

	accept := []string{"--baseline", "2026-12-24"}
	status, output = f.nightlyCheck(accept...)
	assert.Zero(t, status, output)

	f.writeDump("daily", "shop", 27, 100)
	f.writeDump("daily", "shop", 28, 100)
	status, output = f.nightlyCheck(accept...)
	assert.Equal(t, 1, status, "a later loss is not accepted\n%s", output)

	for _, value := range []string{"yesterday", "2030-01-01"} {
		status, _ = f.run(nil, "verify", f.dir, "--baseline", value)
		assert.Equal(t, 3, status, value)
	}
}

func TestAQuarterOfAllRowsFailsTheCheck(t *testing.T) {
	for remaining, want := range map[int]int{520: 1, 670: 1, 680: 0} {
		f := folder{t, t.TempDir()}
		for i, rows := range []int{900, 900, remaining, remaining} {
			f.writeDump("daily", "shop", 22+i, rows)
		}
		status, output := f.nightlyCheck()
		assert.Equal(t, want, status, output)
	}
}

func TestPhysicalBackupsRememberADatabase(t *testing.T) {
	fixtures.FullTier(t)
	for _, isPacked := range []bool{false, true} {
		f := folder{t, t.TempDir()}
		original := os.DirFS(unpackFolder(t).path("full"))
		for day := 25; day <= 28; day++ {
			name := fmt.Sprintf("full-2026-12-%d", day)
			require.NoError(t, os.CopyFS(f.path(name), original))
			info := regexp.MustCompile(`_time = 2026-12-\d\d`).ReplaceAll(f.read(name+"/xtrabackup_info"), fmt.Appendf(nil, "_time = 2026-12-%d", day))
			f.write(name+"/xtrabackup_info", info)
			if day == 25 {
				f.write(name+"/wiki/pages.frm", f.read(name+"/mysql/user.frm"))
				f.write(name+"/wiki/padding", make([]byte, 1<<20))
			}
			if isPacked {
				f.write(name+".xb", f.stream(name))
			}
		}

		status, output := f.nightlyCheck()
		assert.Equal(t, 1, status, output)
		assert.Contains(t, output, "lacks the database wiki")
	}
}

func TestAFailureHealsWithItsJob(t *testing.T) {
	for _, dirs := range [][]string{
		{"alpha.2", "alpha.1", "alpha.0"}, {"beta.0", "alpha.1", "alpha.0"}, {"weekly.1", "daily.1", "daily.0"}, {"2026-12-26", "2026-12-27", "2026-12-28"},
	} {
		for _, failure := range []string{"an empty dump", "an error", "no dump"} {
			for failed, want := range []int{0, 0, 1} {
				if dirs[failed] == "beta.0" && failure == "no dump" { // only the time of the directory could tell
					continue
				}

				f := folder{t, t.TempDir()}
				for i, dir := range dirs {
					f.writeOn(26+i, dir+"/host/etc/motd", "Hello\n")
					content, isWritten := map[string]string{"an empty dump": "", "an error": "Access denied\n"}[failure]
					if i != failed {
						content, isWritten = bareDump, true
					}
					if isWritten {
						f.writeOn(26+i, dir+"/host/mysql/all.sql", content)
					}
				}

				status, output := f.nightlyCheck()
				assert.Equal(t, want, status, "%s in %s\n%s", failure, dirs[failed], output)
			}
		}
	}
}

func TestADamagedArchiveOfOtherFilesHeals(t *testing.T) {
	for damaged, want := range map[int]int{27: 0, 28: 1} {
		f := folder{t, t.TempDir()}
		for _, day := range []int{27, 28} {
			f.writeDump(".", "shop", day, 5)
			name := fmt.Sprintf("etc.202612%d", day)
			f.write(name+"/services", []byte(fmt.Sprint(rand.New(rand.NewPCG(1, 1)).Perm(20000))))
			f.tarball(name)
			f.remove(name)
			if day == damaged {
				f.truncate(name+".tar.gz", 20000)
			}
		}

		status, output := f.nightlyCheck()
		assert.Equal(t, want, status, output)
	}
}

func TestAnotherServerDoesNotHealAFailure(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.writeDump("web-1", "shop", 27, 5)
	f.writeDump("web-1", "shop", 28, 5)
	f.writeOn(20, "web-3/backup.log", "Access denied\n")

	status, output := f.nightlyCheck()
	assert.Equal(t, 1, status, output)
}

func TestALinkCountsAsItsTarget(t *testing.T) {
	for name, tt := range map[string]struct {
		links  map[string]string
		status int
	}{
		"chain of archives": {map[string]string{"etc.20261226.zip": "etc.20261227.zip", "etc.20261227.zip": "etc.20261228.zip"}, 0},
		"absolute":          {map[string]string{"etc.20261227.zip": "/var/archives/etc.20261228.zip"}, 0},
		"chain of dumps":    {map[string]string{"shop_2026-12-25.sql": "shop_2026-12-26.sql", "shop_2026-12-26.sql": "shop_2026-12-27.sql"}, 0},
		"another folder":    {map[string]string{"../latest/etc.zip": "../daily/etc.20261228.zip"}, 0},
		"no backup":         {map[string]string{"crm_2026-12-28.sql": "job.log"}, 4},
		"outside":           {map[string]string{"crm_2026-12-28.sql": "/mnt/crm_2026-12-28.sql"}, 4},
		"circle":            {map[string]string{"crm_2026-12-27.sql": "crm_2026-12-28.sql", "crm_2026-12-28.sql": "crm_2026-12-27.sql"}, 4},
	} {
		f := folder{t, t.TempDir()}
		f.writeDump("daily", "shop", 27, 5)
		f.writeDump("daily", "shop", 28, 5)
		f.write("daily/etc.20261228.zip", zipOf(t, map[string]string{"etc/motd": "Hello\n"}))
		f.write("daily/job.log", []byte("done\n"))
		f.write("latest/README", []byte("links\n"))
		for link, target := range tt.links {
			if err := os.Symlink(target, f.path("daily/"+link)); err != nil {
				t.Skip("missing prerequisite: symbolic links")
			}
		}

		status, output := f.nightlyCheck()
		assert.Equal(t, tt.status, status, "%s\n%s", name, output)

		f.write("daily/shop_2026-12-28.sql", nil)
		status, output = f.nightlyCheck()
		assert.Equal(t, 1, status, "a failure counts more than an unchecked backup: %s\n%s", name, output)
	}
}

func TestFormsThatAreNotRead(t *testing.T) {
	for advice, tt := range map[string]struct {
		files       map[string]string
		amongOthers int
	}{
		"restic -r DIR dump": {map[string]string{"config": "x", "keys/1f": "x", "snapshots/2e": "x", "data/3d/3d4c": "x"}, 0},
		"borg export-tar":    {map[string]string{"config": "[repository]\n", "README": "This is a Borg Backup repository.\n", "data/0/1": "x"}, 0},
		"unzstd":             {map[string]string{"versions.json": "{}", "config/var/lib/manticore/manticore.json.zst": "x", "data/t/t.meta.zst": "x"}, 4},
	} {
		f := folder{t, t.TempDir()}
		packed := map[string]string{}
		for name, content := range tt.files {
			f.write("plain/backup-20261228/"+name, []byte(content))
			packed["backup/"+name] = content
		}
		f.write("packed/backup-20261227.zip", zipOf(t, packed))
		f.write("packed/backup-20261228.zip", zipOf(t, packed))

		for _, dir := range []string{"plain/backup-20261228", "plain", "packed"} {
			status, output := f.run(nil, "verify", "--latest", "--max-age", "26h", f.path(dir))
			assert.Equal(t, 4, status, output)
			assert.Contains(t, strings.Join(strings.Fields(output), " "), advice, dir)
			assert.NotContains(t, output, "FAILED")
		}

		f.writeDump("daily", "shop", 27, 5)
		f.writeDump("daily", "shop", 28, 5)
		status, output := f.nightlyCheck("--exclude", "packed")
		assert.Equal(t, tt.amongOthers, status, output)
		assert.Contains(t, output, advice)
	}
}
