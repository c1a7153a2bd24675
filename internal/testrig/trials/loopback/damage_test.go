//go:build trials

package loopback

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/report"
)

// targets are the classes of files that get damaged, as patterns below the data directory.
var targets = []string{
	"app/[a-z]*.ibd", "app/[a-z]*.ibd", "app/*.frm", "app/*.par", "app/*.M[AY][DI]", "app/FTS_*", "d@*/*", "d@*", "app",
	"ibdata1", "undo00*", "ib_logfile0", "aria_log*", "mysql/wsrep_*.ibd", "mysql/global_priv.*", "binlog.0*",
}

// knownGap names the limit of the analysis that explains a miss, "" if there is none.
// The guides in docs/recovery describe each.
func (tr *trial) knownGap(class string, crashed, isUnflushed bool) string {
	lostDefinition := slices.Contains([]string{"delete .frm", "delete app", "delete d@*"}, class)
	if lostDefinition && crashed && tr.options.Settings["innodb_file_per_table"] == "OFF" {
		return "definition of a table in ibdata1 that is newer than the checkpoint"
	}
	if (lostDefinition || class == "delete .ibd") && tr.options.Encrypted {
		return "deleted file of a table in an encrypted dictionary"
	}
	if crashed && (class == "halve aria_log*" || strings.HasPrefix(class, "halve") && isUnflushed) {
		return "truncated MyISAM or Aria file after a crash"
	}
	if crashed && class == "halve binlog.0*" {
		return "truncated binary log after a crash"
	}
	if crashed && class == "halve ib_logfile0" && strings.Contains(tr.version, " 10.5.") {
		return "truncated redo log of MariaDB 10.5 after a crash"
	}
	return ""
}

// isUnflushedTable reports whether a file belongs to a MyISAM or Aria table whose header need not state its
// length after a crash: it has an open count, or the LSN of a transactional Aria table.
func isUnflushedTable(file string) bool {
	const openCount, createLSN, end = 24, 28, 35
	if !slices.Contains([]string{".MYD", ".MYI", ".MAD", ".MAI"}, filepath.Ext(file)) {
		return false
	}
	index := file[:len(file)-1] + "I"
	head, err := os.ReadFile(index)
	if err != nil || len(head) < end {
		return false
	}
	return slices.Max(head[openCount:][:2]) != 0 || filepath.Ext(index) == ".MAI" && slices.Max(head[createLSN:end]) != 0
}

// checkDamagedCopies holds two properties on copies of one stopped node: damage that
// hurts is reported, and a start forecast is what the server does.
func (tr *trial) checkDamagedCopies() {
	if tr.work.damages == 0 {
		return
	}
	source, spare := pick(tr.random, tr.cluster.Nodes...), tr.spare
	state, err := realserver.ReadState(source.Dir)
	require.NoError(tr, err)
	if state.UUID == realserver.ZeroUUID {
		return // what the start makes of the schema change would count as harm
	}
	state.SafeToBootstrap = true
	restore := func() {
		require.NoError(tr, spare.Adopt(tr.Context(), source.Dir))
		require.NoError(tr, realserver.WriteState(spare.Dir, state))
	}
	restore()
	intact, starts := tr.examine(spare)
	require.True(tr, starts, "an undamaged copy of %s: %s", source.Name, intact)
	for i := 0; i < tr.work.damages && tr.work.hasTime(); i++ {
		restore()
		tr.checkDamagedCopy(spare, tr.damage(spare.Dir), intact, !slices.Contains(tr.shutDown, source))
	}
}

