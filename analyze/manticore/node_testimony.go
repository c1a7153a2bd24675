package manticore

import (
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/audit"
)

// Testify implements audit.Directory. It states what was read, and uses nothing that the judge has concluded.
func (h *host) Testify(cluster string) (t audit.Testimony) {
	p := lists.First(h.Parts, func(p *part) bool { return p.Name == cluster })
	if p == nil {
		return t
	}

	t.Overwrites = h.loggedOverwrites()
	t.Epoch = uint64(max(p.Entry.Epoch, 0))
	for _, name := range slices.Sorted(slices.Values(p.Stored)) {
		if table := h.Tables[name]; table != nil && table.Known {
			t.Tables = append(t.Tables, audit.Table{Table: name, Commits: uint64(max(table.Whole, 0))})
		}
	}

	if p.View != nil && p.View.Complete {
		t.ID = provider.ProcessID(p.View.MyUUID)
		t.Views = make([]audit.View, 1)
		for _, member := range p.View.Members {
			t.Views[0].Members = append(t.Views[0].Members, audit.Member{ID: provider.ProcessID(member.UUID), Commits: true})
		}
	}
	if !provider.HasHistory(p.State) {
		return t
	}

	// After a crash only the TIDs are witnesses: the position in shared memory can be ahead of the tables.
	t.History = p.State.UUID.String()
	t.HasLeft = provider.HasPosition(p.State) && p.View == nil
	if t.HasLeft {
		t.Witnesses = []audit.Witness{{Source: audit.StateFile, Index: uint64(p.State.Seqno)}}
	}
	if p.Cache != nil && p.Cache.UUID == t.History {
		t.Entries = provider.Entries(p.Cache.Own)
	}
	return t
}

// loggedOverwrites returns the recent state transfers that took the node to a lower position.
func (h *host) loggedOverwrites() (overwrites []audit.Overwrite) {
	if h.Journal == nil || len(h.Journal.Lines) == 0 {
		return nil
	}
	end, _ := time.Parse(logTime, h.Journal.Lines[len(h.Journal.Lines)-1].Time)

	for _, line := range h.Journal.Lines {
		var from, to uint64
		if _, err := fmt.Sscanf(line.Text, "WARNING: moving position backwards: %d -> %d", &from, &to); err != nil {
			continue
		}
		if at, _ := time.Parse(logTime, line.Time); end.Sub(at) <= audit.OverwriteNotice {
			overwrites = append(overwrites, audit.Overwrite{Source: audit.ServerLog, From: from})
		}
	}
	return overwrites
}
