package galera

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

var (
	// mysqlHeader is how MySQL 5.7 and 8 begin a message. MariaDB separates the date from the time by a blank, and has no message codes.
	mysqlHeader = regexp.MustCompile(`\dT[\d:.]+(?:Z|[+-]\d\d:\d\d) \d+ \[(?:Note|Warning|ERROR|System)\] |\] \[MY-\d+\] \[`)
	// mariaDBName is in the lines of MariaDB's server, unit and backup program.
	mariaDBName = regexp.MustCompile(`(?i)mariadb|mariabackup`)
	// perconaName is in the lines of Percona's server, operator and unit.
	perconaName = regexp.MustCompile(`Percona XtraDB Cluster|FULL_PXC_CLUSTER_CRASH|mysql-systemd\[`)
)

// Files that only one kind of server has in its data directory.
var (
	galeraFileNames  = []string{"grastate.dat", "gvwstate.dat", "galera.cache", "sst_in_progress", ".sst"}
	mariaDBFileNames = []string{"aria_log_control"}
	mySQLFileNames   = []string{"auto.cnf", "mysql.ibd", "#innodb_redo"}
)

var (
	// galeraTerm is in the messages of Galera, of its scripts and of its options.
	galeraTerm = regexp.MustCompile(`(?i)wsrep|galera|gcomm|grastate|gvwstate|xtradb.cluster|\bpxc\b|\b[si]st\b`)
	// stockLine has such a term although the server does not replicate: it is from the unit of MariaDB's
	// packages, or from a server whose provider is off.
	stockLine = regexp.MustCompile(`_WSREP_START_POSITION|_WSREP_NEW_CLUSTER|galera_recovery|` +
		`Plugin 'wsrep.provider' is disabled|Read nil XID|provider library 'none'`)
)

// showsGalera reports whether anything that was provided of the node ties it to Galera.
func (r *remnant) showsGalera() bool {
	if r.State != nil || r.View != nil || r.runs() || slices.ContainsFunc(galeraFileNames, r.Has) {
		return true
	}

	for line := range bytes.Lines(r.Log) {
		if galeraTerm.Match(line) && !stockLine.Match(line) {
			return true
		}
	}

	// People quote an error without its prefix.
	if r.Log == nil || r.Diagnosis().Quote == nil {
		return false
	}
	page := r.Diagnosis().Quote.Answer
	return page.HasStage("connect") || page.HasStage("transfer") || galeraTerm.MatchString(page.Title+page.Meaning)
}

// shownProduct returns the product that the log or the file names show, or "". isGuess means that
// they show a MySQL, but not which of the two with Galera.
func (r *remnant) shownProduct() (product string, isGuess bool) {
	const sampled = 64 << 10
	end := r.Log[max(0, len(r.Log)-sampled):]

	switch version := r.log.Version; {
	case strings.Contains(version, "MariaDB"), ondisk.ReleaseOf(version)[0] >= 10:
		return ondisk.MariaDB, false
	case perconaName.Match(end):
		return ondisk.Percona, false
	case version != "":
		return ondisk.ProductOf(ondisk.Percona, version), true
	case mysqlHeader.Match(end), slices.ContainsFunc(mySQLFileNames, r.Has):
		return ondisk.Percona, true
	case mariaDBName.Match(end), slices.ContainsFunc(mariaDBFileNames, r.Has):
		return ondisk.MariaDB, false
	}
	return "", true
}

// setProducts gives each node the product that it shows, or else that of the others. Commands need
// a product, so they assume MariaDB where none is shown. The title does not.
func setProducts(c *analyze.Cluster, nodes []*remnant) {
	isShown := false
	for _, r := range nodes {
		product, isGuess := r.shownProduct()
		r.node.Product = product
		c.Product = cmp.Or(c.Product, product)
		isShown = isShown || !isGuess
	}

	c.Product = cmp.Or(c.Product, ondisk.MariaDB)
	for _, r := range nodes {
		r.node.Product = cmp.Or(r.node.Product, c.Product)
	}
	if !isShown {
		c.ShownProduct = "Galera"
	}
}

func (r *remnant) host() *recovery.Host {
	h := recovery.ExcerptHost(r.Excerpt, r.node.Product, r.node.Host)
	switch release := ondisk.ReleaseOf(r.log.Version); {
	case r.node.Product == ondisk.Percona && release[0] == 5:
		h.Service.UseInitScript(false)
	case r.node.Product == ondisk.MariaDB && release[0] > 0 && slices.Compare(release[:], []int{10, 5}) < 0:
		h.Service.Client = "mysql"
	}
	return h
}
