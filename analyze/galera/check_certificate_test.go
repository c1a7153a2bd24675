package galera

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// withCertificate configures a certificate that ends some days after the node's last write.
func withCertificate(t *testing.T, days int) func(*state.Model) {
	written := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: written.AddDate(0, 0, days)}
	der, err := x509.CreateCertificate(nil, template, template, public, private)
	require.NoError(t, err)
	return func(m *state.Model) {
		files := fstest.MapFS{
			"etc/mysql/node.pem": {Data: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})},
		}
		m.StateModified = written
		m.Layout.Server.Provider.SSLCert.V = "/etc/mysql/node.pem"
		m.Certificate = ondisk.NewReader(m.Directory, files).ReadCertificate()
	}
}

func TestExpiredCertificate(t *testing.T) {
	for days, expired := range map[int]bool{-1: true, 1: false} {
		nodes := crashedTogether(t)
		nodes[1].with(withCertificate(t, days))
		c := judged(t, analyze.Options{}, nodes...)[0]
		a := answer.Answer(&c, nil, "", false)
		assert.Equal(t, expired, strings.HasPrefix(a.Headline, "The TLS certificate for replication expired on 2026-02-28."), a.Headline)
		assert.Equal(t, expired, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return strings.HasPrefix(f.Remedy, "Renew") }))
	}
}
