package report

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/report/pseudonym"
)

// A Redaction says what a report is to be rid of.
type Redaction string

// The redactions.
const (
	RedactNone   Redaction = "none"
	RedactValues Redaction = "values" // passwords, keys and tokens in what is quoted
	RedactStrict Redaction = "strict" // those, and every token that is not known to be safe
)

// Redactions returns all of them, mildest first.
func Redactions() []Redaction { return []Redaction{RedactNone, RedactValues, RedactStrict} }

// SiteNames returns the names of hosts, clusters, backups, databases and tables that the analysis has met.
func (d *Document) SiteNames() []analyze.Name {
	var names analyze.Names
	for _, in := range d.Inputs {
		names.Add(analyze.HostName, in.Node)
	}
	if d.Backups != nil {
		for _, b := range d.Backups.Entries {
			names.Add(analyze.ClusterName, b.Name)
		}
		for _, s := range d.Backups.Series {
			names.Add(analyze.DatabaseName, s.Database)
		}
		names.Add(analyze.ClusterName, d.Backups.Ignored...)
		for _, name := range d.Backups.Names {
			names.Add(name.Kind, name.Text)
		}
	}
	for i := range d.Clusters {
		c := &d.Clusters[i]
		names.Add(analyze.ClusterName, c.Name)
		names.Add(analyze.HostName, c.Verdict.Missing...)
		addAuditedNames(&names, c.Audit)
		for _, n := range c.Nodes {
			names.Add(analyze.HostName, n.Name, n.Identity.Name, n.Identity.Address)
			if facts := n.Observed.Facts; facts != nil {
				names.Add(analyze.HostName, facts.HostName)
			}
			for _, name := range n.Names {
				names.Add(name.Kind, name.Text)
			}
		}
	}
	return names.List
}

// addAuditedNames adds the tables and the members of a ledger, which the rest of a report may not mention.
func addAuditedNames(names *analyze.Names, record *audit.Record) {
	if record == nil {
		return
	}

	for _, n := range record.Ledger.Nodes {
		names.Add(analyze.HostName, n.Alias)
		for _, t := range n.Tables {
			names.Add(analyze.DatabaseName, t.Database)
			names.Add(analyze.TableName, t.Table)
		}
		for _, m := range analyze.Gather(n.Views, func(v audit.View) []audit.Member { return v.Members }) {
			names.Add(analyze.HostName, m.Name, m.Address)
		}
	}
}

// newPseudonyms returns a table that knows the names, so it also hides those that are ordinary words.
func newPseudonyms(names []analyze.Name, key []byte) *pseudonym.Table {
	table := pseudonym.NewTable(key)
	hasDatabases := slices.ContainsFunc(names, func(n analyze.Name) bool { return n.Kind == analyze.DatabaseName }) // Manticore has none
	for _, name := range names {
		switch {
		case name.Kind == analyze.DatabaseName:
			table.AddDatabase(name.Text)
		case name.Kind == analyze.TableName && hasDatabases, name.Kind == analyze.ColumnName:
			table.AddTable(name.Text)
		case name.Kind == analyze.HostName:
			table.AddName(withoutPort(name.Text))
		default:
			table.AddName(name.Text)
		}
	}
	return table
}

// withoutPort returns the host of an address, and "" for an IP address, which needs no declaration.
func withoutPort(address string) string {
	host := address
	if at := strings.LastIndexByte(address, ':'); at > 0 && (strings.Count(address, ":") == 1 || address[at-1] == ']') {
		host = strings.Trim(address[:at], "[]")
	}
	if _, err := netip.ParseAddr(host); err == nil {
		return ""
	}
	return host
}