func (tr *trial) checkDamagedCopy(spare *realserver.Node, damage, intact string, hasCrashed bool) {
	tr.totals["damaged copies"]++
	c := tr.analyze([]*realserver.Node{spare}, analyze.Options{Deep: true})
	reported := len(accusations(c)) > 0 || !verify.Clusters(report.Tool{}, []analyze.Cluster{c}, nil).Restorable
	if reported {
		tr.totals["damaged copies, reported"]++
		if tr.random.IntN(4) > 0 { // a start is expensive: check a sample of these forecasts
			return
		}
	}
	saved := filepath.Join(tr.TempDir(), spare.Name)
	defer os.RemoveAll(saved)
	require.NoError(tr, realserver.CopyDir(tr.Context(), spare.Home, saved))
	class, file, _ := strings.Cut(damage, ": ")
	gap := tr.knownGap(class, hasCrashed, isUnflushedTable(filepath.Join(spare.Dir, file)))
	content, starts := tr.examine(spare)
	forecast := c.Nodes[0].Start.Outcome
	switch {
	case !reported && content == intact:
		tr.totals["damaged copies, unreported and harmless"]++
	case !reported && gap != "":
		tr.totals["damaged copies, missed (known): "+gap]++
		return
	case !reported:
		tr.totals["damaged copies, missed: "+class]++
		tr.violatef([]string{saved}, "%s is not reported. The server reports:\n%s", damage, difference(intact, content))
		return
	}
	if forecast == analyze.Unknown {
		return
	}
	isLostLog := class == "delete ib_logfile0" && strings.Contains(tr.version, " 10.5.")
	if isLostLog && !strings.ContainsAny(c.Nodes[0].Start.Server, "0123456789") {
		return // no file tells the release, and the forecast is that of the current ones
	}
	isCutIndex := class == "halve .ibd" && strings.Contains(damage, "/FTS_")
	expected := forecast == analyze.Clean || forecast == analyze.Discards
	failsInRecovery := hasCrashed && !starts && strings.Contains(content, "InnoDB")
	if reported && failsInRecovery && (isCutIndex && forecast == analyze.Clean || isLostLog && expected) {
		tr.totals["start forecasts, wrong (known): "+class]++
		return
	}
	tr.totals["start forecasts checked"]++
	if expected != starts {
		tr.violatef([]string{saved}, "%s: the forecast is %q, and the server says:\n%s", damage, forecast, difference(intact, content))
	}
}

// damage harms one file, and returns "OPERATION CLASS: FILE".
func (tr *trial) damage(dir string) string {
	for {
		pattern := pick(tr.random, targets...)
		files, err := fs.Glob(os.DirFS(dir), pattern)
		require.NoError(tr, err)
		if len(files) == 0 {
			continue
		}
		file := pick(tr.random, files...)
		name := filepath.Join(dir, file)
		info, err := os.Stat(name)
		require.NoError(tr, err)
		operation := "delete"
		if !info.IsDir() && info.Size() > 0 {
			operation = pick(tr.random, "delete", "delete", "empty", "halve")
		}
		switch operation {
		case "delete":
			require.NoError(tr, os.RemoveAll(name))
		case "empty":
			require.NoError(tr, os.Truncate(name, 0))
		case "halve":
			require.NoError(tr, os.Truncate(name, info.Size()/2))
		}
		class := filepath.Ext(file)
		if class == "" || pattern == "mysql/global_priv.*" || pattern == "aria_log*" || pattern == "binlog.0*" {
			class = pattern
		}
		return fmt.Sprintf("%s %s: %s", operation, class, file)
	}
}

// examine bootstraps a node, and returns the checksum of each table or the server's errors.
func (tr *trial) examine(n *realserver.Node) (content string, starts bool) {
	defer n.Kill()
	ctx, cancel := context.WithTimeout(tr.Context(), time.Minute)
	defer cancel()
	if err := n.Bootstrap(ctx); err != nil {
		return err.Error(), errors.Is(err, realserver.ErrAccessDenied)
	}
	statements := "SET NAMES utf8mb4; CHECKSUM TABLE app.ledger"
	for _, table := range tr.schema.tables() {
		statements += ", " + table
	}
	statements += " EXTENDED;"
	if slices.Contains(tr.schema.names(), "full-text") {
		statements += "SELECT COUNT(*) FROM app.searched WHERE MATCH (body) AGAINST ('word*' IN BOOLEAN MODE)"
	}
	out, err := n.SQL(tr.Context(), statements)
	if err != nil {
		return err.Error(), true
	}
	return out, true
}

// difference returns the lines that only the second text has.
func difference(before, after string) string {
	lines := slices.DeleteFunc(strings.Split(after, "\n"), func(line string) bool { return strings.Contains(before, line+"\n") })
	return strings.Join(lines[:min(len(lines), 6)], "\n")
}
