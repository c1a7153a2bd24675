package backups

import (
	"bufio"
	"context"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"hash"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/plain"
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

// CompareChecksum compares the file of a backup with a checksum file beside it. list is the name of that, "" if there is none.
func (f *Folder) CompareChecksum(ctx context.Context, b *Backup) (list string, matches bool, err error) {
	e := b.file()
	if e.IsDir || e.Path == inventory.PipedName {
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
		f.checksums[where] = readChecksums(dir)
	}
	stated, ok := f.checksums[where][name]
	if !ok {
		return "", false, nil
	}
	content, err := dir.Open(name)
	if err != nil {
		return "", false, err
	}
	defer content.Close()
	sum := hashByDigits[len(stated.digest)]()
	_, err = io.Copy(sum, cancellable{ctx, content})
	return stated.file, strings.EqualFold(hex.EncodeToString(sum.Sum(nil)), stated.digest), err
}

// readChecksums returns the checksums in a directory by file name. Of several for one name, the last counts: jobs append to their lists.
func readChecksums(dir fs.FS) map[string]checksum {
	const maxListSize = 16 << 20
	sums := map[string]checksum{}
	for _, e := range analyze.List(dir, ".") {
		if !e.Type().IsRegular() || !checksumFile.MatchString(e.Name()) {
			continue
		}
		list, err := dir.Open(e.Name())
		if err != nil {
			continue // it stays among the ignored files
		}
		for lines := bufio.NewScanner(plain.Decoded(io.LimitReader(list, maxListSize))); lines.Scan(); {
			name, digest := parseChecksum(strings.TrimSpace(lines.Text()))
			if name == "" || name == "-" || name == "stdin" {
				name = checksumFile.ReplaceAllString(e.Name(), "")
			}
			if hashByDigits[len(digest)] != nil && !isInSubdirectory(dir, name) {
				sums[path.Base(name)] = checksum{e.Name(), digest}
			}
		}
		list.Close()
	}
	return sums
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
