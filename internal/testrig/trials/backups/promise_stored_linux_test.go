//go:build trials

package backups

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A listedBackup is an entry in the report of verify.
type listedBackup struct{ Name, Path, Kind, Server, Parent, Verdict string }

// file returns the path of the backup, or of the archive that has it.
func (b listedBackup) file() string {
	path := b.Path
	for _, err := os.Stat(path); err != nil; _, err = os.Stat(path) {
		path = path[:strings.LastIndexByte(path, '/')]
	}
	return path
}

// TestPromiseOfStoredBackups compares the printed restore of each stored backup, without logs, with a restore by the server's own programs.
func TestPromiseOfStoredBackups(t *testing.T) {
	p := newPromiseTrial(t, "UTC")
	seen := map[string]bool{}

	for _, c := range fixtures.Stored(t, "solved", "unsolved") {
		if !strings.Contains(c.Name, "backup") {
			continue
		}
		t.Run(strings.ReplaceAll(c.Name, "/", "-"), func(t *testing.T) {
			all := p.listBackups(t, c.Unpack(t))
			for _, b := range all {
				chain := chainOf(b, all)
				if reason := p.whyLeftOut(t, b, all, chain, seen); reason != "" {
					p.counts["left out: "+reason]++
					continue
				}
				p.judgeStored(t, b, chain)
			}
		})
	}
}

func (p *promiseTrial) listBackups(t *testing.T, dir string) []listedBackup {
	out, _ := exec.CommandContext(t.Context(), p.programs["result"], "verify", "-o", "json", dir).Output() // the status is that of the verdicts
	var report struct {
		Backups struct{ Entries []listedBackup }
	}
	if len(out) > 0 {
		require.NoError(t, json.Unmarshal(out, &report))
	}
	return report.Backups.Entries
}

// chainOf returns the files of a backup after those of its bases.
func chainOf(b listedBackup, all []listedBackup) []string {
	if i := slices.IndexFunc(all, func(other listedBackup) bool { return b.Parent != "" && other.Name == b.Parent }); i >= 0 {
		return append(chainOf(all[i], all), b.file())
	}
	return []string{b.file()}
}

func (p *promiseTrial) whyLeftOut(t *testing.T, b listedBackup, all []listedBackup, chain []string, seen map[string]bool) string {
	release := regexp.MustCompile(`^\d+\.\d+\.`).FindString(p.must(t, "$client -NBe 'SELECT @@version'"))
	isReadable := strings.HasPrefix(b.Server, release) || b.Server == ""
	if b.Kind == "copy" { // the report has no release for these
		version, _ := shell(t, `cat "$1"/*_upgrade_info 2>/dev/null || tar -xOf "$1" --wildcards '*_upgrade_info'`, b.file())
		isReadable = strings.HasPrefix(version, release)
	}
	if p.isMySQL() {
		isReadable = b.Kind == "dump" && b.Server != "" && !strings.Contains(b.Server, "MariaDB")
	}

	switch {
	case b.Kind == "missing" || b.Verdict == "unchecked":
		return "missing or not checked"
	case !isReadable:
		return "of another server"
	case slices.ContainsFunc(all, func(other listedBackup) bool { return other.Parent == b.Name && other.Verdict == "good" }):
		return "restored as the base of a good increment"
	}

	// Many dumps differ only in their dates.
	digest, _ := shell(t, `find "$@" -type f | sort | xargs -d '\n' gzip -dcf | grep -av '^-- Dump completed on' | sha256sum`, chain...)
	if key := b.Verdict + digest; !seen[key] {
		seen[key] = true
		return ""
	}
	return "a duplicate, or in an archive that was restored"
}

var firstTable = regexp.MustCompile(`(?m)^([^ .]+)\.`)

