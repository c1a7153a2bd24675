package inventory

import (
	"strings"

	"github.com/lastwrite/lastwrite/parse/sqlite"
)

// kineTable has one row for each revision of a key (canonical/k8s-dqlite pkg/backend/sqlite).
const kineTable = "kine"

type revision struct {
	id        int64
	isDeleted bool
	content   uint64
}

// kineKeys has the last revision of each key.
type kineKeys map[string]revision

func (keys kineKeys) add(row sqlite.Row) {
	key := text(row["name"])
	if id := number(row[sqlite.RowID]); id > keys[key].id {
		keys[key] = revision{id, number(row["deleted"]) != 0, digest(row["value"])}
	}
}

// addKubernetesObjects adds the keys of the form /registry/[GROUP/]RESOURCE/[NAMESPACE/]NAME.
func (v *Inventory) addKubernetesObjects(keys kineKeys) {
	for key, last := range keys {
		v.LastIDs[kineTable] = max(v.LastIDs[kineTable], last.id)
		rest, isObject := strings.CutPrefix(key, "/registry/")
		resource, name, _ := strings.Cut(rest, "/")
		if !isObject || last.isDeleted || name == "" {
			continue
		}
		switch resource {
		case "events", "leases", "masterleases": // they expire by themselves
		case "namespaces", "deployments", "statefulsets", "daemonsets", "pods", "secrets", "configmaps", "persistentvolumes", "persistentvolumeclaims":
			v.Objects[Object{Kind: strings.TrimSuffix(resource, "s"), Name: name}] = last.content
		default: // a kind is shown in redacted reports, so it is never taken from a row
			v.Objects[Object{Kind: "other object", Name: rest}] = last.content
		}
	}
}
