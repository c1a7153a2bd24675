package catalogue

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/sieve"
)

// An origin is what is known about the program that printed a line.
type origin struct {
	family    string // "" if unknown
	product   string // within the family; "" if unknown
	likely    string // the family, or the one whose format the line has
	isForeign bool   // the line is about a program that has no pages
}

type originRule struct {
	family, product string
	rule            *sieve.Rule
}

var tagSet, signatureSet, nameSet, formatSet sieve.Set

// tags identify a program by its syslog tag or its unit. WeSQL's server is called mysqld too.
var tags = []originRule{
	{"manticore", "", tagSet.Rule(`^(searchd|manticore)`)},
	{"wesql", "", tagSet.Rule(`^wesql`)},
	{"cowsql", "incus", tagSet.Rule(`^(snap\.)?(incus|lxd)`)},
	{"cowsql", "microk8s", tagSet.Rule(`microk8s|k8s-dqlite|kubelite`)},
	{"cowsql", "microcluster", tagSet.Rule(`microceph|microovn|microcloud`)},
	{"cowsql", "k3s", tagSet.Rule(`^k3s`)},
	{"cowsql", "juju", tagSet.Rule(`^jujud`)},
	{"galera", "pacemaker", tagSet.Rule(`^galera\(`)},
	{"galera", "", tagSet.Rule(`maria|mysql|galera|garb|wsrep|innobackup`)},
}

// signatures are prefixes that only one program prints. They outrank names, which also occur in paths and tables.
var signatures = []originRule{
	{"manticore", "", signatureSet.Rule(`(^\[?|\[)\w{3} \w{3} +\d+ [\d:.]+ \d{4}\]? \[\d+\]`)},
	{"galera", "server", signatureSet.Rule(`\[(note|warning|error)\] (wsrep|innodb|mariadbd|slave sql):|\] \[(galera|wsrep)\] |wsrep_sst: \[`)},
}

// names occur anywhere in a message. The first rule that matches decides.
var names = []originRule{
	{"manticore", "", nameSet.Rule(`manticore|searchd|binlog: (table|index|replay|finished|commit)`)},
	{"wesql", "", nameSet.Rule(`wesql|smartengine|consensus (log|recovery|applier|commit|meta|state|binlog|archive)|raft_replication|` +
		`\[?my-025\d{3}|objectsotre|easynet|\bpaxos\b|(^|\] )server \d+ ?: `)},
	{"cowsql", "", nameSet.Rule(`dqlite|cowsql|\bk3s\b|micro(k8s|cluster|ceph|ovn|cloud)|juju|\blxd\b|incus|kubelite|` +
		`raft_(start|init|bootstrap|recover)|closed segment|snapshot-\d+-\d+-\d+`)},
	{"galera", "", nameSet.Rule(`wsrep|galera|mariadb|mysqld|innodb|gcomm|gcs/src|percona|\bpxc\b|\bgarb|mbstream|xbstream|rsync_sst`)},
}

// formats are shared with other programs, so they only rule families out. They apply to the line as printed.
var formats = []originRule{
	{"manticore", "", formatSet.Rule(`^(WARNING|FATAL): \S`)},
	{"galera", "", formatSet.Rule(`\d:\d\d(\.\d+Z)?( \d+)? \[(Note|Warning|ERROR|System)\] `)},
	{"cowsql", "", formatSet.Rule(`\b(lvl=\w+ msg=|level=\w+ msg=)|^(EROR|CRIT|WARN|INFO|DBUG|ERROR|WARNING|DEBUG) *\[\d`)},
}

func firstRule(set *sieve.Set, rules []originRule, text string) originRule {
	found := set.Look([]byte(text))
	for _, r := range rules {
		if r.rule.In(found) {
			return r
		}
	}
	return originRule{}
}

// syslogPrefix is the time, the host and the tag of a normalized line. For systemd's own lines it captures the unit too.
var syslogPrefix = regexp.MustCompile(`^(?:\S+ ){0,5}?(\S+)\[\d+\]: (?:(\S+)\.(?:service|socket): )?`)

// originOf identifies the program that printed a line. logFamily is the family of the rest of its log, or "".
func originOf(logFamily, line, normalized string) origin {
	message, tag, unit := normalized, "", ""
	if strings.Contains(normalized, "]: ") {
		if m := syslogPrefix.FindStringSubmatch(normalized); m != nil {
			message, tag, unit = normalized[len(m[0]):], m[1], m[2] // the name of the host means nothing
		}
	}
	tagged := firstRule(&tagSet, tags, cmp.Or(unit, tag))
	named := firstRule(&nameSet, names, message)
	format := firstRule(&formatSet, formats, line)
	if tagged.family == "galera" && (logFamily == "wesql" || named.family == "wesql") {
		tagged.family = "wesql"
	}
	known := cmp.Or(firstRule(&signatureSet, signatures, message), tagged, originRule{family: logFamily}, named)
	return origin{
		family: known.family, product: known.product, likely: cmp.Or(known.family, format.family),
		isForeign: unit != "" && known.family == "",
	}
}

// isIdentified reports whether a page may name the line's program. Many programs print "WARNING: " and "FATAL: ".
func (o origin) isIdentified() bool {
	return o.family != "" || o.likely != "" && o.likely != "manticore"
}

// sharedCode describes the pages of MariaDB that also apply to another family, which is built on the same code.
var sharedCode = map[string]struct {
	files []string
	note  string
}{
	"manticore": {
		[]string{"galera-causes", "galera-cluster", "galera-normal", "galera-transfer"},
		"Manticore Search prints this line of the Galera library that it shares with MariaDB. " +
			"Here the server is `searchd`, and its state is in `grastate.dat` below `data_dir`. MariaDB's options, ports and commands do not apply.",
	},
	"wesql": {
		[]string{"galera-consequences", "galera-host", "galera-innodb", "galera-server", "galera-unknown"},
		"WeSQL prints this line of the MySQL server that it is built on.",
	},
}

// canPrint reports whether the program can print the messages of a page.
func (o origin) canPrint(page *Page) bool {
	switch {
	case o.isForeign, page.Unknown && !o.isIdentified():
		return false
	case page.Family == "":
		return true
	case o.family == page.Family:
		return o.product == "" || len(page.products) == 0 || slices.Contains(page.products, o.product)
	case o.family != "":
		return slices.Contains(sharedCode[o.family].files, page.file)
	case o.likely == "galera":
		return page.Family == "galera" || page.Family == "wesql"
	case o.likely == "cowsql":
		return page.Family == "cowsql"
	}
	return true
}

// adapt returns a page as it applies to the program, if it was written for all families or for another one.
func (o origin) adapt(page *Page) *Page {
	if o.family == "" || o.family == page.Family {
		return page
	}
	adapted := *page
	if page.Family == "" {
		adapted.Family = o.family
		return &adapted
	}
	adapted.Findings, adapted.Meaning = nil, sharedCode[o.family].note+"\n\n"+page.Meaning
	if o.family == "manticore" { // these name MariaDB's options and ports
		adapted.Cause, adapted.Fix, adapted.Probable = "", "", false
	}
	return &adapted
}

// Family returns the family of the program that printed a line, or "" if the line does not show it.
func Family(line string) string { return originOf("", line, normalize(line)).family }

// Program names the programs of a family; "" for "".
func Program(family string) string {
	switch family {
	case "galera":
		return "MariaDB, MySQL or the Galera library"
	case "manticore":
		return "Manticore Search"
	case "wesql":
		return "WeSQL"
	case "cowsql":
		return "cowsql or dqlite, or a program that uses them"
	}
	return ""
}
