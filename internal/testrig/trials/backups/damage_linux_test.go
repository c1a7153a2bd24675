//go:build trials

package backups

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A form is a way to keep a backup. Its commands turn $1 into $2.
type form struct {
	suffix       string
	pack, unpack string
	compress     string // for the stream that the tool wrote; "" if it is no stream

	isCold bool // a copy of a data directory, which needs no preparation
}

const packStream = `(cd "$1" && find . -type f | cut -c3- | xargs -r mbstream -c)`

func forms() []form {
	all := []form{
		{suffix: "", pack: `cp -a "$1" "$2"`, unpack: `cp -aT "$1" "$2"`},
		{suffix: ".tar", pack: `tar -cf "$2" -C "$1" .`, unpack: `tar -xf "$1" -C "$2"`},
		{suffix: ".tar.gz", pack: `tar -cf - -C "$1" . | gzip -1 > "$2"`, unpack: `tar -xzf "$1" -C "$2"`},
		{suffix: ".xb", pack: packStream + ` > "$2"`, unpack: `mbstream -x -C "$2" < "$1"`, compress: "cat"},
		{suffix: ".xb.gz", pack: packStream + ` | gzip -1 > "$2"`, unpack: `gzip -dc "$1" | mbstream -x -C "$2"`, compress: "gzip -1"},
	}
	if _, err := exec.LookPath("zstd"); err == nil {
		all = append(all, form{suffix: ".xb.zst", pack: packStream + ` | zstd -q > "$2"`, unpack: `zstd -qdc "$1" | mbstream -x -C "$2"`, compress: "zstd -q"})
	}
	return all
}

// keep stores a run in a form, and returns its path.
func (f form) keep(t *testing.T, r *run, to string) string {
	t.Helper()
	to += f.suffix
	if r.stream != "" && f.compress != "" {
		mustShell(t, f.compress+` < "$1" > "$2"`, r.stream, to)
	} else {
		mustShell(t, f.pack, r.dir, to)
	}
	return to
}

// A damage is one change to one file.
type damage struct {
	kind   string
	file   string
	offset int64
}

func (d damage) String() string { return fmt.Sprintf("%s %s at %d", d.kind, d.file, d.offset) }

// pickFile chooses a class of files first, because most files are definitions of the server's own views.
func pickFile(t *testing.T, r *rand.Rand, dir string) string {
	t.Helper()
	classes := map[string][]string{}
	var names []string
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		class := name
		if database, _, ok := strings.Cut(name, "/"); ok {
			class = database + filepath.Ext(name)
		}
		if classes[class] == nil {
			names = append(names, class)
		}
		classes[class] = append(classes[class], name)
		if class == "shop.ibd" || class == "shop.delta" { // most bytes of a real backup
			names = append(names, class)
		}
		return nil
	}))
	files := classes[names[r.IntN(len(names))]]
	return files[r.IntN(len(files))]
}

// damageFile changes a file at a random offset. older is the same file in an earlier backup, "" if there is none.
func damageFile(t *testing.T, r *rand.Rand, file, older string, kinds ...string) damage {
	t.Helper()
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	earlier, err := os.ReadFile(older)
	if err == nil && !slices.Equal(earlier, content) {
		kinds = append(kinds, "replace")
	}
	d := damage{kind: kinds[r.IntN(len(kinds))]}
	if len(content) == 0 {
		d.kind = "delete"
	} else {
		d.offset = r.Int64N(int64(len(content)))
	}
	switch d.kind {
	case "delete":
		require.NoError(t, os.Remove(file))
		return d
	case "empty":
		content = nil
	case "truncate":
		content = content[:d.offset]
	case "flip":
		content[d.offset] ^= 1 << r.IntN(8)
	case "zero":
		size := []int64{512, 4096, 16384, 65536}[r.IntN(4)]
		d.offset -= d.offset % size
		clear(content[d.offset:min(d.offset+size, int64(len(content)))])
	case "replace":
		content = earlier
	}
	require.NoError(t, os.WriteFile(file, content, 0o600))
	return d
}

// invisible are the kinds of damage that no byte of a backup reveals. docs/verify.md lists them for users.
var invisible = []struct {
	reason string
	match  *regexp.Regexp
}{
	{"a changed bit in a file without checksums", regexp.MustCompile(`^flip \S+(\.frm|\.par|\.opt|\.CSM|aria_log\.\d+) `)},
	{"a deleted view", regexp.MustCompile(`^delete shop/large\.frm `)},
	{"an older copy of a file that --prepare accepts", regexp.MustCompile(`^replace (\S+\.(ibd|frm|MAD|MAI)|ibdata1|undo\d+) `)},
}

// whyInvisible returns "" unless the damage is of a listed kind. failure is that of the restore.
func (d damage) whyInvisible(failure error) string {
	if d.kind == "replace" && errors.Is(failure, errPrepare) { // the tool saw it in the bytes
		return ""
	}
	for _, kind := range invisible {
		if kind.match.MatchString(d.String()) {
			return kind.reason
		}
	}
	return ""
}
