package secret_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/secret"
)

func TestRedact(t *testing.T) {
	for line, want := range map[string]string{
		`Query: 'CREATE USER a IDENTIFIED BY 'x1y2z3'', Error_code: 1396`:  `Query: 'CREATE USER a IDENTIFIED BY [redacted]`,
		`GRANT ALL ON *.* TO a IDENTIFIED VIA ed25519 USING 'x1y2z3' WITH`: `GRANT ALL ON *.* TO a IDENTIFIED VIA ed25519 USING [redacted] WITH`,
		`SET PASSWORD FOR 'a'@'%' = 'x1y2z3';`:                             `SET PASSWORD FOR 'a'@'%' = [redacted];`,
		`wsrep_sst_xtrabackup --role 'donor' --auth 'sst:x1y2z3' --gtid 7`: `wsrep_sst_xtrabackup --role 'donor' --auth [redacted] --gtid 7`,
		`unknown variable 'wsrep_sst_auth=sst:x1y2z3'`:                     `unknown variable 'wsrep_sst_auth=[redacted]`,
		`Access denied for user 'sst'@'localhost' (using password: YES).`:  `Access denied for user 'sst'@'localhost' (using password: YES).`,
	} {
		assert.Equal(t, want, secret.Redact(line))
		assert.Equal(t, want, secret.Redact(want), "a second pass changes nothing")
	}
}
