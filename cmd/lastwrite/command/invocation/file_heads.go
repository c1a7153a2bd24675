package invocation

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/report/script"
)

// knownFiles is by how many files a host knows a data directory.
const knownFiles = 40

// HeadsOfInput is headsOf after the analysis. A file that only this fails to read was not needed.
func HeadsOfInput(in *pathlist.Input, dir string) ([]script.File, error) {
	needed := in.Unread()
	files, err := headsOf(in.FS(), dir)
	for _, name := range in.Unread() {
		if !slices.Contains(needed, name) {
			in.DoWithout(name)
		}
	}
	return files, err
}

// headsOf reads the beginnings of the files that were written last in a directory.
func headsOf(tree fs.FS, dir string) ([]script.File, error) {
	list, err := fs.ReadDir(tree, dir)
	if errors.Is(err, fs.ErrNotExist) { // it was deleted
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var infos []fs.FileInfo
	for _, e := range list {
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() && Tells(e.Name()) {
			infos = append(infos, info)
		}
	}
	slices.SortStableFunc(infos, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	infos = infos[:min(len(infos), knownFiles)]
	slices.SortFunc(infos, func(a, b fs.FileInfo) int { return strings.Compare(a.Name(), b.Name()) })
	var out []script.File
	for _, info := range infos {
		// A file that the answer needs has withdrawn the plan by now. Without any other, the rest still identifies the directory.
		sum, failure := digestOfHead(tree, path.Join(dir, info.Name()))
		if err = failure; err == nil {
			out = append(out, script.File{Name: info.Name(), SHA256: sum})
		}
	}
	if len(out) == 0 {
		return nil, err
	}
	return out, nil
}

func digestOfHead(tree fs.FS, name string) (string, error) {
	f, err := tree.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()

	sum := sha256.New()
	_, err = io.Copy(sum, io.LimitReader(f, script.HeadBytes))
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}

// Tells reports whether a file belongs to the data: logs grow without a server
// that writes, and secrets are nobody's business.
func Tells(name string) bool {
	base := path.Base(name)
	_, left := recovery.LeftOut(base)
	left = left || recovery.IsLeftover(base)
	log := slices.Contains([]string{".err", ".log"}, path.Ext(base)) && !innodb.IsArchivedLog(base)
	return !left && !log && strings.TrimSpace(base) == base && !strings.ContainsFunc(base, unicode.IsControl)
}
