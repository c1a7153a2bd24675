package state

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// rearrange brings evidence of the first bundles into today's order: the layout of
// the host was an object within another one.
func rearrange(old map[string]any) {
	if layout, ok := old["Layout"].(map[string]any); ok {
		old["Layout"] = layout["Application"]
	}
}

// Recall implements analyze.Reading: it restores what Evidence stored in a bundle.
func (r *Reading) Recall(data []byte) error {
	var k Evidence
	if err := analyze.DecodeOldEvidence(data, evidenceSchema, rearrange, &k); err != nil {
		return err
	}
	r.siblings = nil
	for _, s := range k.Siblings {
		own := Evidence{Files: s.Files, Layout: s.Layout, Product: k.Product, Versions: s.Versions, Database: s.Database, Summary: s.Summary, Pages: s.Pages}
		if err := r.AddSibling(s.Data).restore(&own); err != nil {
			return fmt.Errorf("%s: %w", s.Data, err)
		}
	}
	return r.restore(&k)
}

func (r *Reading) restore(k *Evidence) error {
	if k.Layout == nil {
		return errors.New("the host layout is missing")
	}
	r.layout = &layout{Application: k.Layout, Name: k.Product, Stale: k.Stale, Note: k.Note, Etcd: k.Etcd}
	r.kept, r.versions, r.database = true, k.Versions, k.Database
	r.summary = k.Summary
	if old := k.Summary.Malformed; old != nil && old.IntactSum != 0 && (!old.IsDumpIntact || old.IsDumpOlder) {
		r.summary.Found = []FoundState{{IsProven: true, IsOnOwnLog: true, HasLaterRest: true, End: old.IntactAt, Sum: old.IntactSum, Holds: k.Summary.Holds}}
	}
	if r.digests = k.Pages; k.Pages != nil && len(k.Pages.Indexes) != len(k.Pages.Sums) {
		return errors.New("the page digests do not match their indexes")
	}
	for _, name := range slices.Sorted(maps.Keys(k.Files)) {
		x := k.Files[name]
		if x == nil {
			return fmt.Errorf("%s: its evidence is missing", name)
		}
		if err := x.unpack(); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		x.Name = nameOf(name)
		if x.Name.Kind == cowsql.KindOther && x.Segment != nil { // only its content showed that it is a segment
			x.Name.Kind = cowsql.KindMoved
		}
		if x.Name.Kind == cowsql.KindMoved { // its entries may have other indexes than its name says
			x.Name = x.Placed().Name
		}
		r.Files[name] = &x.File
	}
	return r.consistent()
}
