package paste

import (
	"bytes"
	"cmp"
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/kit/sieve"
)

var (
	// claimed is a position that a sentence tells: of a node, or of something else.
	claimed = lines.Rule(`(?i)[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}:[1-9]|\bseqno\b.*\b[1-9]|\b[1-9]\d*\W{1,3}seqno\b`)
	// told is that position: after a UUID, or within a few words of "seqno" in its sentence.
	told = regexp.MustCompile(`(?i)[0-9a-f]{12}:([1-9]\d{0,18})\b|` +
		`\bseqno(?:[\s,:="'(]+[a-z][\w.-]*){0,4}[\s,:="'(]+([1-9]\d{0,18})\b|` +
		`\b([1-9]\d{0,18})[\s,:="'(]+seqno\b`)
	// tableKeys names the values of a state file in one line: above a table, or beside the values themselves.
	tableKeys = lines.Rule(`(?i)\buuid\b.*\bseqno\b|\bseqno\b.*\buuid\b|wsrep_last_committed.*_uuid|_uuid.*wsrep_last_committed`)
	// uuidCell is a UUID without a seqno of its own, and numberCell a number that is no part of a word or a time.
	uuidCell   = regexp.MustCompile(`(?i)\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}(?:$|[^:\w])`)
	numberCell = regexp.MustCompile(`(?:^|[^\w.:-]|\D:)-?\d+(?:$|[^\w.:-])`)
	// held is a position that was read of a node.
	held = regexp.MustCompile(`(?m)(?:^seqno:\s*|Recovered position:? \S{36}:)(\d+)`)
)

// A claim is a line that tells a position, and not clearly whose.
type claim struct {
	line  string
	seqno uint64
}

// unparsed is the seqno of a claim that was not parsed.
const unparsed = math.MaxUint64

// refuseRow reports whether a line is a row in which somebody collected the state of a node. Its columns are
// not parsed, and its seqno may be -1, so it claims to be ahead of all nodes.
func (p *parser) refuseRow(line string, has sieve.Found) bool {
	// Programs print both keys too. MariaDB's operator lists its state files next to the recovered positions, which replace them.
	hasKeys := tableKeys.In(has) && !daemonLine.In(has) && !strings.Contains(line, `"safeToBootstrap":`)
	if !hasKeys && !p.hasTable {
		return false
	}

	// A table continues through its rules. Any other line ends it.
	isRow := (hasKeys || !viewLine.In(has)) && uuidCell.MatchString(line) && numberCell.MatchString(line)
	p.hasTable = hasKeys || isRow || !strings.ContainsFunc(line, unicode.IsLetter)
	if !isRow {
		return false
	}

	p.claimed = append(p.claimed, claim{strings.TrimSpace(line), unparsed})
	return true
}

// claims notes a sentence that tells a position.
func (p *parser) claims(line string) {
	highest := uint64(0)
	for _, m := range told.FindAllStringSubmatch(line, -1) {
		if n, err := strconv.ParseUint(cmp.Or(m[1:]...), 10, 64); err == nil {
			highest = max(highest, n)
		}
	}
	if highest > 0 {
		p.claimed = append(p.claimed, claim{strings.TrimSpace(line), highest})
	}
}

// unread returns a node for each claim that is above all that was read: whoever it is
// of may be the newest. A text of which nothing was read says so itself.
func unread(claims []claim, nodes []*Node) (out []*Node) {
	if len(claims) == 0 {
		return nil
	}
	highest, known := uint64(0), false
	for _, n := range nodes {
		for _, m := range held.FindAllSubmatch(bytes.Join([][]byte{n.State, n.Log}, []byte("\n")), -1) {
			if seqno, err := strconv.ParseUint(string(m[1]), 10, 64); err == nil {
				highest, known = max(highest, seqno), true
			}
		}
		if seqno, err := strconv.ParseUint(n.Status["wsrep_last_committed"], 10, 64); err == nil {
			highest, known = max(highest, seqno), true
		}
	}
	for _, c := range claims {
		if known && c.seqno > highest || c.seqno == unparsed { // the other nodes may be in other files
			out = append(out, &Node{State: []byte("seqno: " + c.line + "\n")})
		}
	}
	return out
}
