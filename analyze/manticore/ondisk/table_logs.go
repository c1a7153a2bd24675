package ondisk

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A TableLog is what one binlog holds of one table.
type TableLog struct {
	*manticore.LogTable
	File *LogFile
}

// assignLogs gives each table the binlogs with its transactions, in the order of their replay.
func (h *Host) assignLogs() {
	hasList := h.Meta != nil && h.Meta.Damage == nil
	for _, l := range h.Logs {
		for i, x := range l.Tables {
			t := h.Tables[x.Name]
			if t == nil || t.Meta == nil || x.Transactions == 0 {
				continue
			}
			if l.Listed || !hasList || int64(x.Last) > t.Meta.TID {
				t.Logs = append(t.Logs, TableLog{&l.Tables[i], l})
			}
		}
	}
}

// hasSkippedTransactions reports whether a binlog has transactions that the .meta claims for the chunks.
func (t *Table) hasSkippedTransactions() bool {
	return slices.ContainsFunc(t.Logs, func(l TableLog) bool { return int64(l.First) <= t.Meta.TID })
}

// A logOrigin says what else than a merge can explain the skipped transactions of a table. A flush, ALTER or TRUNCATE
// deletes a binlog unless another table needs it (src/binlog.cpp SingleBinlog_c::NotifyIndexFlush). A member that
// receives a table, by SST or by ALTER CLUSTER ADD, keeps its binlog. It logs nothing about the latter (measured with
// 29.2.2).
type logOrigin struct {
	isOrdered         bool // the TIDs ascend
	isShared          bool // with other tables: binlog_common, or a release before 7.0
	isStandalone      bool
	isSavedSinceStart bool // the .meta was written or received after the last start
	mayFollowMerge    bool // the table has disk chunks, and its .meta was written with one or since the last start
	mayBeRecounted    bool // see hasBlankRAM
	mayHaveImported   bool // see dropBeforeImport
}

// isOwn reports whether the skipped transactions all follow the table's last flush, ALTER, TRUNCATE and transfer.
func (o logOrigin) isOwn() bool {
	return o.isOrdered && !o.isShared && o.isStandalone
}

func (h *Host) logOrigin(name string) logOrigin {
	t := h.Tables[name]
	o := logOrigin{isOrdered: true, isStandalone: len(h.Parts)+len(h.Orphans) == 0}
	o.isSavedSinceStart = h.LastReplay != nil && h.LastReplay[name].last < t.Meta.TID
	o.mayBeRecounted, o.mayHaveImported = h.hasBlankRAM(t), t.MayHaveImported()

	for i, l := range t.Logs {
		o.isOrdered = o.isOrdered && l.Repeated == 0 && (i == 0 || l.First > t.Logs[i-1].Last)
		o.isShared = o.isShared || len(l.File.Tables) > 1
	}

	o.mayFollowMerge = slices.ContainsFunc(t.Meta.Chunks, func(n int64) bool {
		header := h.chunkHeader(t, n)
		return o.isSavedSinceStart || header != nil && areWrittenTogether(header.Created, t.Meta.Created)
	})
	return o
}

// hasBlankRAM reports whether a table's RAM chunk has no document. A start that finds no RAM chunk saves such a one, and a .meta
// with the count of the disk chunks (src/sphinxrt.cpp PostSetup).
func (h *Host) hasBlankRAM(t *Table) bool {
	chunk := h.Files.At(t.Base + ".ram").RAMChunk
	return chunk != nil && chunk.Damage == nil && chunk.Documents == 0
}

// countBeforeStart returns total_documents of a table's .meta, as it was before a start corrected it. The warning names no table.
func (h *Host) countBeforeStart(name string) int64 {
	t := h.Tables[name]
	replay, wasReplayed := h.LastReplay[name]
	if !wasReplayed || replay.from != t.Meta.TID || !h.hasBlankRAM(t) || len(t.Meta.Chunks) == 0 {
		return t.Meta.Documents
	}
	for _, l := range slices.Backward(h.Journal.Lines) {
		if l.Text == "shutdown complete" || AnnouncesSST(l.Text) {
			break
		}
		var before, after int64
		_, err := fmt.Sscanf(l.Text, "WARNING: Detected wrong count of indexed documents: %d in meta vs %d", &before, &after)
		if err == nil && after == t.Meta.Documents {
			return before
		}
	}
	return t.Meta.Documents
}

