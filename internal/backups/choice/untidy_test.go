package choice_test

import (
	"cmp"
	"encoding/binary"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

var (
	untidySeed   = flag.Uint64("untidy-seed", 1, "seed of the folders that TestUntidyFolders draws")
	untidyRounds = flag.Int("untidy-rounds", 8, "folders that TestUntidyFolders draws for each product")
	untidyKeep   = flag.String("untidy-keep", "", "copy each drawn folder into this directory, to run other releases on it")
)

// A site has real files of two servers with default settings, of MariaDB 10.11.19 or of MySQL 8.4.2 without GTIDs. The first
// made two nightly dumps with --flush-logs, then partial ones, and then deleted customers by mistake. The other is called foreign.
type site struct {
	t     *testing.T
	files fs.FS
	dir   string

	mistake, timeBefore string
}

const nightly = "nightly/all-2027-01-02"

// forEachProduct passes a function that makes a folder with the nightly dumps and their logs.
func forEachProduct(t *testing.T, run func(t *testing.T, newSite func() *site)) {
	tree, err := source.Open(t.Context(), "testdata/untidy.tar.zst", source.Options{})
	require.NoError(t, err)
	defer tree.Close()
	defer func(local *time.Location) { time.Local = local }(time.Local)

	for _, product := range []string{"mariadb", "mysql"} {
		files, err := fs.Sub(tree.FS(), product)
		require.NoError(t, err)
		text, err := fs.ReadFile(files, "mistake")
		require.NoError(t, err)
		fields := strings.Fields(string(text))

		t.Run(product, func(t *testing.T) {
			run(t, func() *site {
				time.Local = time.UTC
				s := &site{t, files, t.TempDir(), fields[0], fields[1]}
				return s.add("first.sql", "nightly/all-2027-01-01.sql").add("second.sql", nightly+".sql").add("logs", "binlogs")
			})
		})
	}
}

// add copies a file or a directory. MySQL has no rowless.sql.
func (s *site) add(from, to string) *site {
	names, _ := fs.Glob(s.files, from+prose.If(path.Ext(from) == "", "/*"))
	for _, name := range names {
		content, err := fs.ReadFile(s.files, name)
		require.NoError(s.t, err)
		info, err := fs.Stat(s.files, name)
		require.NoError(s.t, err)

		file := filepath.Join(s.dir, to, strings.TrimPrefix(name, from))
		require.NoError(s.t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(s.t, os.WriteFile(file, content, 0o600))
		require.NoError(s.t, os.Chtimes(file, info.ModTime(), info.ModTime()))
	}
	return s
}

// keep copies the folder with the times of its files, and notes the draw and the zone beside it.
func (s *site) keep(round int, done []string) {
	if *untidyKeep == "" {
		return
	}

	kept := filepath.Join(*untidyKeep, s.t.Name(), fmt.Sprint(round))
	require.NoError(s.t, os.MkdirAll(kept, 0o755))
	require.NoError(s.t, exec.CommandContext(s.t.Context(), "cp", "-a", s.dir, kept).Run())
	draw := strings.Join(append([]string{s.mistake, s.timeBefore, time.Now().Format("-07:00")}, done...), "\n")
	require.NoError(s.t, os.WriteFile(kept+".txt", []byte(draw), 0o600))
}

func (s *site) run(command string) (status int, output string) {
	args := strings.Fields(strings.NewReplacer("MISTAKE", s.mistake, "TIME", s.timeBefore).Replace(command))
	if args[0] == "undo" {
		args = append(args, "--out", filepath.Join(s.t.TempDir(), "undo"))
	}
	status, stdout, stderr := cli.Run(s.t, append(args, s.dir)...)
	return status, string(stdout) + stderr
}

var (
	sourceLine = regexp.MustCompile(`(?m)^ *(from|backup|logs|last in) {3,}(.*)`)
	rowLine    = regexp.MustCompile(`(?m)^.*'(real|faked)\d*'.*`)
	refusal    = regexp.MustCompile(`will ask for a choice|No backup was used|backup was not used|No backup is known|do not\s+reach`)
)

// An answer is the source that a command names, and the rows that it writes. It is zero for a refusal.
type answer struct{ backup, logs, lastIn, rows string }

func (s *site) answer(command string) answer {
	return s.answerIn(s.run(command))
}

func (s *site) answerIn(status int, output string) answer {
	require.NotEqual(s.t, 2, status, output)
	if status > 2 || refusal.MatchString(output) {
		return answer{}
	}

	lines := map[string]string{}
	for _, m := range sourceLine.FindAllStringSubmatch(output, -1) {
		lines[m[1]] = m[2]
	}
	backup := cmp.Or(lines["backup"], lines["from"]) // verify has only the second
	require.NotEmpty(s.t, backup, output)
	lastIn := strings.Fields(lines["last in"])
	return answer{strings.Fields(backup)[0], lines["logs"], strings.Join(lastIn[:min(len(lastIn), 5)], " "), strings.Join(rowLine.FindAllString(output, -1), "\n")}
}

// clutter adds some files, and changes the times of all files or the zone. It returns what it has done.
func (s *site) clutter(random *rand.Rand) (done []string) {
	pick := func(words string) string {
		all := strings.Fields(words)
		return all[random.IntN(len(all))]
	}

	for i := range 1 + random.IntN(3) {
		var from, to string
		own := strings.ReplaceAll("manual/extraN.sql nightly/all-2027-01-02_1N00.sql nightly/before-importN.sql shop-N.sql exportN/all-2027-01-02.sql", "N", fmt.Sprint(i+3))
		switch random.IntN(7) {
		case 0:
			from = pick("foreign.sql foreign-flushed.sql foreign-unplaced.sql")
			to = pick("staging/all-2027-01-02.sql db2/all-2027-01-02.sql nightly/hermes-2027-01-02.sql manual/from-staging.sql")
		case 1:
			from, to = "foreign-logs", pick("staging/binlogs db2 archive/logs")
		case 2:
			from, to = pick("schema.sql filtered.sql parent.sql parent-unplaced.sql ignoring.sql rowless.sql"), pick(own)
		case 3:
			from, to = "truncated.sql", pick(own)
		case 4:
			from, to = pick("older.sql older-unplaced.sql"), pick("manual/all.sql nightly/all-2026-12-31.sql weekly/all-Sunday.sql old/all.sql")
		case 5:
			time.Local = time.FixedZone("", (random.IntN(49)-24)*1800)
			done = append(done, time.Now().Format("-07:00"))
			continue
		default:
			files, _ := filepath.Glob(filepath.Join(s.dir, "*", "*"))
			for _, file := range files {
				when := time.Date(2027, 1, 3, 0, 0, random.IntN(200000), 0, time.UTC)
				require.NoError(s.t, os.Chtimes(file, when, when))
			}
			done = append(done, "file times")
			continue
		}
		s.add(from, to)
		done = append(done, from+" as "+to)
	}
	return done
}

// The commands of a group ask for the same point.
var groups = [][]string{
	{"dump --table shop.*"},
	{"verify", "verify --latest", "analyze"},
	{"verify --until TIME", "analyze --until TIME", "dump --table shop.* --until TIME"},
	{"verify --until MISTAKE", "analyze --until MISTAKE", "dump --table shop.* --until MISTAKE --replace", "undo --from MISTAKE --to MISTAKE"},
}

func TestUntidyFolders(t *testing.T) {
	fixtures.FullTier(t)
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		want := map[string]answer{}
		for _, group := range groups {
			for _, command := range group {
				want[command] = newSite().answer(command)
				require.Equal(t, nightly, want[command].backup, command)
				require.Equal(t, want[group[0]].logs, want[command].logs, command)
			}
		}

		refused, all := 0, *untidyRounds*len(want)
		for round := range *untidyRounds {
			s := newSite()
			done := s.clutter(rand.New(rand.NewPCG(*untidySeed, uint64(round))))
			s.keep(round, done)
			for _, command := range slices.Concat(groups...) {
				if got := s.answer(command); got == (answer{}) {
					refused++
				} else {
					assert.True(t, want[command] == got, "round %d, %q: %s takes %s, %s", round, done, command, got.backup, got.logs)
				}
			}
		}
		t.Logf("%d of %d commands refused", refused, all)
		assert.Less(t, refused, all/2)
	})
}

