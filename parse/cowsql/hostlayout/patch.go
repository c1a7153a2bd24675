package hostlayout

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// A Patch is a patch.local.sql or patch.global.sql: statements that the next
// start of the daemon runs and then deletes. A file that is still there means
// that a repair was prepared and the daemon has not started since.
type Patch struct {
	File       string   `json:"file"`
	Statements int      `json:"statements"`
	Addresses  []string `json:"addresses"` // that statements give to members; other statements are not kept
}

// addressUpdate matches the statement with which a recovery gives a member a new
// address, a text that the programs quote with Go's %q: Incus and LXD
// (internal/server/cluster/recover.go Reconfigure), microcluster
// (internal/recover/recover.go writeGlobalMembersPatch).
var addressUpdate = regexp.MustCompile(`^UPDATE (?:nodes|core_cluster_members) SET address = ("(?:[^"\\]|\\.)*") WHERE (?:id = [0-9]{1,20}|name = "(?:[^"\\]|\\.)*")$`)

// EncodePatch returns the patch.global.sql that gives members their addresses in
// the global database; nil for a product that has no list of members there.
func EncodePatch(product string, members []Node) []byte {
	var out []byte
	for _, n := range members {
		switch {
		case product == Incus || product == LXD:
			out = fmt.Appendf(out, "UPDATE nodes SET address = %q WHERE id = %d;\n", n.Address.V, n.ID.V)
		case OnMicrocluster(product):
			out = fmt.Appendf(out, "UPDATE core_cluster_members SET address = %q WHERE name = %q;\n", n.Address.V, n.Name.V)
		}
	}
	return out
}

// ParsePatch counts the statements of a patch file, each of which ends its line,
// and reads the address changes among them.
func ParsePatch(file string, data []byte) (Patch, []parse.Damage) {
	p := Patch{File: file}
	if len(data) > maxText {
		return p, []parse.Damage{tooLarge(file, maxText)}
	}
	text, _ := io.ReadAll(plain.Decoded(bytes.NewReader(data))) // memory can be read
	lines := strings.ReplaceAll(string(text), "\r\n", "\n")
	for statement := range strings.SplitSeq(comment.ReplaceAllString(lines, ""), ";\n") {
		statement = strings.TrimSuffix(strings.TrimSpace(statement), ";")
		if match := addressUpdate.FindStringSubmatch(statement); match != nil {
			if address, err := strconv.Unquote(match[1]); err == nil {
				p.Addresses = append(p.Addresses, address)
			}
		}
		if statement != "" {
			p.Statements++
		}
	}
	return p, nil
}

// comment matches a line that is one, or a longer comment.
var comment = regexp.MustCompile(`(?m)^\s*--.*$|(?s:/\*.*?\*/)`)