func areWrittenTogether(chunkTime, metaTime string) bool {
	const layout = "2006-01-02T15:04:05"
	chunk, chunkErr := time.Parse(layout, chunkTime)
	meta, metaErr := time.Parse(layout, metaTime)
	return chunkErr != nil || metaErr != nil || meta.Sub(chunk) < 5*time.Second
}

// uncountedRewind is for a table without a Census, such as one with columnar attributes.
func (h *Host) uncountedRewind(name string) *Rewind {
	t := h.Tables[name]
	if !t.hasSkippedTransactions() || !h.showsMerge(name) {
		return nil
	}

	// The replay needs every transaction up to the TID of the .meta.
	first := t.Logs[0].First
	next := first
	for _, l := range t.Logs {
		if l.First != next || l.Missing > 0 || l.File.Version < 15 {
			return nil
		}
		next = l.Last + 1
	}
	if t.MayHaveImported() && (t.RAM < 0 || h.hasBlankRAM(t)) { // see dropBeforeImport
		for digests := h.Digests(name); first < next && digests[first].Size > 0 && !digests[first].Data; {
			first++
		}
	}
	if int64(next) <= t.Meta.TID || int64(first) > t.Meta.TID {
		return nil
	}
	return &Rewind{First: int64(first), Last: t.Meta.TID}
}

// showsMerge reports whether a merge wrote the .meta of a table with skipped transactions, without its document IDs.
func (h *Host) showsMerge(name string) bool {
	t := h.Tables[name]
	origin := h.logOrigin(name)
	if !origin.isOrdered || origin.isShared || len(t.Meta.Chunks) == 0 {
		return false
	}

	// Only a merge leaves a .meta that counts more documents than the chunks have.
	rows, _, isCounted := h.StoredDocuments(t)
	if isCounted && rows < t.Meta.Documents {
		return origin.isStandalone || origin.isSavedSinceStart
	}

	// The save of a disk chunk also leaves skipped transactions, but no RAM chunk.
	return origin.isOwn() && origin.mayFollowMerge && t.RAM >= 0
}

// A loggedReplay is what searchd.log says about the replay of one table (src/binlog.cpp ReplayBinlog).
type loggedReplay struct {
	from, last int64            // the TID of the .meta, and the highest one in a binlog
	files      map[string]int64 // the last TID, by the name of the binlog
}

var replayLine = regexp.MustCompile(`^binlog: table (\S+): (?:recovered from|skipped at) tid (\d+) (?:to|and max binlog) tid (\d+)`)

// findLastReplay sets LastReplay if searchd.log reaches back to the last start.
func (h *Host) findLastReplay() {
	if h.Journal == nil {
		return
	}
	file := ""
	for _, l := range h.Journal.Lines {
		match := replayLine.FindStringSubmatch(l.Text)
		switch {
		case strings.HasPrefix(l.Text, "starting daemon version"):
			h.LastReplay = map[string]loggedReplay{}
			h.SkippedAtStart = 0
		case strings.HasPrefix(l.Text, "binlog: replay stats: "): // it counts the skipped commits too
			var commits int64
			_, _ = fmt.Sscanf(l.Text, "binlog: replay stats: %d", &commits)
			h.SkippedAtStart += commits
		case strings.HasPrefix(l.Text, "binlog: replaying log "):
			file = path.Base(l.Text)
		case match != nil && h.LastReplay != nil:
			r, isKnown := h.LastReplay[match[1]]
			from, _ := strconv.ParseInt(match[2], 10, 64)
			if !isKnown {
				r.from = from
				r.files = map[string]int64{}
			}
			r.files[file], _ = strconv.ParseInt(match[3], 10, 64)
			h.SkippedAtStart -= max(0, r.files[file]-from)
			r.last = max(r.last, r.files[file])
			h.LastReplay[match[1]] = r
		}
	}
}

func (h *Host) TablesToRewind() []string {
	return h.TablesWhere(h.TableNames(), func(t *Table) bool { return t.Rewind != nil })
}
