package verify

import (
	"github.com/lastwrite/lastwrite/analyze"
	wesqlondisk "github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// objectStore returns the facts of a copy of WeSQL's object store, nil for any other node. No server starts on such a copy.
func objectStore(n *analyze.Node) *wesqlondisk.StoreFacts {
	if facts, ok := n.Facts.(*wesqlondisk.Facts); ok && n.Role == "objectstore" {
		return facts.ObjectStore
	}
	return nil
}

func rebuildsDataNode(store *wesqlondisk.StoreFacts) (how string, ok bool) {
	if store.RebuildsTo == nil {
		return "cannot rebuild a data node: " + store.RebuildProblem, false
	}
	return "has a snapshot, and the log to rebuild a data node up to entry " + prose.Number(*store.RebuildsTo), true
}
