package choice_test

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math/rand/v2"
	"os"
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
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A logFile is the content of a binary log with checksums.
type logFile []byte

// The places of fields in the header of an event, and that of the first event.
const timeAt, lengthAt, flagsAt, firstEvent = 0, 9, 17, 4

func (l logFile) events() (events [][]byte) {
	for rest := l[firstEvent:]; len(rest) > 0; {
		length := binary.LittleEndian.Uint32(rest[lengthAt:])
		events, rest = append(events, rest[:length]), rest[length:]
	}
	return events
}

// shifted returns the log as if it had been written at another time.
func (l logFile) shifted(by time.Duration) logFile {
	return l.retimed(func(_ int, seconds uint32) uint32 { return seconds + uint32(by/time.Second) })
}

func (l logFile) retimed(timeOf func(event int, seconds uint32) uint32) logFile {
	l = slices.Clone(l)
	for i, e := range l.events() {
		binary.LittleEndian.PutUint32(e[timeAt:], timeOf(i, binary.LittleEndian.Uint32(e[timeAt:])))

		covered := slices.Clone(e[:len(e)-crc32.Size])
		if binlog.Type(e[4]) == binlog.FormatDescriptionType {
			covered[flagsAt] &^= byte(binlog.FlagInUse)
		}
		binary.LittleEndian.PutUint32(e[len(covered):], crc32.ChecksumIEEE(covered))
	}
	return l
}

// openCopy returns what a copy had while the server was writing some events. It may end inside one.
func (l logFile) openCopy(events, moreBytes int) logFile {
	length := firstEvent + len(slices.Concat(l.events()[:events]...)) + moreBytes
	l = slices.Clone(l[:length])
	l[firstEvent+flagsAt] |= byte(binlog.FlagInUse)
	return l
}