func (p *promiseTrial) judgeStored(t *testing.T, b listedBackup, chain []string) {
	want, plainErr := p.restorePlainly(t, b, chain)
	if table := firstTable.FindStringSubmatch(want); table != nil {
		p.database = table[1]
	}
	err := p.restore(t, chain, func(db *sql.DB) error { return errors.Join(plainErr, compareContent(db, want)) })

	outcome := fmt.Sprintf("%s %s, %s", b.Verdict, prose.Either(b.Kind == "dump", "dump", "physical backup"), describeRestore(err))
	outcome += prose.Either(plainErr == nil, "; the server's programs succeed", "; the server's programs fail")
	p.counts[outcome]++
	t.Logf("%s: %s", b.Name, outcome)
	if (b.Verdict == "good") != (err == nil) {
		t.Errorf("%s is %s\nthe printed restore: %v\nthe server's programs: %v", b.Name, b.Verdict, err, plainErr)
	}
}

// unpackAny writes the backup $1 into the directory $2, without the directories around its files.
const unpackAny = `to=$2; if [ -d "$1" ]; then cp -aT "$1" "$to"; else case $1 in
*.xb* | *.stream) gzip -dcf "$1" | mbstream -x -C "$to" ;;
*.tar | *.tar.* | *.tgz) tar -xf "$1" -C "$to" ;;
*.zip) unzip -q "$1" -d "$to" ;;
*.bz2) bzip2 -dc "$1" > "$to/dump.sql" ;;
*) zstd -qdcf "$1" > "$to/dump.sql" ;;
esac; fi &&
inner=$(find "$to" -name ibdata1 -printf %h -quit) && { [ "${inner:-$to}" = "$to" ] || { mv "$inner" "$to.inner" && rm -r "$to" && mv "$to.inner" "$to"; }; }`

// loadEach gives each dump below $dir to the client. One that selects no database gets that of its header, or of its name.
// A dump of a replica must not contact its source, a server without Galera refuses a position, and cPanel's mysql.sql has only grants.
const loadEach = `[ ! -e "$dir/metadata" ] || { myloader --directory "$dir"; exit; }
find "$dir" -name '*.sql' ! -name mysql.sql -o -name '*.sql.gz' -o -name '*.sql.zst' | sort | while read -r file; do
	zstd -qdcf "$file" | sed -E '/^(START (ALL )?(SLAVE|REPLICA)|SET GLOBAL wsrep_start_position)/d' > "$dir/text" || exit
	database=$(sed -n 's/^-- Host: .* Database: //p' "$dir/text") database=${database:-$(basename "$file" .sql)}
	if grep -aq '^USE ' "$dir/text"; then database=''; else mariadb -e "CREATE DATABASE IF NOT EXISTS ` + "\\`$database\\`" + `"; fi
	mariadb --binary-mode --comments ${database:+"$database"} < "$dir/text" || exit
done`

// restorePlainly returns the content of a backup according to the server's own programs.
func (p *promiseTrial) restorePlainly(t *testing.T, b listedBackup, chain []string) (content string, err error) {
	read := func(db *sql.DB) (err error) {
		content, err = contentOf(db)
		return err
	}
	if b.Kind != "dump" {
		err = restoreAndAsk(t, chain, form{unpack: "{ " + unpackAny + "\n}", isCold: b.Kind == "copy"}, read)
		return content, err
	}

	dir := t.TempDir()
	if out, err := shell(t, unpackAny, chain[0], dir); err != nil {
		return "", fmt.Errorf("unpacking failed: %s", tail(out))
	}
	if _, err := shell(t, `grep -raqE "^USE .mysql.|Database: mysql$|GTID_PURGED" "$1"`, dir); err == nil {
		defer p.renew(t)
	} else {
		defer p.dropDatabases(t)
	}

	if out, isOK := p.typed(t, p.zone, "dir="+quotedWords([]string{dir})+"\n"+loadEach); !isOK {
		return "", fmt.Errorf("the load fails: %s", tail(out))
	}
	err = read(p.db)
	return content, err
}
