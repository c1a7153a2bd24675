package state

import (
	"cmp"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// A Version is a row of the table nodes in the global database of Incus and
// LXD: what a member said of itself when it was last started. As long as two
// differ, the daemons of all members wait (lxc/incus internal/server/db
// cluster/open.go checkClusterIsUpgradable).
type Version struct {
	Name       string `json:"name"`
	Address    string `json:"address"`
	Schema     int64  `json:"schema"`
	Extensions int64  `json:"extensions"` // of the API

	Certificate string `json:"certificate,omitempty"` // fingerprint of its server.crt, as the others know it
	IsPending   bool   `json:"pending,omitempty"`     // its join has not finished, and the daemons do not list it
}

// GlobalDatabase is the database that Incus and LXD replicate.
const GlobalDatabase = "db.bin"

// Servers among the certificates that are trusted: in the table certificates of Incus
// and older releases of LXD (internal/server/certificate/certificate.go), and in
// identities of newer ones (lxd/db/cluster/identities.go).
const (
	serverCertificate = 2
	serverIdentity    = 3
)

// pendingState is the column state of a member that was accepted and has not joined (lxc/incus internal/server/db/node.go ClusterMemberStatePending).
const pendingState = 1

// VersionsIn returns the rows of the table nodes, each with the certificate of its member.
func VersionsIn(tables map[string][]sqlite.Row) []Version {
	certificates := map[string]string{} // by the name of the member
	take := func(table, fingerprint string, server int64) {
		for _, row := range tables[table] {
			if name, ok := row["name"].(string); ok && row["type"] == server {
				certificates[name], _ = row[fingerprint].(string)
			}
		}
	}
	take("certificates", "fingerprint", serverCertificate)
	take("identities", "identifier", serverIdentity)
	var out []Version
	for _, row := range tables["nodes"] {
		var v Version
		v.Name, _ = row["name"].(string)
		v.Address, _ = row["address"].(string)
		v.Schema, _ = row["schema"].(int64)
		v.Extensions, _ = row["api_extensions"].(int64)
		v.IsPending = row["state"] == int64(pendingState)
		v.Certificate = certificates[v.Name]
		out = append(out, v)
	}
	return out
}

// ListedAs is the name that the global database has for a member's address.
func (m *Model) ListedAs(address string) string {
	return cmp.Or(lists.First(m.Versions, func(v Version) bool { return v.Address == address }).Name, address)
}