func TestEachOfferedCommandLineWorks(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		s := newSite().add("foreign.sql", "db2/all-2027-01-02.sql").add("foreign-logs", "db2/logs")
		for _, command := range []string{"analyze", "dump --table shop.orders"} {
			status, output := s.run(command)
			assert.Equal(t, 4, status)
			options := regexp.MustCompile(`(?m)lastwrite .* (--(?:choose|node) (\S+))$`).FindAllStringSubmatch(output, -1)
			require.Len(t, options, 2, output)
			for _, option := range options {
				assert.Equal(t, option[2], s.answer(command+" "+option[1]).backup)
			}
		}

		const undo = "undo --from TIME --to 2027-01-03"
		_, output := s.run(undo)
		assert.Contains(t, output, "--choose db2/all-2027-01-02")
		assert.Equal(t, nightly, s.answer(undo+" --choose "+nightly).backup)
	})
}

func TestPartialDumpsAndWrongPoints(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		s := newSite().add("filtered.sql", "manual/sample.sql").add("schema.sql", "manual/schema.sql").add("parent.sql", "manual/customers.sql")
		time.Local = time.FixedZone("", 3600)
		for command, want := range map[string]int{
			"verify --latest --fail-on warning --as-of end":           0,
			"dump --table shop.* --replace":                           0,
			"dump --table shop.orders --node manual/sample":           1,
			"dump --table shop.orders --node manual/schema --replace": 4,
			"dump --table orders --replace":                           4,
			"dump --table shop.orders --until MISTAKE0":               4,
			"analyze --until MISTAKE0":                                4,
			"transactions --from 2027-01-02T12:00":                    3,
			"undo --from 12:00 --to 13:00":                            3,
			"transactions --from 12:00+01:00":                         0,
		} {
			status, output := s.run(command)
			assert.Equal(t, want, status, "%s: %s", command, output[max(0, len(output)-600):])
		}
	})
}

