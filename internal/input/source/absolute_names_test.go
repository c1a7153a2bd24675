package source

import (
	"archive/tar"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	chunk "github.com/lastwrite/lastwrite/fixtures/backupstream"
)

func TestAbsoluteNamesOpenLikeRelativeOnes(t *testing.T) {
	want := map[string]string{"var/a": "data", "var/b": "data"}
	for _, root := range []string{"", "/", "//", "/./", "C:/"} {
		plain := tarOf(t,
			thing{tar.Header{Typeflag: tar.TypeDir, Name: root + "./", Mode: 0o755}, ""},
			regular(root+"var/a", "data"),
			thing{tar.Header{Typeflag: tar.TypeLink, Name: root + "var/b", Linkname: root + "var/a"}, ""},
		)
		stream := slices.Concat(
			chunk.File(root+"var/a", []byte("data")),
			chunk.File(root+"var/old", []byte("data")), chunk.Rename(root+"var/old", root+"var/b"),
			chunk.File(root+"var/dropped", nil), chunk.Remove(root+"var/dropped"),
		)
		onWindows := strings.ReplaceAll(root+"var/", "/", `\`)

		for file, data := range map[string][]byte{
			"x.tar":       plain,
			"x.tar.gz":    gzipOf(t, plain),
			"x.xb":        stream,
			"x.zip":       zipOf(t, regular(root+"var/a", "data"), regular(root+"var/b", "data")),
			"windows.zip": zipOf(t, regular(onWindows+"a", "data"), regular(onWindows+"b", "data")),
		} {
			tree := open(t, archiveFile(t, file, data), Options{})
			assert.Equal(t, want, content(t, tree), "%s below %q", file, root)
			assert.Empty(t, tree.Strangers(), "%s below %q", file, root)
		}
	}
}
