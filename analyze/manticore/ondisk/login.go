package ondisk

import (
	"path"
	"slices"
)

// withoutTLS is for the client's connection to its own host. With a password, the client of MariaDB 11.8 demands TLS, and fails
// with ERROR 2026 on a searchd without a certificate (measured on Debian 13). "loose" is for clients that lack the option.
const withoutTLS = " --loose-skip-ssl"

// HasAuthFile reports whether authentication is or was on. A server with a data_dir has its users in no other place
// (src/auth/auth_common.cpp AuthGetPath).
func (h *Host) HasAuthFile() bool { return h.Has(path.Join(h.Data, "auth.json")) }

// mayRequireLogin also counts a replication user, because a copy may leave auth.json out.
func (h *Host) mayRequireLogin() bool {
	hasUser := func(p *Part) bool { return p.Entry != nil && p.Entry.User != "" && p.Entry.User != "root" }
	return h.HasAuthFile() || slices.ContainsFunc(h.Parts, hasUser)
}
