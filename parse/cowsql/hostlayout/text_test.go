package hostlayout

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/pem"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPatches(t *testing.T) {
	data := "UPDATE nodes SET address = \"10.0.0.1:8443\" WHERE id = 1;\n" +
		"UPDATE nodes SET address = \"[::1]:8443\" WHERE id = 2;\n" +
		"UPDATE core_cluster_members SET address = \"10.0.0.3:7443\" WHERE name = \"member-3\";\n" +
		"-- a comment; with a semicolon\n/* ; */ INSERT INTO config VALUES ('a;b', \"c;d\", [e;f], `g;h`);\n" +
		"UPDATE nodes SET address = \"x\" WHERE id = 1 OR 1"
	p, damage := ParsePatch("patch.global.sql", []byte(data))
	assert.Empty(t, damage)
	assert.Equal(t, 5, p.Statements)
	assert.Equal(t, []string{"10.0.0.1:8443", "[::1]:8443", "10.0.0.3:7443"}, p.Addresses)

	windows, _ := ParsePatch("patch.global.sql", []byte("\xef\xbb\xbf"+strings.ReplaceAll(data, "\n", "\r\n")))
	assert.Equal(t, p, windows)

	p, _ = ParsePatch("patch.local.sql", []byte("DELETE\nFROM config;\nSELECT 'open"))
	assert.Equal(t, 2, p.Statements)

	p, damage = ParsePatch("patch.local.sql", nil)
	assert.Zero(t, p.Statements)
	assert.Empty(t, damage)
	_, damage = ParsePatch("patch.local.sql", make([]byte, maxText+1))
	assert.Len(t, damage, 1)
}

func TestDaemonFiles(t *testing.T) {
	n, damage := parseNamed("daemon.yaml", []byte("name: micro1\naddress: 10.1.1.1:9443\nservers: {}\n"))
	assert.Empty(t, damage)
	assert.Equal(t, "micro1", n.Name.V)
	assert.Equal(t, "10.1.1.1:9443", n.Address.V)

	cert := "-----BEGIN CERTIFICATE-----\nMIIB0TCCAVegAwIBAgIQ\n-----END CERTIFICATE-----\n"
	n, damage = parseNamed("truststore/micro1.yaml", []byte("name: micro1\naddress: 10.1.1.1:9443\ncertificate: |\n  "+strings.ReplaceAll(strings.TrimSpace(cert), "\n", "\n  ")+"\n"))
	assert.Empty(t, damage)
	assert.Equal(t, "10.1.1.1:9443", n.Address.V)
	_, damage = parseNamed("truststore/x.yaml", []byte("certificate: x\n"))
	assert.Len(t, damage, 2)

	init, damage := ParseInit("init.yaml", []byte("Address: 10.0.0.1:9000\nCluster:\n- 10.0.0.2:9000\n- 10.0.0.3:9000\n"))
	assert.Empty(t, damage)
	require.Len(t, init.Cluster, 2)
	assert.Equal(t, "10.0.0.3:9000", init.Cluster[1].V)
	_, damage = ParseInit("init.yaml", []byte("Address: a\nCluster:\n- {a: b}\n"))
	assert.Len(t, damage, 1)
	address, damage := ParseUpdate("update.yaml", []byte("Address: 10.0.0.9:9000\n"))
	assert.Empty(t, damage)
	assert.Equal(t, "10.0.0.9:9000", address.V)
}

func TestCertificates(t *testing.T) {
	public := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte("public bytes")})
	private := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: []byte("secret bytes")})
	sum := sha256.Sum256([]byte("public bytes"))
	c, damage := ParseCertificate("cluster.crt", append(private, public...))
	assert.Empty(t, damage)
	assert.Equal(t, Certificate{File: "cluster.crt", Fingerprint: hex.EncodeToString(sum[:])}, c)
	_, damage = ParseCertificate("cluster.crt", private)
	require.Len(t, damage, 1)
	assert.NotContains(t, damage[0].String(), "secret")
}
