package command_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// bareDump is a dump with --skip-comments, which names neither its database nor its time.
const bareDump = "/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;\n/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE */;\n" +
	"CREATE TABLE `t` (a int);\nINSERT INTO `t` VALUES (1);\n/*!40111 SET SQL_NOTES=@OLD_SQL_NOTES */;\n"

func zipOf(t *testing.T, files map[string]string) []byte {
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	for name, content := range files {
		member, err := w.Create(name)
		require.NoError(t, err)
		_, err = member.Write([]byte(content))
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return packed.Bytes()
}

func TestAnArchiveIsOneRun(t *testing.T) {
	for _, tt := range []struct {
		nights []string // the databases of the last nights
		status int
	}{
		{[]string{"shop blog", "shop blog", "shop blog"}, 0},
		{[]string{"shop", "shop", "shop blog"}, 0},
		{[]string{"shop blog", "shop", "shop"}, 1},
		{[]string{"shop blog", "shop blog", "shop"}, 1},
		{[]string{"shop blog crm", "shop blog crm", "shop crm"}, 1},
		{[]string{"shop blog", "shop blog", "shop crm"}, 1},
	} {
		for _, header := range []string{"", "-- MariaDB dump 10.19\n-- Host: localhost    Database: NAME\n"} {
			f := folder{t, t.TempDir()}
			for i, databases := range tt.nights {
				files := map[string]string{}
				for name := range strings.FieldsSeq(databases) {
					files["dumps/"+name+".sql"] = strings.ReplaceAll(header, "NAME", name) + bareDump + "-- Dump completed\n"
				}
				f.write(fmt.Sprintf("acme/2026-12-%d-00-10-00.zip", 26+i), zipOf(t, files))
			}

			status, output := f.run(nil, "verify", "--latest", "--fail-on", "warning", f.dir)
			assert.Equal(t, tt.status, status, "%v\n%s", tt.nights, output)
			assert.Equal(t, tt.status == 1, strings.Contains(output, "lacks a dump"), output)

			_, output = f.run(nil, "verify", "--latest", "--redact", "strict", f.dir)
			assert.NotRegexp(t, "acme|blog", output)
		}
	}
}

func TestMissingDumpThatNamesNoDatabase(t *testing.T) {
	f := folder{t, t.TempDir()}
	for _, name := range []string{"26/shop", "26/blog", "27/shop", "27/blog", "28/shop", "28/blog"} {
		f.write("2026-12-"+name+".sql", []byte(bareDump))
	}
	status, output := f.run(nil, "verify", "--latest", f.dir)
	assert.Zero(t, status, output)

	f.remove("2026-12-28/blog.sql")
	status, output = f.run(nil, "verify", "--latest", f.dir)
	assert.Equal(t, 1, status, output)
}

func TestScriptsInTheArchiveOfARun(t *testing.T) {
	inner := func(name string) string { return string(zipOf(t, map[string]string{name: ""})) }
	for _, tt := range []struct {
		name, content string
		status        int
	}{
		{"web/site.zip", inner("sql/tables.sql"), 0},
		{"web/lib/sql/tables.sql", "", 0},
		{"web/lib/sql/tables.sql", strings.Repeat("CREATE TABLE #__t (a int);\n", 1000), 0},
		{"db/blog/blog.sql", "", 1},
		{"blog/blog.sql", "", 1},
		{"db/blog.zip", inner("blog.sql"), 1},
		{"web/lib/dumps/blog.sql", "", 1},
	} {
		f := folder{t, t.TempDir()}
		for _, day := range []string{"27", "28"} {
			f.write("2026-12-"+day+".zip", zipOf(t, map[string]string{"db/shop/shop.sql": bareDump, tt.name: tt.content}))
		}
		status, output := f.run(nil, "verify", "--latest", f.dir)
		assert.Equal(t, tt.status, status, "%s\n%s", tt.name, output)
	}
}

func TestPackedBackupsAreCompared(t *testing.T) {
	fixtures.FullTier(t)
	backup := os.DirFS(unpackFolder(t).path("full"))
	files := map[string]string{}
	require.NoError(t, fs.WalkDir(backup, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			var content []byte
			content, err = fs.ReadFile(backup, name)
			files[name] = string(content)
		}
		return err
	}))

	f := folder{t, t.TempDir()}
	f.write("full-2026-12-28.zip", zipOf(t, files))
	files["wiki/db.opt"] = "default-character-set=utf8mb4\n"
	f.write("full-2026-12-27.zip", zipOf(t, files))

	status, output := f.run(nil, "verify", "--latest", f.dir)
	assert.Equal(t, 1, status)
	assert.Contains(t, output, "lacks the database wiki")
	assert.Regexp(t, `\ngood +full-2026-12-28.*\n +it lacks the database wiki(?s:.*)\nCHANGED `, output)
}

