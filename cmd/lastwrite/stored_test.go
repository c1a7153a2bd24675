package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestStoredBundles opens bundles of earlier versions, as they lie in tickets:
// testdata/stored has a directory for each commit of main that changed the format,
// and docs/dev/formats.md lists them.
func TestStoredBundles(t *testing.T) {
	for bundle, want := range map[string]string{
		"360590e/cowsql":    "n1 1^76, n2 1^76, n3 1^76",
		"360590e/galera":    "node1 a878c32f-e605-11f1-9b56-ee9c6a35fffa:471, node2 a878c32f-e605-11f1-9b56-ee9c6a35fffa:362, node3 a878c32f-e605-11f1-9b56-ee9c6a35fffa:471",
		"360590e/manticore": "n1 d3351488-e609-11f1-b250-db4ae6113022:15, n2 d3351488-e609-11f1-b250-db4ae6113022:26, n3 d3351488-e609-11f1-b250-db4ae6113022:26",
		"360590e/wesql":     "no-ibdata1 2^986, no-mysql-ibd 2^984, only-log 2^984",
		"3a63614/excerpts":  "node1 63162fcd-e604-11f1-b617-1e0bf65a9bc5:672, node2 63162fcd-e604-11f1-b617-1e0bf65a9bc5:673, node3 63162fcd-e604-11f1-b617-1e0bf65a9bc5:674",
		"3a63614/strict":    "anonmszfcns1 63162fcd-e604-11f1-b617-1e0bf65a9bc5:672, anonmszfcns2 63162fcd-e604-11f1-b617-1e0bf65a9bc5:673, anonmszfcns3 63162fcd-e604-11f1-b617-1e0bf65a9bc5:674",
		"e556880/cowsql":    "n1 1^76, n2 1^76, n3 1^76",
		"e556880/galera":    "garbd -, node1 ed6a3227-e606-11f1-ac19-0b5bd38b3830:237, node2 ed6a3227-e606-11f1-ac19-0b5bd38b3830:238",
		"e556880/manticore": "n1 f0f4bb30-e609-11f1-bec5-42e34c715013:36, n2 f0f4bb30-e609-11f1-bec5-42e34c715013:36, n3 f0f4bb30-e609-11f1-bec5-42e34c715013:21",
		"e556880/wesql":     "node1 3^19, node2 3^23, node3 3^22",
	} {
		t.Run(bundle, func(t *testing.T) {
			ranked := output(t, ".", "lastwrite rank --quiet "+filepath.Join("testdata", "stored", filepath.FromSlash(bundle)+".tar.zst")+" | cut -f 2,3 | sort")
			assert.Equal(t, want, strings.ReplaceAll(strings.Join(ranked, ", "), "\t", " "))
		})
	}
}

func TestStoredVerdictsOnBackups(t *testing.T) {
	lines := strings.Join(output(t, ".", "lastwrite verify testdata/stored/3f44c259/backups.tar.zst"), "\n")
	assert.Regexp(t, `(?s)seqno 41.*pass +\S*inc2.*pass +\S*inc1.*pass +\S*full`, lines)
}
