package report_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/report"
)

func encode(t *testing.T, d *report.Document) string {
	t.Helper()
	data, err := json.Marshal(d)
	require.NoError(t, err)
	return string(data)
}

// site returns a report in which names are where they may be.
func site(quotes ...string) *report.Document {
	node := func(name, address string) *analyze.Node {
		return &analyze.Node{
			Name: name, Path: "/backup/" + name, System: "galera", Product: "mariadb",
			Identity: analyze.Identity{Address: address},
			Position: analyze.Position{History: "h", Index: 4, Bound: analyze.Exact},
			Start:    analyze.Start{Outcome: analyze.Refuses, Error: "no route to " + address},
			Facts:    map[string]any{"peer": "db-b.example.net:4567", "tables": []string{"payroll", "posts"}},
			Names:    []analyze.Name{{Kind: analyze.TableName, Text: "payroll"}, {Kind: analyze.DatabaseName, Text: "hr"}, {Kind: analyze.HostName, Text: "db-b.example.net:4567"}},
		}
	}
	c := analyze.Cluster{
		ID: "galera-1", System: "galera", Name: "acme",
		Verdict: analyze.Verdict{Decided: true, MostRecent: []string{"alpha"}, Recommended: "alpha", Missing: []string{"10.9.8.7:4567"}},
		Nodes:   []*analyze.Node{node("alpha", "db-a.example.net:4567"), node("beta", "[fd00::12]:4567")},
		Plans:   []analyze.Plan{{ID: "continue-from-alpha", Commands: []analyze.Command{{Node: "alpha", Run: "ssh 10.9.8.7 rm /var/lib/mysql/hr/payroll.ibd"}}}},
	}
	for _, q := range quotes {
		c.Findings = append(c.Findings, analyze.Finding{ID: "LWG001", Severity: analyze.Error, Node: "alpha", Detail: "alpha's quote", Evidence: []analyze.Evidence{{Node: "alpha", Quote: q}}})
	}
	return report.New(report.Tool{Name: "lastwrite"}, nil, []analyze.Cluster{c}, nil, noCatalog{})
}

type noCatalog struct{}

func (noCatalog) Lookup(string) (title, severity, docs string, ok bool) { return "", "", "", false }

func TestSecretsAreRedacted(t *testing.T) {
	const planted = "Tr0ub4dor"
	for _, quote := range []string{
		"wsrep_sst_auth=sst:Tr0ub4dor", `--wsrep_sst_auth="sst:Tr0ub4dor x"`, "password = Tr0ub4dor", `"password": "Tr0ub4dor"`,
		"CREATE USER a IDENTIFIED BY 'Tr0ub4dor'", "SET PASSWORD FOR a = PASSWORD('Tr0ub4dor')",
		"ALTER USER a IDENTIFIED WITH mysql_native_password BY 'Tr0ub4dor'",
		"https://root:Tr0ub4dor@db.example/x", "Authorization: Bearer Tr0ub4dor.Tr0ub4dor",
		"-----BEGIN RSA PRIVATE KEY-----\nTr0ub4dor\n-----END RSA PRIVATE KEY-----", "-----BEGIN PRIVATE KEY-----\nTr0ub4dor",
		"AWS_SECRET_ACCESS_KEY=Tr0ub4dor", "file_key_management_filekey=Tr0ub4dor", "controller_secret: Tr0ub4dor",
	} {
		assert.Contains(t, encode(t, site(quote).Redacted(report.RedactNone)), planted)
		for _, r := range []report.Redaction{report.RedactValues, report.RedactStrict} {
			assert.NotContains(t, encode(t, site(quote).Redacted(r)), planted, quote)
		}
	}
}

func TestPlainTextIsKept(t *testing.T) {
	for _, quote := range []string{
		"stored 89a1897f, computed 0bad0bad", "seqno: -1", "safe_to_bootstrap: 1", "uuid:    6f1c2f0e-c6a1-11f0-9d3c-2b1f5a3f7a11",
		"[ERROR] WSREP: It may not be safe to bootstrap the cluster from this node.", "10.11.19-MariaDB", "at 12:30:15",
		"raft_start(): io: closed segment 0000000000000076-0000000000000113 is past last snapshot",
	} {
		assert.Contains(t, encode(t, site(quote).Redacted(report.RedactValues)), quote)
		assert.Contains(t, encode(t, site(quote).Redacted(report.RedactStrict)), quote)
	}
}

