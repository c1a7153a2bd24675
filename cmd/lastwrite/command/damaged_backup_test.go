package command_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// unpackDamagedFolder returns two full backups. The newer one has a damaged page in library.loans.
func unpackDamagedFolder(t *testing.T) folder {
	t.Helper()
	tree, err := source.Open(t.Context(), "../../../fixtures/cases/backups/restore-installs-a-damaged-backup/nodes.tar.zst", source.Options{})
	require.NoError(t, err)
	defer tree.Close()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, tree.FS()))
	return folder{t, filepath.Join(dir, "backup")}
}

func TestDamageIsRestoredOnlyOnRequest(t *testing.T) {
	f := unpackDamagedFolder(t)
	f.remove("2026-11-05")
	script := filepath.Join(t.TempDir(), "recover.sh")

	for _, input := range []string{f.dir, f.path("2026-11-06")} {
		for _, name := range []string{"restore", "plan"} {
			status, output := f.run(nil, name, input, "-o", script)
			assert.Equal(t, invocation.ExitFindings, status, output)
			assert.Regexp(t, `(?s)damaged pages in library/loans.ibd.*--choose 2026-11-06`, output)
			assert.NoFileExists(t, script)
		}
	}

	status, output := f.run(nil, "restore", f.dir, "--choose", "2026-11-06", "-o", script)
	assert.Equal(t, invocation.ExitOK, status, output)
	assert.Contains(t, output, "damaged pages")
	assert.FileExists(t, script)
}

func TestNoBadBackupGetsAScriptUnasked(t *testing.T) {
	original := unpackFolder(t)
	for name, c := range map[string]struct {
		removed      []string
		input, cause string
	}{
		"alone":            {[]string{"inc1", "inc2", "binlogs", "full/shop/orders.ibd"}, "full", "shop/orders.ibd"},
		"in a folder":      {[]string{"inc1", "inc2", "binlogs", "full/shop/orders.ibd"}, ".", "shop/orders.ibd"},
		"with logs":        {[]string{"inc1", "inc2", "full/shop/orders.ibd"}, ".", "shop/orders.ibd"},
		"below increments": {[]string{"full/shop/orders.ibd"}, ".", "shop/orders.ibd"},
		"a definition":     {[]string{"inc1", "inc2", "binlogs", "full/shop/orders.frm"}, "full", "orders"},
	} {
		t.Run(name, func(t *testing.T) {
			f := original.link(t)
			f.remove(c.removed...)
			script := filepath.Join(t.TempDir(), "recover.sh")
			status, output := f.run(nil, "verify", f.path(c.input))
			require.Equal(t, invocation.ExitFindings, status, output)

			for _, command := range [][]string{{"restore"}, {"restore", "--rehearse"}, {"plan"}} {
				status, output = f.run(nil, append(command, f.path(c.input), "-o", script)...)
				assert.NotZero(t, status, output)
				assert.Contains(t, output, c.cause)
				require.NoFileExists(t, script)
			}

			status, output = f.run(nil, "restore", f.path(c.input), "--choose", "full", "-o", script)
			if !slices.Contains(c.removed, "binlogs") { // leaving them out is a second decision
				require.Contains(t, output, "pass only "+f.path("full"))
				status, output = f.run(nil, "restore", f.path("full"), "--choose", "full", "-o", script)
			}
			require.Zero(t, status, output)
			text, err := os.ReadFile(script)
			require.NoError(t, err)
			assert.Contains(t, string(text[:600]), c.cause, "in the header")
		})
	}
}

func TestBundleOfBackupsSkipsDamage(t *testing.T) {
	f := unpackDamagedFolder(t)
	for _, level := range []string{"values", "strict"} {
		bundle := filepath.Join(t.TempDir(), "ticket.tar.zst")
		status, output := f.run(nil, "bundle", f.dir, "--redact", level, "-o", bundle)
		require.Equal(t, invocation.ExitOK, status, output)

		status, output = f.run(nil, "verify", bundle)
		assert.Equal(t, invocation.ExitFindings, status, output)
		assert.Regexp(t, `(?s)BAD +2026-11-06.*good +2026-11-05`, output)

		_, output = f.run(nil, "analyze", bundle)
		assert.Contains(t, output, "can be restored to 2026-11-05")
		if level == "strict" {
			assert.NotContains(t, output, "loans")
		}
	}
}

func TestDumpSkipsOnlyDamageThatItNeeds(t *testing.T) {
	f := unpackDamagedFolder(t)
	for _, flags := range [][]string{nil, {"--until", "end"}} {
		dump := func(args ...string) (int, string) {
			status, _, summary := raftRun(t, nil, append(append([]string{"dump", f.dir}, args...), flags...)...)
			return status, summary
		}

		status, summary := dump("--table", "library.loans")
		assert.Equal(t, invocation.ExitOK, status, summary)
		assert.Contains(t, summary, "the rows are from the older backup 2026-11-05")
		assert.NotContains(t, summary, "LOST")

		status, summary = dump("--table", "forum.notes")
		assert.Equal(t, invocation.ExitOK, status, summary)
		assert.Contains(t, summary, "of 2026-11-06")

		status, summary = dump("--table", "library.loans", "--choose", "2026-11-06")
		assert.NotEqual(t, invocation.ExitOK, status, summary)
		assert.Contains(t, summary, "LOST in library.loans")
	}
}

func TestDumpReadsDamageIfNoBackupIsIntact(t *testing.T) {
	f := unpackDamagedFolder(t)
	table := f.read("2026-11-05/library/loans.ibd")
	table[5<<14+500]++
	f.write("2026-11-05/library/loans.ibd", table)

	for _, flags := range [][]string{nil, {"--until", "end"}} {
		status, _, summary := raftRun(t, nil, append([]string{"dump", f.dir, "--table", "library.loans"}, flags...)...)
		assert.NotEqual(t, invocation.ExitOK, status, summary)
		assert.Regexp(t, `LOST in library.loans.*page 4`, summary, "that is the damage of the newer backup")
	}
}

func TestUndoNamesTheDamagedBackupThatItSkips(t *testing.T) {
	f := unpackFolder(t)
	f.remove("inc1")
	f.remove("inc2")
	require.NoError(t, os.Rename(f.path("full"), f.path("2026-12-27")))
	require.NoError(t, os.CopyFS(f.path("2026-12-28"), os.DirFS(f.path("2026-12-27"))))
	table := f.read("2026-12-28/shop/orders.ibd")
	table[4<<14+500]++
	f.write("2026-12-28/shop/orders.ibd", table)

	status, output := f.run(nil, "undo", f.dir, "--at", "0-1-30", "-o", filepath.Join(t.TempDir(), "undo"))
	assert.Equal(t, invocation.ExitOK, status, output)
	assert.Contains(t, output, "backup    2026-12-27")
	assert.Contains(t, output, "The newer backup 2026-12-28 was not used")
}