func (s *site) write(name string, content []byte) {
	if path.Ext(name) == ".gz" {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, err := w.Write(content)
		require.NoError(s.t, err)
		require.NoError(s.t, w.Close())
		content = packed.Bytes()
	}

	file := filepath.Join(s.dir, name)
	require.NoError(s.t, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(s.t, os.WriteFile(file, content, 0o600))
}

func (s *site) logs(dir string) (logs []logFile) {
	names, err := fs.Glob(s.files, dir+"/*")
	require.NoError(s.t, err)
	for _, name := range names {
		content, err := fs.ReadFile(s.files, name)
		require.NoError(s.t, err)
		logs = append(logs, content)
	}
	return logs
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// drawWord returns a word that has meant something in the name of a backup, or any other.
func drawWord(random *rand.Rand) string {
	return oneOf(random, "manual", "before", "staging", "test", "prod", "backup", "tmp", "export", "sicherung", "v42", "lake")
}

// An archive is the drawn folder of a site.
type archive struct {
	*site
	random *rand.Rand
	done   []string

	hasLoss bool // some transactions are in no log that continues the backup
}

// drawArchive replaces the folder of a site with one that has the same backups and logs under other names, and further copies.
func drawArchive(s *site, random *rand.Rand) *archive {
	s.dir = filepath.Join(s.t.TempDir(), drawWord(random), drawWord(random))
	a := &archive{site: s, random: random}

	job := oneOf(random, "WORD/all-DAY.sql", "DAY/WORD.sql", "WORD_DAY.sql")
	job = strings.ReplaceAll(job, "WORD", drawWord(random))
	s.add("first.sql", strings.ReplaceAll(job, "DAY", "2027-01-01")).add("second.sql", strings.ReplaceAll(job, "DAY", "2027-01-02"))
	a.done = append(a.done, job)

	folder := oneOf(random, "DAY", drawWord(random)+"/DAY")
	nameOf := func(day, series string, i int, suffix string) string {
		return fmt.Sprintf("%s/%s.%06d%s", strings.ReplaceAll(folder, "DAY", day), series, i+1, suffix)
	}

	// The mistake is in the third log, at which the second dump begins.
	const replayed = 2
	cut := oneOf(random, -1, -1, -1, -1, replayed)
	for i, l := range s.logs("logs") {
		suffixes := []string{"", ".gz"}
		random.Shuffle(2, func(x, y int) { suffixes[x], suffixes[y] = suffixes[y], suffixes[x] })
		if i != cut {
			a.put(nameOf("2027-01-02", "bin", i, suffixes[0]), l)
		}

		// A copy that lacks nothing but the rotate event would be no loss.
		if events := len(l.events()) - 6; events > 2 && (i == cut || random.IntN(2) == 0) {
			short := l.openCopy(2+random.IntN(events-1), oneOf(random, 0, 0, 7))
			a.put(nameOf(oneOf(random, "2027-01-01", "2027-01-02", "2027-01-03"), "bin", i, suffixes[1]), short)
		}
	}
	a.hasLoss = cut >= 0

	// The other server's logs have the same name and ID, so at another time they are those of another run.
	const month = 30 * 24 * time.Hour
	series := oneOf(random, "bin", "bin", "renamed-bin")
	switch random.IntN(4) {
	case 0, 1:
		for i, l := range s.logs("foreign-logs") {
			a.put(nameOf("2026-12-03", series, i, oneOf(random, "", ".gz")), l.shifted(-month))
		}
	case 2:
		a.hasLoss = true
		for i, l := range s.logs("foreign-logs") {
			a.put(nameOf("2027-02-01", series, i, ""), l.shifted(month))
		}
	}
	return a
}

func (a *archive) put(name string, l logFile) {
	a.write(name, l)
	a.done = append(a.done, fmt.Sprintf("%s (%d bytes)", name, len(l)))
}

var (
	lossCause     = regexp.MustCompile(`ends early|were (reset|renamed)|is truncated|not the start of a transaction`)
	namesakeCause = regexp.MustCompile(`different logs, so that position is ambiguous`)
)

// TestUntidyLogs draws copies of open logs, compressed copies, restarts of the numbering, and names. Every command gives the
// true rows, or fails and names the cause.
func TestUntidyLogs(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		want := map[string]answer{}
		for _, command := range slices.Concat(groups...) {
			want[command] = newSite().answer(command)
		}

		counts := map[string]int{}
		for round := range fixtures.ByTier(3, 2**untidyRounds) {
			a := drawArchive(newSite(), rand.New(rand.NewPCG(*untidySeed, uint64(round))))
			a.keep(round, a.done)

			for _, command := range slices.Concat(groups...) {
				status, output := a.run(command)
				text := strings.Join(strings.Fields(output), " ")
				hasCause := a.hasLoss && lossCause.MatchString(text) || namesakeCause.MatchString(text)
				if status != 0 && hasCause {
					counts["refused"]++
					continue
				}

				got := a.answerIn(status, output)
				assert.Contains(t, got.backup, "2027-01-02")
				got.backup = want[command].backup
				assert.True(t, got == want[command], "round %d, %q: %s gives status %d\n%s", round, a.done, command, status, output[max(0, len(output)-1500):])

				// The end of the logs is not the end of the server's writes.
				isOpenEnded := !strings.Contains(command, "--") || strings.HasSuffix(command, "--latest")
				assert.False(t, a.hasLoss && isOpenEnded, "round %d, %q: %s passes over a log", round, a.done, command)
				counts["true"]++
			}
		}
		t.Log(counts)
	})
}