func TestStrictRedaction(t *testing.T) {
	const quote = "beta said: payroll_old and hr.payroll at 10.9.8.7, alpha.ibd on zqhost"
	d := site(quote)
	out := encode(t, d.Redacted(report.RedactStrict))
	for _, name := range []string{"alpha", "acme", "10.9.8.7", "fd00", "payroll", "/hr/", "zqhost"} {
		assert.NotContains(t, out, name)
	}
	hide := d.Redactor(report.RedactStrict).Text
	for _, want := range []string{
		`"continue-from-` + hide("alpha"), `"name":"` + hide("acme"), `"history":"h"`, `"galera"`, `"severity":"error"`,
		"no route to [2001:db8:", `"kind":"pseudonyms"`, `"code":"ticket-`,
	} {
		assert.Contains(t, out, want)
	}
	assert.Equal(t, "/var/lib/mysql/"+hide("hr")+"/"+hide("payroll")+".ibd", hide("/var/lib/mysql/hr/payroll.ibd"))
	assert.NotContains(t, out, "rm /var/lib/mysql", "a command with pseudonyms must not reach a host")
	assert.Contains(t, encode(t, d), "rm /var/lib/mysql")
	assert.Equal(t, out, encode(t, site(quote).Redacted(report.RedactStrict)))
	assert.NotEqual(t, hide("acme"), site("another site").Redactor(report.RedactStrict).Text("acme"), "a guess cannot be tested")
	assert.Contains(t, encode(t, d), "alpha", "the report itself stays as it is")
}

// TestKey gives the names back to those who have the key.
func TestKey(t *testing.T) {
	d := site("beta said: hr.payroll at 10.9.8.7")
	r := d.Redactor(report.RedactStrict)
	r.Document(d)
	for _, name := range []string{"alpha", "acme", "payroll", "10.9.8.7", "db-b.example.net:4567"} {
		assert.Contains(t, r.Key(), r.Text(name)+"\t"+name+"\n")
	}
	assert.Empty(t, d.Redactor(report.RedactValues).Key())
}

type inner struct {
	Text string
	word string
}

type kind string

type outer struct {
	inner
	Kind    kind
	Kept    string `redact:"keep"`
	Nil     []string
	Empty   []string
	Bytes   []byte
	Map     map[string]*inner
	Pointer *string
	Time    time.Time
}

// TestValue: a field of evidence needs no declaration to be redacted.
func TestValue(t *testing.T) {
	v := outer{
		inner: inner{"zqa", "zqa"}, Kind: "zqa", Kept: "zqa", Empty: []string{}, Bytes: []byte("x"),
		Map: map[string]*inner{"zqb": {Text: "zqa"}, "z": nil}, Pointer: new("zqb"), Time: time.Unix(1, 0),
	}
	r := site().Redactor(report.RedactStrict)
	want := v
	want.Text = r.Text("zqa")
	want.Kind = kind(want.Text)
	want.Map = map[string]*inner{r.Text("zqb"): {Text: want.Text}, "z": nil}
	want.Pointer = new(r.Text("zqb"))
	assert.NotEqual(t, v.Text, want.Text)
	assert.Equal(t, want, r.Value(v))
	assert.Equal(t, "zqb", *v.Pointer)
	assert.Equal(t, "zqa", v.Map["zqb"].Text)
}

func TestCommandsAreNotTakenForSecrets(t *testing.T) {
	const run = `kubectl run --overrides '{"imagePullSecrets":[],"hostNetwork":false}'`
	d := site()
	d.Clusters[0].Plans[0].Commands[0].Run = run
	assert.Equal(t, run, d.Redacted(report.RedactValues).Clusters[0].Plans[0].Commands[0].Run)
}

func TestKeysOfADatastoreAreRowValues(t *testing.T) {
	d := site()
	d.Clusters[0].Usage = &analyze.DatabaseUsage{Keys: []analyze.UsageShare{{Kind: "lease", Name: "shop/private", Rows: 7}}}

	assert.NotContains(t, encode(t, d.Redacted(report.RedactValues)), "private")
	assert.NotContains(t, encode(t, d.Redacted(report.RedactStrict)), "private")
	assert.Contains(t, encode(t, d.Redacted(report.RedactNone)), "shop/private")
}
