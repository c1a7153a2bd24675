package recovery

import (
	"path"
	"slices"
	"strings"
)

// A Reason says why a file of a node is not copied into a repaired directory.
type Reason string

// The reasons.
const (
	Secret  Reason = "a key or password: put it back from the host"
	Process Reason = "belongs to a process that is gone"
	Options Reason = "an option file, which may hold passwords"
	Rebuilt Reason = "made again at the next start"
	Over    Reason = "belongs to a state transfer that is over"
)

// A pattern names files by their base names, in which one star stands for any text.
type pattern struct {
	reason Reason
	names  []string
}

// leftOut is the one table of what no copy holds. The first match counts.
var leftOut = []pattern{
	{Secret, []string{
		"*-key.pem", "private_key.pem", "server.pem", "*.key", "*.p12", "*.pfx", "*.jks", "*.keystore",
		"keyring", "keyring_file", "keyring*.json", "component_keyring*", "keys.enc", "keyfile.enc", "keyfile", "keyfile.txt", "keys", "*keys.txt", ".keyfile",
		".mylogin.cnf", ".my.cnf", "debian.cnf", "auth.json", "searchd.log.auth", "credentials", "agent.conf", "system-identity", "*.env", ".env",
	}},
	{Options, []string{"*.cnf", "my.ini"}},
	{Process, []string{"*.pid", "*.sock", "*.sock.lock", "*.lock", "*.socket"}},
	{Rebuilt, []string{"ibtmp1"}},
	{Over, []string{"rsync_sst.conf", "sst_in_progress", "rsync_sst_complete"}},
}

// LeftOut tells by a file's name why it is not copied into a repaired directory; ok
// is false if it is copied. Families have more such rules, for their own files.
func LeftOut(name string) (why Reason, ok bool) {
	base := strings.ToLower(path.Base(name))
	if base == "auto.cnf" { // no option file: it has the UUID of a MySQL server, and no passwords
		return "", false
	}
	for _, p := range leftOut {
		if slices.ContainsFunc(p.names, func(pattern string) bool { return matchesName(pattern, base) }) {
			return p.reason, true
		}
	}
	return "", false
}

// matchesName reports whether name matches a pattern with at most one star. It runs for every file and pattern, where path.Match is too slow.
func matchesName(pattern, name string) bool {
	prefix, suffix, hasStar := strings.Cut(pattern, "*")
	if !hasStar {
		return name == pattern
	}
	rest, ok := strings.CutPrefix(name, prefix)
	return ok && strings.HasSuffix(rest, suffix)
}

// IsSecret reports whether a file holds keys or passwords, by its name. Such a
// file is not copied, and nothing that it holds is printed.
func IsSecret(name string) bool {
	why, ok := LeftOut(name)
	return ok && (why == Secret || why == Options)
}
