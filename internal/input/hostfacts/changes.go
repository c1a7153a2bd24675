package hostfacts

import (
	"context"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// serverPackage matches the packages of the servers, their helpers and their libraries.
var serverPackage = regexp.MustCompile(`(?i)mariadb|mysql|galera|percona|manticore|incus|lx[cd]|cowsql|dqlite|raft|sqlite|` +
	`^(?:rsync|socat|stunnel|libssl|openssl-libs|libuv|liburing)`)

// optionFiles are where packages put those of the servers that speak SQL.
var optionFiles = map[protocol][]string{
	galeraSQL:    serverstart.OptionFilePatterns,
	wesqlSQL:     serverstart.OptionFilePatterns,
	manticoreSQL: {"etc/manticoresearch/*.conf"},
}

// readChanges records the latest changes of option files, drop-ins and packages. Call it after readUnit.
func (r *reader) readChanges(ctx context.Context) {
	const kept = 24
	var files []string
	for _, pattern := range optionFiles[r.protocol] {
		names, _ := fs.Glob(r.Root, pattern) // the patterns are well formed
		files = append(files, names...)
	}
	if m := r.facts.Manager; m != nil {
		for name := range strings.FieldsSeq(m.Settings["DropInPaths"]) {
			files = append(files, strings.TrimPrefix(name, "/"))
		}
	}
	changes := append(r.readRPMChanges(ctx), r.readDpkgChanges()...)
	for _, name := range files {
		if info, err := fs.Lstat(r.Root, name); err == nil {
			at, _ := WallClock(info.ModTime())
			changes = append(changes, nodestate.Change{Time: at, Name: "/" + name})
		}
	}
	slices.SortStableFunc(changes, func(a, b nodestate.Change) int { return a.Time.Compare(b.Time) })
	r.facts.Changes = changes[max(0, len(changes)-kept):]
}

// readDpkgChanges returns the changes in the logs of dpkg. Their times are in the zone that the host had then, which
// for an image is that of its builder. So the list of a package's files, which dpkg writes as it unpacks them, corrects them.
func (r *reader) readDpkgChanges() (changes []nodestate.Change) {
	const maxZoneDifference = 26 * time.Hour
	for _, name := range []string{"var/log/dpkg.log.1", "var/log/dpkg.log"} {
		changes = append(changes, packageChanges(packageLogTail(r.Root, name))...)
	}
	unpacked := r.readUnpackTimes()
	hasLaterChange := map[string]bool{}
	for i, c := range slices.Backward(changes) {
		at, isKnown := unpacked[c.Name]
		isNear := isKnown && at.Sub(c.Time).Abs() <= maxZoneDifference
		if isNear && (!hasLaterChange[c.Name] || at.Before(c.Time)) {
			changes[i].Time = at
		}
		hasLaterChange[c.Name] = true
	}
	return changes
}

// readUnpackTimes returns when dpkg last wrote PACKAGE.list or PACKAGE:ARCHITECTURE.list of the server's packages.
func (r *reader) readUnpackTimes() map[string]time.Time {
	times := map[string]time.Time{}
	files, _ := fs.ReadDir(r.Root, "var/lib/dpkg/info") // other systems have none
	for _, file := range files {
		name, isList := strings.CutSuffix(file.Name(), ".list")
		name, _, _ = strings.Cut(name, ":")
		if !isList || !serverPackage.MatchString(name) {
			continue
		}
		if info, err := file.Info(); err == nil {
			times[name], _ = WallClock(info.ModTime())
		}
	}
	return times
}

// maxPackageLog is how much of the end of a dpkg.log is read: about 100,000 lines.
const maxPackageLog = 8 << 20

// packageLogTail returns the end of a log, "" on a system that has none.
func packageLogTail(root fs.FS, name string) string {
	info, err := fs.Stat(root, name)
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	f, err := root.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	at, ok := f.(io.ReaderAt)
	if !ok {
		return ""
	}
	tail, _ := io.ReadAll(io.NewSectionReader(at, max(0, info.Size()-maxPackageLog), maxPackageLog)) // the lines before an error count
	return string(tail)
}

// packageChanges reads the lines "DATE TIME ACTION PACKAGE INSTALLED-VERSION AVAILABLE-VERSION" of --log in dpkg(1).
func packageChanges(log string) (changes []nodestate.Change) {
	for line := range strings.Lines(log) {
		fields := strings.Fields(line)
		if len(fields) != 6 || !slices.Contains([]string{"install", "upgrade", "remove"}, fields[2]) {
			continue
		}
		name, _, _ := strings.Cut(fields[3], ":")
		at, err := time.Parse(time.DateTime, fields[0]+" "+fields[1])
		if err != nil || !serverPackage.MatchString(name) {
			continue
		}
		change := nodestate.Change{Time: at, Name: name, To: fields[5]}
		if fields[2] == "remove" {
			change.To = "removed"
		}
		changes = append(changes, change)
	}
	return changes
}

// readRPMChanges returns when the server's packages were installed. The database of RPM forgets those that were removed.
func (r *reader) readRPMChanges(ctx context.Context) []nodestate.Change {
	databases, _ := fs.Glob(r.Root, "var/lib/rpm/*") // the pattern is well formed
	if len(databases) == 0 {
		return nil
	}
	out, err := r.Run(ctx, "rpm", "--query", "--all", "--nodigest", "--nosignature", "--queryformat", `%{INSTALLTIME} %{NAME} %{VERSION}-%{RELEASE}\n`)
	r.failed("installed packages", err)
	return rpmChanges(string(out))
}

// rpmChanges reads the lines "SECONDS NAME VERSION".
func rpmChanges(list string) (changes []nodestate.Change) {
	for line := range strings.Lines(list) {
		fields := strings.Fields(line)
		if len(fields) != 3 || !serverPackage.MatchString(fields[1]) {
			continue
		}
		if seconds, err := strconv.ParseUint(fields[0], 10, 32); err == nil {
			at, _ := WallClock(time.Unix(int64(seconds), 0))
			changes = append(changes, nodestate.Change{Time: at, Name: fields[1], To: fields[2]})
		}
	}
	return changes
}
