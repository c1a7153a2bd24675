package pathlist

import (
	"path"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/memo"
)

// The suffixes of file names.
const (
	compressionSuffix = `(\.(gz|zst|xz|bz2|lz4|lzma|lz|lzo|lrz|bz3|zpaq|sz|s2|br|z))?`
	streamSuffix      = `\.(xb|xbs|[mx]bstream)` + compressionSuffix
	tarballSuffix     = `\.(tar` + compressionSuffix + `|tgz|tzst|txz|tbz2?|zip|7z|rar)`
	cipherSuffix      = `\.(gpg|pgp|age|enc|xbcrypt)`
	firstPartSuffix   = `[._-]?(part)?[._-]?(a{2,}|0*[01])`
)

var (
	archiveName   = regexp.MustCompile(`(?i).(` + streamSuffix + `|` + tarballSuffix + `)(` + cipherSuffix + `|` + firstPartSuffix + `)?$`)
	streamName    = regexp.MustCompile(`(?i)` + streamSuffix + `$`)
	dumpName      = regexp.MustCompile(`(?i)\.sql` + compressionSuffix + `$`)
	cipherName    = regexp.MustCompile(`(?i)` + cipherSuffix + `$`)
	date          = regexp.MustCompile(`20\d\d[-_.]?[01]\d[-_.]?[0-3]\d`)
	packingSuffix = regexp.MustCompile(`(?i)(?:` + streamSuffix + `|` + tarballSuffix + `|\.(qp|xbc|sql))(\.[^/]*)?$`)

	// serverArchive matches the archives that LXD and microcluster write during a recovery (see parse/cowsql/hostlayout).
	// On a host whose database was deleted, such an old copy must not be taken for the node.
	serverArchive = regexp.MustCompile(`^((lxd_)?recovery_db|db_backup\..*)\.tar\.gz$`)
)

// MaxEmptySize is the size of the largest file that a compression program makes of no input.
const MaxEmptySize = 64

// Sizes from which a file with the name of a dump is read although no known program wrote it.
const (
	minDatedDump = 1 << 10  // if it is dated or compressed
	minDump      = 16 << 10 // smaller ones are usually scripts
)

// IsBackupName reports whether a file can only be meant as a backup: a stream, or a dump that is encrypted, dated, or too small to hold a statement.
func IsBackupName(name string, size int64) bool {
	if !mayBePacked(name) {
		return false
	}
	decrypted := Decrypted(name)
	isNoScript := size <= MaxEmptySize || decrypted != name || isDated(name)
	return streamName.MatchString(decrypted) || IsDumpName(name) && isNoScript
}

// mayBeDump reports whether a file of unknown content is named like a dump, and is unlikely to be a script.
func mayBeDump(name string, size int64) bool {
	if size < minDatedDump || !IsDumpName(name) || Decrypted(name) != name {
		return false
	}
	return size >= minDump || isDated(name) || !strings.EqualFold(path.Ext(name), ".sql")
}

func isDated(name string) bool { return date.MatchString(path.Base(name)) }

// mayBePacked is a fast test for the suffixes of archives and dumps. It spares most files the regular expressions.
func mayBePacked(name string) bool {
	for _, suffix := range strings.Split(strings.ToLower(path.Base(name)), ".")[1:] {
		for _, start := range [...]string{"sql", "xb", "mbs", "tar", "tgz", "tz", "txz", "tbz", "zip", "7z", "rar"} {
			if strings.HasPrefix(suffix, start) {
				return true
			}
		}
	}
	return false
}

// IsDumpName reports whether a file is named like an SQL dump.
func IsDumpName(name string) bool { return mayBePacked(name) && dumpName.MatchString(Decrypted(name)) }

// IsArchiveName reports whether a file is named like an archive or a stream, or its first part.
func IsArchiveName(name string) bool { return mayBePacked(name) && archiveName.MatchString(name) }

// Decrypted returns a name without the suffix of an encryption program.
func Decrypted(name string) string {
	suffix := path.Ext(name)
	if cipherName.MatchString(suffix) {
		return strings.TrimSuffix(name, suffix)
	}
	return name
}

// Stem returns a path without the suffixes of archives and dumps.
func Stem(name string) string {
	return strings.Join(lists.Map(strings.Split(name, "/"), stemOfElement), "/")
}

// stemOfElement is remembered, because the rules for backups read each name many times.
var stemOfElement = memo.Func(func(element string) string { return packingSuffix.ReplaceAllString(element, "") })

// IsPeer reports whether the path of an archive differs from that of a node in numbers
// only, as n3.7z does from n1/data and db3/mysql.zip from db1/mysql.tar.gz.
func IsPeer(archive, node string) bool {
	archive = Stem(archive)
	node = Stem(node)
	isSameNode := strings.HasPrefix(node+"/", archive+"/")
	return !isSameNode && strings.HasPrefix(maskNumbers(node)+"/", maskNumbers(archive)+"/")
}

var number = regexp.MustCompile(`[0-9]+`)

// maskNumbers replaces the numbers that may count nodes. Longer ones, such as dates, stay.
func maskNumbers(s string) string {
	const maxDigits = 3
	return number.ReplaceAllStringFunc(s, func(n string) string {
		if len(n) > maxDigits {
			return n
		}
		return "#"
	})
}

// IsWithin reports whether a path is a directory, or below it.
func IsWithin(name, dir string) bool {
	isBelow := len(name) > len(dir) && name[len(dir)] == '/' && name[:len(dir)] == dir
	return dir == "." || name == dir || isBelow
}