func TestFilesBesideTheDumps(t *testing.T) {
	const postgres = "--\n-- PostgreSQL database dump\n--\nCOPY t (a) FROM stdin;\n1\n\\.\n"
	const export = "-- phpMyAdmin SQL Dump\n-- Host: db\n-- Time: %s\nSTART TRANSACTION;\nCREATE TABLE t (a int);\nINSERT INTO t VALUES (1);\nCOMMIT;\n"
	for _, tt := range []struct {
		name, content string
		status        int
		has           string
	}{
		{"wiki_2026-12-28.sql", postgres, 0, "a dump of PostgreSQL"},
		{"wiki.sql", "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\nCOMMIT;\n", 0, "a dump of SQLite"},
		{"site/modules/forms/drop.sql", "", 0, "not backups"},
		{"site/migrations/2018-05-02.sql", "", 0, "not backups"},
		{"site/plugins/backups/crm.sql", "", 1, "empty"},
		{"daily/crm.sql", "", 1, "empty"},
		{"crm.sql", fmt.Sprintf(export, "Mar 08, 2016 at 02:05 PM"), 1, "--max-age"},
		{"crm.sql", fmt.Sprintf(export, "08. Mrz 2016 um 14:05"), 1, "--max-age"},
		{"crm-2026-12-28.sql", fmt.Sprintf(export, "28. Dez 2026 um 00:05"), 0, "translated"},
	} {
		f := folder{t, t.TempDir()}
		f.writeDump("daily", "shop", 28, 5)
		f.write(tt.name, []byte(tt.content))
		status, output := f.run(nil, "verify", "-v", "--latest", "--max-age", "26h", f.dir)
		assert.Equal(t, tt.status, status, "%s\n%s", tt.name, output)
		assert.Contains(t, strings.Join(strings.Fields(output), " "), tt.has, tt.name)

		_, output = f.run(nil, "verify", "--redact", "strict", f.dir)
		assert.NotRegexp(t, "wiki|crm", regexp.MustCompile(`anon[a-zA-Z]{7}`).ReplaceAllString(output, ""), "outside the random pseudonyms")
	}

	f := folder{t, t.TempDir()}
	f.write("wiki_2026-12-28.sql", []byte(postgres))
	for _, argument := range []string{f.dir, f.path("wiki_2026-12-28.sql")} {
		status, output := f.run(nil, "verify", argument)
		assert.Equal(t, 4, status, output)
		assert.Contains(t, strings.Join(strings.Fields(output), " "), "a dump of PostgreSQL")
	}
}

func TestEmptyFileOfMydumper(t *testing.T) {
	for stated, want := range map[string]int{"": 0, "[`shop`.`spare`]\nrows = 0\n": 0, "[`shop`.`spare`]\nrows = 7\n": 1} {
		f := folder{t, t.TempDir()}
		f.writeMydumper("metadata", "INSERT INTO t VALUES (1);\n")
		f.write("export/metadata", append(f.read("export/metadata"), stated...))
		f.write("export/shop.spare-schema.sql", []byte("CREATE TABLE spare (a int);\n"))
		f.write("export/shop.spare.sql", nil)
		f.write("export/shop.spare.00001.sql.gz", f.gzipped(nil))
		f.write("export/shop.spare.00002.sql.gz", nil)

		status, output := f.run(nil, "verify", f.dir)
		assert.Equal(t, want, status, output)

		_, output = f.run(nil, "verify", "--redact", "strict", f.dir)
		assert.NotContains(t, output, "spare")
	}
}
