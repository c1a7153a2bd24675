package serverlog

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestOptionRefused: what 10.11 and Percona 8.0 say to options that they do not
// know. Values stay out: they may be passwords.
func TestOptionRefused(t *testing.T) {
	for text, want := range map[string]string{
		"2026-12-24  3:23:37 0 [ERROR] /usr/sbin/mariadbd: unknown variable 'query-cach-typo=1'\n":                    "query-cach-typo",
		"2026-12-24  3:33:40 0 [ERROR] /usr/sbin/mariadbd: unknown option '--skip-foo'\n":                             "skip-foo",
		"2026-12-24T03:33:40.000000Z 0 [ERROR] [MY-000067] [Server] unknown variable 'wsrep_sst_auth=root:geheim'.\n": "wsrep_sst_auth",
		"2026-12-24  3:33:40 0 [ERROR] /usr/sbin/mariadbd: unknown option '--wsrep_sst_auth: root:geheim'\n":          "",
	} {
		found := read(t, text).Of(OptionRefused)
		if assert.Len(t, found, 1, text) {
			assert.Equal(t, want, found[0].Name)
			assert.Empty(t, found[0].Text)
		}
	}
}
