package recovery

import "github.com/lastwrite/lastwrite/internal/steps/shell"

var (
	// DIRECTORY INDEX. The names of closed segments and snapshots have their last index.
	indexAtMost = &check{name: "index_at_most", refusal: analyzeAgain, isRange: true, body: func(w ...string) shell.Code {
		return shell.Pipe(shell.Cmd("ls", w[0]+"/"),
			shell.Cmd(`awk -F- '/^[0-9]+-[0-9]+$/ { print $2 } /^snapshot-/ { print $3 } /^metadata/ { print 0 }'`),
			shell.Cmd(`sort -rn | { read -r last && [ "$last" -le `+w[1]+" ]; }"))
	}}

	// DIRECTORY OPEN CLOSED BYTES. A batch starts with its checksums, and unused space is zero. Once the analyzed segment
	// is closed, a new one can have its name.
	hasNoNewBatch = &check{name: "has_no_new_batch", refusal: analyzeAgain, isRange: true, body: func(w ...string) shell.Code {
		nextBatches := shell.Cmd("for segment in "+w[0]+"/open-*; do",
			`skip=8; [ -e "$segment" ] || segment=/dev/null;`,
			`[ "${segment##*/}" != `+w[1]+` ] || [ -e "${segment%/*}"/`+w[2]+" ] || skip="+w[3]+";",
			`od -An -tx8 -N8 -j"$skip" "$segment" /dev/zero || echo; done`)
		return shell.Pipe(nextBatches, shell.Cmd("uniq | paste -s - | grep -qx ' 00*'"))
	}}
)

// HasNoEntryAfter returns the guards that hold while the log in a Raft directory ends at an index, even if its server has been
// stopped, killed or restarted since. open is the segment that has the last entries in its first used bytes, and closed is the
// name that it will get; both are "" if no open segment has entries. Entries can be replaced only in a later term: see HasNoTermAfter.
func HasNoEntryAfter(dir string, index uint64, open, closed string, used int64) []Guard {
	return []Guard{
		{check: indexAtMost, args: arguments{theFile, Line("%d", index)}, file: dir},
		{check: hasNoNewBatch, args: arguments{theFile, Quote(open), Quote(closed), Line("%d", used)}, file: dir},
	}
}
