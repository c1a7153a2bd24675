package paste

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	uuidText = regexp.MustCompile(`\b[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}\b`)
	// told are the values of a line in which somebody collected them: "db1: uuid
	// 6316…, seqno 238, safe_to_bootstrap 0".
	toldSeqno = regexp.MustCompile(`(?i)\bseqno["']?[\s:=]{1,4}["']?(-?\d+)["']?(?:[\s,;|)}]|$)`)
	toldSafe  = regexp.MustCompile(`(?i)\bsafe_to_bootstrap["']?[\s:=]{1,4}["']?([01])\b`)
	toldName  = regexp.MustCompile(`^[\W_]*([\w.-]*\w)`)
	// keyedName is a name with its key: "node=db1", `"host": "db1"`.
	keyedName = regexp.MustCompile(`(?i)\b(?:node|host|hostname|server|name|pod|member)["']?[:=]\s*["']?([\w.-]*\w)`)
	// written is what a chat puts before a message: when, and who.
	written = regexp.MustCompile(`^\W*\d{1,4}[-/.]\d\d?[-/.]?\d{0,4},? +\d?\d:\d\d(?::\d\d)?(?: [AP]M)?\W+(?:[^:\n]{1,40}: +)?`)
)

// A header says in which cells of a table the values of a node are, -1 for none.
type header struct {
	separator               string
	name, uuid, seqno, safe int
	cells                   int
}

// headerOf returns the header of a table of positions. ok is false for another line.
func headerOf(line string) (h header, ok bool) {
	if uuidText.MatchString(line) {
		return h, false
	}
	for _, separator := range []string{"||", "|", "\t", ";", ",", " "} {
		cells := cellsOf(line, separator)
		find := func(words ...string) int {
			return slices.IndexFunc(cells, func(cell string) bool { return slices.Contains(words, strings.ToLower(cell)) })
		}
		h = header{
			separator: separator,
			uuid:      find("uuid", "state uuid", "cluster uuid", "wsrep_cluster_state_uuid", "wsrep_local_state_uuid"),
			seqno:     find("seqno", "wsrep_last_committed"),
			safe:      find("safe_to_bootstrap", "safe to bootstrap", "safe"),
			cells:     len(cells),
		}
		if h.separator == "||" { // of Jira; its rows have one
			h.separator = "|"
		}
		if h.uuid >= 0 && h.seqno >= 0 {
			h.name = max(0, find("node", "host", "server", "name", "pod", "member", "hostname"))
			return h, h.name != h.uuid && h.name != h.seqno
		}
	}
	return h, false
}

func cellsOf(line, separator string) []string {
	line = strings.TrimSpace(strings.ReplaceAll(line, "│", "|"))
	if separator == " " { // columns, in which no cell has a blank
		return strings.Fields(line)
	}
	if separator[0] == '|' {
		line = strings.TrimSuffix(strings.TrimPrefix(line, separator), separator)
	}
	cells := strings.Split(line, separator)
	for i, cell := range cells {
		cells[i] = strings.Trim(cell, " \t\"'`*")
	}
	return cells
}

// asFiles writes what somebody collected of state files, in a table or a line for each
// node, as these files.
func asFiles(block []byte) []byte {
	var out []byte
	var table header
	for line := range bytes.Lines(block) {
		text := string(line)
		if h, ok := headerOf(text); ok {
			table = h
			continue
		}
		name, uuid, seqno, safe := table.row(text)
		if name == "" {
			name, uuid, seqno, safe = loose(text)
		}
		if name == "" {
			out = append(out, line...)
			continue
		}
		out = fmt.Appendf(out, "%s:\nuuid: %s\nseqno: %s\n", name, uuid, seqno)
		if safe != "" {
			out = fmt.Appendf(out, "safe_to_bootstrap: %s\n", safe)
		}
	}
	return out
}

// row returns the values of a row, "" as name if the line is none.
func (h header) row(line string) (name, uuid, seqno, safe string) {
	if h.separator == "" {
		return "", "", "", ""
	}
	cells := cellsOf(line, h.separator)
	if len(cells) != h.cells || uuidText.FindString(cells[h.uuid]) != cells[h.uuid] || cells[h.uuid] == "" {
		return "", "", "", ""
	}
	if h.safe >= 0 {
		safe = cells[h.safe]
	}
	return cells[h.name], cells[h.uuid], cells[h.seqno], safe
}

// loose returns the values of a line that names them.
func loose(line string) (name, uuid, seqno, safe string) {
	m, uuids := toldSeqno.FindStringSubmatch(line), uuidText.FindAllString(line, 2)
	isPrinted := strings.Contains(line, "WSREP") || strings.Contains(line, "# GALERA") || levelled([]byte(line))
	if m == nil || len(uuids) != 1 || isPrinted {
		return "", "", "", ""
	}
	first := keyedName.FindStringSubmatch(line)
	if first == nil {
		first = toldName.FindStringSubmatch(line[len(written.FindString(line)):])
	}
	if first == nil || slices.Contains([]string{"uuid", "seqno", "version", "wsrep"}, strings.ToLower(first[1])) || uuidText.MatchString(first[1]) {
		return "", "", "", ""
	}
	if s := toldSafe.FindStringSubmatch(line); s != nil {
		safe = s[1]
	}
	return first[1], uuids[0], m[1], safe
}
