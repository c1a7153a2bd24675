package hostfacts

// A protocol is how a server is asked for its status.
type protocol uint8

const (
	noProtocol protocol = iota
	galeraSQL
	manticoreSQL
	wesqlSQL
	incusREST
	etcdGRPC
)

// A product is how the packages of a server run it. analyze/recovery/recognise.go names the sources of the units.
type product struct {
	units          []string // names or patterns
	programs       []string // names of its process
	ports          []uint16 // by default
	protocol       protocol
	versionCommand []string
}

const (
	istPort           = 4568
	manticorePort     = 9306
	manticoreHTTPPort = 9308
	manticoreAPIPort  = 9312
)

var galera = product{
	units:    []string{"mariadb.service", "mysql.service", "mysqld.service", "mysql@bootstrap.service"},
	programs: []string{"mariadbd", "mysqld"}, ports: []uint16{3306, 4444, 4567, istPort}, protocol: galeraSQL,
}

var products = map[string]product{
	"mariadb": galera, "percona-xtradb-cluster": galera, "mysql-wsrep": galera,
	"garbd": {units: []string{"garb.service", "garbd.service"}, programs: []string{"garbd"}, ports: []uint16{4567}},
	"manticore": {
		units: []string{"manticore.service"}, programs: []string{"searchd"}, protocol: manticoreSQL,
		ports: []uint16{manticorePort, manticoreHTTPPort, manticoreAPIPort},
	},
	"wesql": {units: []string{"mysqld.service"}, programs: []string{"mysqld"}, ports: []uint16{3306}, protocol: wesqlSQL},
	"incus": {
		units: []string{"incus.service"}, programs: []string{"incusd"}, ports: []uint16{8443}, protocol: incusREST,
		versionCommand: []string{"incus", "--version"},
	},
	"lxd":        {units: []string{"lxd.service", "snap.lxd.daemon.service"}, programs: []string{"lxd"}, ports: []uint16{8443}, protocol: incusREST},
	"microk8s":   {units: []string{"snap.microk8s.daemon-k8s-dqlite.service"}, programs: []string{"k8s-dqlite"}, protocol: etcdGRPC},
	"k8s-dqlite": {units: []string{"snap.k8s.k8s-dqlite.service"}, programs: []string{"k8s-dqlite"}, protocol: etcdGRPC},
	"k8sd":       {units: []string{"snap.k8s.k8sd.service"}, programs: []string{"k8sd"}},
	"microcloud": {units: []string{"snap.microcloud.daemon.service"}, programs: []string{"microcloudd"}},
	"microceph":  {units: []string{"snap.microceph.daemon.service"}, programs: []string{"microcephd"}},
	"microovn":   {units: []string{"snap.microovn.daemon.service"}, programs: []string{"microovnd"}},
	"juju":       {units: []string{"jujud-machine-*.service", "jujuagentd-machine-*.service"}, programs: []string{"jujud", "jujuagentd"}},
	"k3s":        {units: []string{"k3s.service"}, programs: []string{"k3s-server", "k3s"}},
}
