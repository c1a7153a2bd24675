package backups

import (
	"context"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"errors"
	"hash"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/interrupt"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

var (
	checksumFile = regexp.MustCompile(`(?i)(^|[./])((md5|sha1|sha256|sha512)(sums?)?|checksums?)(\.txt)?$`)
	// The lines of sha256sum, and those of its --tag, of BSD and of openssl.
	plainChecksum  = regexp.MustCompile(`^([[:xdigit:]]+)(?:\s+\*?(.*))?$`)
	taggedChecksum = regexp.MustCompile(`^(?:MD5|SHA1|SHA(?:2-)?(?:256|512)) ?\((.*)\) ?= ([[:xdigit:]]+)$`)

	hashByDigits = map[int]func() hash.Hash{32: md5.New, 40: sha1.New, 64: sha256.New, 128: sha512.New}
)

// A checksum is what a checksum file states about a file beside it.
type checksum struct{ file, digest string }

// checksumLists are the checksum files of one directory.
type checksumLists struct {
	sums   map[string]checksum // by file name
	faults []listFault
}

// A listFault keeps a checksum file from proving what it should.
type listFault struct {
	list    string
	subject string // the file that the list is named after, "" for a list of the directory
	text    string
}

// ChecksumFaults names the checksum files beside checked backups that are empty or unreadable, or list a missing backup.
func (f *Folder) ChecksumFaults() (texts []string) {
	isReported := map[string]bool{}
	for _, b := range f.NewestFirst() {
		where, name := filepath.Split(b.file().Path)
		if f.checksums[where] == nil || b.Verdict == nil || f.IsSuperseded(b) {
			continue
		}
		for _, fault := range f.checksums[where].faults {
			list := relativeTo(f.List.Paths[b.Argument].Path, filepath.ToSlash(where)+fault.list)
			if text := "the checksum file " + list + " " + fault.text; !isReported[text] && (fault.subject == "" || fault.subject == name) {
				isReported[text] = true
				texts = append(texts, text)
			}
		}
	}
	return texts
}

// CompareChecksum compares the file of a backup with a checksum file beside it. list is the name of that, "" if there is none.
func (f *Folder) CompareChecksum(ctx context.Context, b *Backup) (list string, matches bool, err error) {
	e := b.file()
	if e.IsDir || e.Path == pathlist.PipedName {
		return "", false, nil
	}
	dir := os.DirFS(filepath.Dir(e.Path))
	if e.In != nil && e.In.Kind() != source.File {
		if dir, err = e.In.Files(ctx); err == nil {
			dir, err = fs.Sub(dir, path.Dir(e.Member))
		}
		if err != nil {
			return "", false, err
		}
	}
	where, name := filepath.Split(e.Path)
	if f.checksums[where] == nil {
		f.checksums[where] = readChecksums(dir, !e.IsArgument())
	}
	stated, ok := f.checksums[where].sums[name]
	if !ok {
		return "", false, nil
	}
	content, err := dir.Open(name)
	if err != nil {
		return "", false, err
	}
	defer content.Close()
	sum := hashByDigits[len(stated.digest)]()
	_, err = io.Copy(sum, interrupt.Reader(ctx, content))
	return stated.file, strings.EqualFold(hex.EncodeToString(sum.Sum(nil)), stated.digest), err
}

// readChecksums reads the checksum files in a directory. Of several lines for one name, the last counts: jobs append to their lists.
// Other files are missed only if the directory itself is checked.
func readChecksums(dir fs.FS, isChecked bool) *checksumLists {
	result := &checksumLists{sums: map[string]checksum{}}
	listing := analyze.List(dir, ".")
	if !slices.ContainsFunc(listing, func(e fs.DirEntry) bool { return checksumFile.MatchString(e.Name()) }) {
		return result
	}

	present := map[string]bool{}
	newest := map[string]time.Time{} // by name without its date
	for _, e := range lists.Where(listing, func(e fs.DirEntry) bool { return !checksumFile.MatchString(e.Name()) }) {
		present[pathlist.Stem(e.Name())] = true
		if when := stampOf(e.Name()).time; when.After(newest[withoutRun(e.Name())]) {
			newest[withoutRun(e.Name())] = when
		}
	}
	isMissed := func(name string) bool {
		isBackup := pathlist.IsDumpName(name) || pathlist.IsArchiveName(name)
		isExpired := stampOf(name).time.Before(newest[withoutRun(name)])
		return isChecked && isBackup && !present[pathlist.Stem(name)] && !isExpired
	}
	for _, e := range listing {
		if !e.Type().IsRegular() || !checksumFile.MatchString(e.Name()) {
			continue
		}
		names, err := result.read(dir, e.Name())
		fault := listFault{list: e.Name()}
		if subject := checksumFile.ReplaceAllString(e.Name(), ""); pathlist.Stem(subject) != subject {
			fault.subject = subject
		}
		switch missing := lists.Where(names, isMissed); {
		case err != nil:
			fault.text = "cannot be read (" + err.Error() + ")"
		case len(missing) > 0:
			fault = listFault{list: e.Name(), text: "lists " + prose.JoinFirst(missing, maxListed) + ", which " + prose.Verb(len(missing), "is", "are") + " missing"}
		default:
			continue
		}
		result.faults = append(result.faults, fault)
	}
	return result
}

// read adds the lines of one checksum file, and returns the names of the files in its own directory that it lists.
func (c *checksumLists) read(dir fs.FS, list string) (names []string, err error) {
	const maxListSize = 16 << 20
	f, err := dir.Open(list)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(plain.Decoded(io.LimitReader(f, maxListSize)))
	if err != nil {
		return nil, err
	}
	err = errors.New(prose.Either(len(text) == 0, "it is empty", "it has no line with an MD5 or SHA checksum"))
	for line := range strings.FieldsFuncSeq(string(text), func(r rune) bool { return r == '\n' || r == '\r' }) {
		name, digest := parseChecksum(strings.TrimSpace(line))
		if hashByDigits[len(digest)] == nil {
			continue
		}
		err = nil
		if name == "" || name == "-" || name == "stdin" {
			name = checksumFile.ReplaceAllString(list, "")
		}
		if !isInSubdirectory(dir, name) {
			c.sums[path.Base(name)] = checksum{list, digest}
			names = append(names, path.Base(name))
		}
	}
	return names, err
}

// isInSubdirectory reports whether a line is about a namesake further down. Any other path is where the job saw the file.
func isInSubdirectory(dir fs.FS, name string) bool {
	if path.Dir(name) == "." {
		return false
	}
	_, err := fs.Stat(dir, path.Dir(name))
	return err == nil
}

func parseChecksum(line string) (name, digest string) {
	if m := taggedChecksum.FindStringSubmatch(line); m != nil {
		return m[1], m[2]
	}
	if m := plainChecksum.FindStringSubmatch(line); m != nil {
		return m[2], m[1]
	}
	return "", ""
}