func TestLiveChangesCheckTheirServerFirst(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		_, sql := newSite().run("dump --table shop.* --until MISTAKE --replace")
		before, _, _ := strings.Cut(sql, "CREATE DATABASE")
		assert.Contains(t, before, "IF(@lastwrite_is_source, @@SESSION.sql_mode")
		assert.Contains(t, before, "-- left out  2027-01-02")

		_, sql = newSite().run("dump --table shop.* --until MISTAKE --into copy")
		assert.NotContains(t, sql, "@lastwrite_is_source")
	})
}

func TestALogWithoutGTIDEventsIsRefused(t *testing.T) {
	log := []byte("\xfebin")
	add := func(kind binlog.Type, body string) {
		const headerSize = 19
		log = append(binary.LittleEndian.AppendUint32(log, 1400000000), byte(kind), 1, 0, 0, 0)
		end := len(log) - 9 + headerSize + len(body)
		log = binary.LittleEndian.AppendUint32(log, uint32(headerSize+len(body)))
		log = append(append(binary.LittleEndian.AppendUint32(log, uint32(end)), 0, 0), body...)
	}
	add(binlog.FormatDescriptionType, "\x04\x005.5.62-log"+strings.Repeat("\x00", 44)+"\x13\x38\x0d"+strings.Repeat("\x00", 25))
	add(binlog.QueryType, strings.Repeat("\x00", 14)+"DROP TABLE shop.orders")

	s := &site{t: t, dir: t.TempDir()}
	require.NoError(t, os.WriteFile(filepath.Join(s.dir, "bin.000001"), log, 0o600))
	status, output := s.run("transactions")
	assert.Equal(t, 4, status)
	assert.Contains(t, output, "5.5.62")
}
