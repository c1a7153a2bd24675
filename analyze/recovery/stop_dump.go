package recovery

import (
	"cmp"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// A stopping Incus or LXD overwrites db.bin and its WAL with the database that it has in memory, whatever that is worth
// (lxc/incus internal/server/cluster/gateway.go Shutdown, Sync). The old file can be the last good copy. No analysis rules
// that out, because any client can start the daemon through its socket afterwards. So the copy is part of every stop.

// SavedDumpPrefix begins the name of a copy of db.bin in the raft directory. A checksum in decimal digits follows.
const SavedDumpPrefix = "db.bin.before-stop-"

const copyDumpFirst = "First copy the database directory: a stop overwrites db.bin"

// StopAdvice continues a sentence that advises a stop or restart of these nodes, if that needs a precaution.
func StopAdvice(nodes ...*analyze.Node) string {
	writesDump := func(n *analyze.Node) bool { return programs(n.Product).writesDump }
	return prose.If(slices.ContainsFunc(nodes, writesDump), ". "+copyDumpFirst)
}

func (h *Host) overwritesDump(op Op) bool {
	return (op == Stop || op == Disable || op == Restart) && h.program().writesDump
}

// savesDump reports whether the command of an operation begins with the copy.
func (h *Host) savesDump(op Op) bool { return h.overwritesDump(op) && h.seesFiles() }

// dumpWarning explains the copy, or asks for it where the shell cannot reach the file.
func (h *Host) dumpWarning(op Op) string {
	if h.savesDump(op) {
		return "A stop overwrites db.bin, so this copies it first"
	}
	return prose.If(h.overwritesDump(op), copyDumpFirst)
}

// saveDump copies db.bin and its WAL, unless the daemon is known to be down. The name depends on the content, so a
// repetition replaces no other state and needs no more space. The copy gets that name only when it is complete.
func (h *Host) saveDump() shell.Code {
	return h.saveDumpIn(Quote(h.dumpDirectory()), Quote(path.Dir(h.dumpDirectory())))
}

func (h *Host) dumpDirectory() string {
	return path.Clean(cmp.Or(h.Live, path.Join(h.Data, "database/global")))
}

// saveDumpIn takes words of the shell.
func (h *Host) saveDumpIn(dir, parent string) shell.Code {
	// Without access to the parent, a missing directory proves nothing.
	isMissing := shell.Cmd("[ -x " + parent + " ] && [ ! -e " + dir + "/db.bin ]")
	save := shell.And(
		shell.Cmd("cd "+dir),
		shell.Cmd("c="+SavedDumpPrefix+"$(cat db.bin db.bin-wal 2>/dev/null | cksum | tr -cd 0-9)"),
		shell.Cmd(`[ "$c" != `+SavedDumpPrefix+" ]"), // without a checksum, any earlier copy would pass for this one
		shell.Cmd(`if [ -e "$c" ]; then exit; elif [ -e db.bin-wal ]; then cp -p db.bin-wal "$c-wal"; fi`),
		shell.Cmd(`cp -p db.bin "$c.part" && sync "$c"?* && mv "$c.part" "$c" && sync .`))
	return shell.Or(h.environment().stopped(h).test(), shell.Group(isMissing), shell.Compact(save))
}

// afterSavingDump lets a stop depend on the copy. A lost host that returns is stopped even without it, or it could split the cluster.
func (h *Host) afterSavingDump(a Action, stop shell.Code) shell.Code {
	if a.Op == Disable && a.Later {
		return shell.Seq(h.saveDump(), stop)
	}
	refuse := shell.SayWords("! echo", "'STOP: db.bin was not copied. Check the path, the free space, and that you are root'")
	f := shell.Func{Name: "copy_db_bin", Body: func(dir ...string) shell.Code { return shell.Or(h.saveDumpIn(dir[0], `"${1%/*}"`), refuse) }}
	return shell.And(shell.Or(h.saveDump(), refuse).CalledAs(f, Quote(h.dumpDirectory())), stop)
}
