package ondisk

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// Recall implements analyze.Reading: it restores what Evidence stored in a bundle.
func (r *Reading) Recall(data []byte) error {
	var k Evidence
	if err := analyze.DecodeOldEvidence(data, evidenceSchema, rearrange, &k); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(k.Files)) {
		if f := k.Files[name]; f == nil || *f == (File{}) {
			return fmt.Errorf("%s: its evidence is missing", name)
		}
	}
	r.Files = k.Files
	r.isRecalled = true
	return nil
}

// rearrange brings evidence of the first bundles into today's order: it had a list
// of files for each kind.
func rearrange(old map[string]any) {
	files := map[string]any{}
	for list, kind := range map[string]string{
		"Configs": "Config", "Metas": "LogList", "Logs": "Log", "Tables": "Table", "Memory": "Memory",
		"Confs": "Conf", "Journal": "Journal", "States": "State", "Views": "View", "Caches": "Cache",
	} {
		named, _ := old[list].(map[string]any)
		for name, parsed := range named {
			if wrapped, ok := parsed.(map[string]any); ok && kind == "Cache" {
				parsed = wrapped["Cache"]
			}
			if kind == "Log" {
				widenDigests(parsed)
			}
			files[name] = map[string]any{kind: parsed}
		}
	}
	old["Files"] = files
}

// The digests of a transaction log were packed without the documents of each
// transaction: the transaction, its size and checksum, and one byte that says
// whether it holds data.
const (
	oldDigest  = 8 + 4 + 4 + 1
	noDocument = "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" // ID and number, not known
)

func widenDigests(log any) {
	file, _ := log.(map[string]any)
	tables, _ := file["Tables"].([]any)
	for _, t := range tables {
		table, _ := t.(map[string]any)
		digests, _ := table["Digests"].(map[string]any)
		text, _ := digests["Base64"].(string)
		packed, err := base64.StdEncoding.DecodeString(text)
		if err != nil || len(packed)%oldDigest != 0 {
			continue // Digests.UnmarshalJSON refuses it
		}
		wide := []byte{}
		for ; len(packed) > 0; packed = packed[oldDigest:] {
			wide = append(wide, packed[:oldDigest-1]...)
			wide = append(wide, noDocument...)
			wide = append(wide, packed[oldDigest-1])
		}
		table["Digests"] = map[string]any{"step": digests["Step"], "base64": wide}
	}
}

// completeReply derives the state from the stored variables. Bundles of earlier releases can lack it.
func (h *Host) completeReply() {
	seen := &h.Node.Observed
	if seen.Facts == nil || seen.Facts.Reply == nil || seen.Facts.Reply.State != "" {
		return
	}

	facts, reply := *seen.Facts, *seen.Facts.Reply // the originals belong to the input
	reply.State = nodestate.ManticoreState(reply.Values)
	facts.Reply = &reply
	seen.Facts = &facts
}

// storedCensus returns the Census of a table. Bundles of earlier releases can have a Rewind without any contradicted
// document on a member, which may have received the table. That is only a doubt.
func (h *Host) storedCensus(name string) *Census {
	stored := h.Files.At(h.Tables[name].Base + ".meta").Census
	if stored == nil || stored.Rewind == nil || stored.Rewind.Documents > 0 {
		return stored
	}
	origin := h.logOrigin(name)
	if origin.isOwn() && origin.mayFollowMerge {
		return stored
	}

	census := *stored
	census.Rewind = nil
	census.IsUncertain = origin.isOwn() || origin.mayFollowMerge
	return &census
}
