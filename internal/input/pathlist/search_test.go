package pathlist

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	dumpHead  = "-- MariaDB dump 10.19\n-- Host: localhost    Database: shop\n"
	tableFile = dumpHead + "CREATE TABLE `orders` (id int);\n"
)

// listOf lists a directory with these files, and returns its entries by their paths in it.
func listOf(t *testing.T, files map[string]string) map[string]*Entry {
	t.Helper()
	tree := fstest.MapFS{}
	for name, content := range files {
		tree[name] = &fstest.MapFile{Data: []byte(content)}
	}
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, tree))
	list, err := Open(t.Context(), []Path{{Path: dir}}, Options{})
	require.NoError(t, err)
	t.Cleanup(list.Close)
	entries := map[string]*Entry{}
	for _, e := range list.Entries[1:] {
		entries[e.Member] = e
	}
	return entries
}

func kindsOf(entries map[string]*Entry) map[string]Kind {
	kinds := map[string]Kind{}
	for name, e := range entries {
		kinds[name] = e.Kind
	}
	return kinds
}

func TestContentDecidesTheKind(t *testing.T) {
	script := strings.Repeat("GRANT SELECT ON a TO b;\n", 100)
	entries := listOf(t, map[string]string{
		"no-suffix": dumpHead, "adminer.txt": "-- Adminer 4.8.1 MySQL dump\n", "log": "\xfebin", "today.tar.gz": "", "README": "text",
		"grants.sql": script, "unknown-2026-03-14.sql": script, "unknown.sql": strings.Repeat(script, 10),
		"tab/orders.sql": tableFile, "tab/orders.txt": "1\n", "logged/shop.sql": tableFile, "logged/shop.txt": "done\n",
	})
	assert.Equal(t, map[string]Kind{
		"no-suffix": Dump, "adminer.txt": Dump, "log": BinaryLog, "today.tar.gz": Archive, "README": Other,
		"grants.sql": Other, "unknown-2026-03-14.sql": Dump, "unknown.sql": Dump,
		"tab": Dump, "logged": Other, "logged/shop.sql": Dump, "logged/shop.txt": Other,
	}, kindsOf(entries))
}

func TestFilesOfASiteAreNotListed(t *testing.T) {
	entries := listOf(t, map[string]string{
		"site/wp-config.php": "", "site/export.sql": dumpHead, "site/empty.sql": "", "site/wp-content/backups/shop.sql": dumpHead,
		"site/plugins/forms/install.sql": dumpHead, "site/plugins/forms.zip": "damaged", "site/updates/3.9-2018-05-02.sql": "# none\n",
		"public_html/sql/1.sql": "", "protected/index.php": "", "protected/monday/shop.sql": "",
	})
	assert.Equal(t, map[string]Kind{
		"site": Other, "site/export.sql": Dump, "site/wp-content/backups/shop.sql": Dump, "public_html": Other,
		"protected": Other, "protected/index.php": Other, "protected/monday": Other, "protected/monday/shop.sql": Other,
	}, kindsOf(entries))
}

func TestOnlyDumpInASiteIsItsBackup(t *testing.T) {
	files := map[string]string{"site/composer.json": "", "site/db/shop.sql": dumpHead}
	assert.Contains(t, listOf(t, files), "site/db/shop.sql")
	files["shop.sql"] = dumpHead
	assert.NotContains(t, listOf(t, files), "site/db/shop.sql")
}

func TestSplitDumpIsOneEntry(t *testing.T) {
	entries := listOf(t, map[string]string{"a.sql.aa": dumpHead, "a.sql.ab": "x", "a.sql.ac": "y", "b.sql.1": dumpHead, "b.sql.2": dumpHead})
	assert.Equal(t, map[string]Kind{"a.sql.aa": Dump, "b.sql.1": Dump, "b.sql.2": Dump}, kindsOf(entries))
	assert.Equal(t, []string{"a.sql.ab", "a.sql.ac"}, entries["a.sql.aa"].LaterParts)
	assert.Empty(t, entries["b.sql.1"].LaterParts, "the next night")
}

func TestDumpOfMySQLShellIsForeign(t *testing.T) {
	entries := listOf(t, map[string]string{"done/@.json": "", "done/@.sql": "", "done/@.done.json": "", "killed/@.json": "", "killed/@.sql": ""})
	require.Len(t, entries, 2)
	assert.True(t, entries["done"].IsForeign && entries["done"].Defect.IsLimit)
	assert.True(t, entries["killed"].IsForeign && !entries["killed"].Defect.IsLimit)
}

func TestNames(t *testing.T) {
	for name, want := range map[string][3]bool{ // archive, dump, backup
		"a.tar.gz": {true}, "A.TGZ": {true}, "a.mbstream.zst.age": {true, false, true}, "a.xb": {true, false, true}, "a.7z.001": {true},
		"a.sql": {false, true}, "a.sql.gz.gpg": {false, true, true}, "a-20260314.sql": {false, true, true}, "a.sqlite": {}, "a.tar/b": {},
	} {
		assert.Equal(t, want, [3]bool{IsArchiveName(name), IsDumpName(name), IsBackupName(name, 1000)}, name)
	}
}