func TestListAndUndoNameEveryGap(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		const untilLater = " --from 2027-01-02T00:00Z --to 2027-03-01T00:00Z"
		for cause, change := range map[string]func(*site){
			"bin.000003 ends early": func(s *site) {
				l := s.logs("logs")[2]
				s.write("binlogs/bin.000003", l.openCopy(len(l.events())-6, 0))
			},
			"bin.000002 is missing": func(s *site) { require.NoError(t, os.Remove(filepath.Join(s.dir, "binlogs/bin.000002"))) },
			"renamed after bin.000004": func(s *site) {
				s.write("binlogs/new-bin.000001", s.logs("foreign-logs")[0].shifted(time.Hour))
			},
			"reset after bin.000004": func(s *site) {
				s.write("binlogs/2027-01-03_bin.000001", s.logs("foreign-logs")[0].shifted(time.Hour))
			},
		} {
			s := newSite()
			change(s)
			for _, command := range []string{"transactions", "transactions" + untilLater, "undo" + untilLater} {
				status, output := s.run(command)
				assert.Equal(t, 1, status, "%s: %s", command, output)
				assert.Regexp(t, "GAP: .*"+cause, strings.Join(strings.Fields(output), " "), command)
			}

			status, output := s.run("transactions --to 2027-01-01T00:00Z")
			assert.Zero(t, status, "the gap is after the period: %s", output)
		}
	})
}

func TestARestoreNamesLaterLogsThatItCannotUse(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		s := newSite()
		s.write("moved/bin.000001", s.logs("foreign-logs")[0].shifted(time.Hour))
		status, output := s.run("analyze")
		assert.Equal(t, 1, status)
		assert.Contains(t, strings.Join(strings.Fields(output), ""), "/moved") // a long path is wrapped

		_, refusal := s.run("plan -o " + filepath.Join(t.TempDir(), "recover.sh"))
		accepted := regexp.MustCompile(`use (--until \S+)`).FindStringSubmatch(refusal)
		require.NotNil(t, accepted, refusal)
		status, output = s.run("analyze " + accepted[1])
		assert.Zero(t, status, output)

		// A server with the same ID that wrote at the same time is another one.
		status, output = newSite().add("foreign-logs", "other").run("analyze --choose " + nightly)
		assert.NotEqual(t, 1, status, output)
	})
}

// An applier of Galera rotates a log without a time.
func TestALogThatBeginsAtTheTimeZero(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		s := newSite()
		s.write("binlogs/bin.000003", s.logs("logs")[2].retimed(func(event int, seconds uint32) uint32 { return seconds * uint32(min(event/2, 1)) }))
		for _, command := range []string{"verify", "dump --table shop.* --until MISTAKE --node nightly/all-2027-01-01"} {
			assert.Equal(t, newSite().answer(command), s.answer(command), command)
		}
	})
}

func TestATimeChoosesNoServer(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		s := newSite()
		s.dir = t.TempDir()
		s.add("second.sql", "east/all.sql").add("logs", "east/logs").add("foreign-flushed.sql", "west/all.sql")
		for _, command := range []string{"dump --table shop.orders --until TIME", "analyze --until TIME"} {
			status, output := s.run(command)
			assert.Equal(t, 4, status, output)
			assert.Contains(t, output, "west/all")
		}
	})
}

func TestAnUndoStatesItsCost(t *testing.T) {
	forEachProduct(t, func(t *testing.T, newSite func() *site) {
		for rows, isLarge := range map[int]bool{0: false, 100_000: true} {
			s := newSite()
			file := filepath.Join(s.dir, nightly+".sql")
			dump, err := os.ReadFile(file)
			require.NoError(t, err)
			original, err := os.Stat(file)
			require.NoError(t, err)

			// The additional rows repeat the first one, which only a server would mind.
			insert := regexp.MustCompile("INSERT INTO `customers` VALUES\\s*(\\([^)]*\\),)").FindSubmatchIndex(dump)
			require.NotNil(t, insert)
			s.write(nightly+".sql", slices.Concat(dump[:insert[2]], bytes.Repeat(dump[insert[2]:insert[3]], rows), dump[insert[2]:]))
			require.NoError(t, os.Chtimes(file, original.ModTime(), original.ModTime())) // it shows the zone

			_, output := s.run("undo --from MISTAKE --to MISTAKE")
			assert.Regexp(t, `inserts [\d,]+ rows .* replicas`, strings.Join(strings.Fields(output), " "))
			assert.Equal(t, isLarge, strings.Contains(output, "--until "+s.mistake), output)
		}
	})
}
