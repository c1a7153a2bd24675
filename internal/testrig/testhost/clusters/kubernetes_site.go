package clusters

import (
	"context"
	_ "embed"
	"os"
	"path/filepath"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

//go:embed kubernetes/operator.yaml
var operatorManifest string

// socketDirectory is open to every user in the official image (MariaDB/mariadb-docker Dockerfile.template).
const socketDirectory = "run/mysqld/"

// A KubernetesSite is a Kubernetes of one host with services and mariadb-operator. Each of its namespaces can have a cluster.
type KubernetesSite struct {
	*testhost.Network
	kubernetes kubernetes
}

// NewKubernetesSite returns the site, which an earlier process may have created.
func NewKubernetesSite(suite string) *KubernetesSite {
	c := NewKubernetes(suite)
	c.Relocate(c.Dir + "-site")
	return &KubernetesSite{Network: c.Network, kubernetes: kubernetes{mariadb{Cluster: c}}}
}

// Start boots the site, and creates it first if necessary. programs is the directory of NewKubernetes, with kube-proxy.
// operator is a directory with the program mariadb-operator, its crds.yaml and role.yaml, and the official docker-entrypoint.sh.
func (s *KubernetesSite) Start(ctx context.Context, programs, operator string) error {
	if len(s.Hosts()) == 0 {
		if err := s.create(ctx, programs, operator); err != nil {
			return err
		}
	}

	if err := s.kubernetes.Wake(ctx, s.Hosts()); err != nil {
		return err
	}
	return s.Host(1).Run(ctx, "systemctl start kube-proxy",
		"kubectl get deployment mariadb-operator || kubectl create --filename crds.yaml --filename role.yaml --filename operator.yaml",
		"kubectl wait deployment/mariadb-operator --for=condition=Available --timeout=5m")
}

func (s *KubernetesSite) create(ctx context.Context, programs, operator string) error {
	provided := map[string]string{}
	for _, name := range []string{"mariadb-operator", "crds.yaml", "role.yaml", "docker-entrypoint.sh"} {
		content, err := os.ReadFile(filepath.Join(operator, name))
		if err != nil {
			return err
		}
		provided[name] = string(content)
	}

	if err := s.kubernetes.copyPrograms(ctx, programs, "kube-proxy"); err != nil {
		return err
	}
	if err := s.Create(ctx, 1); err != nil {
		return err
	}
	manifests := map[string]string{"/root/crds.yaml": provided["crds.yaml"], "/root/role.yaml": provided["role.yaml"], "/root/operator.yaml": operatorManifest}
	if err := s.Host(1).WriteFiles(manifests); err != nil {
		return err
	}

	return s.kubernetes.configure(ctx, officialImage(s.Root.Suite, provided["docker-entrypoint.sh"]), image{
		tag: "mariadb-operator:1", root: testhost.SharedRoot(s.Root.Suite, "base"),
		files:  map[string]string{"usr/bin/mariadb-operator": provided["mariadb-operator"]},
		config: map[string]any{"Entrypoint": []string{"/bin/mariadb-operator"}, "User": "65532:65532"},
	})
}

// officialImage is Debian's server with the official entrypoint. Scripts replace the two programs of that image that the root lacks.
func officialImage(suite, entrypoint string) image {
	i := mariadbImage(suite)
	i.tag = "mariadb:11.8"
	i.files = map[string]string{
		"etc/passwd": i.files["etc/passwd"], "etc/group": i.files["etc/group"], socketDirectory: "", "docker-entrypoint-initdb.d/": "",

		"usr/local/bin/docker-entrypoint.sh": entrypoint,
		"usr/local/bin/gosu":                 "#!/bin/sh\nshift\nexec setpriv --reuid=999 --regid=999 --clear-groups \"$@\"\n",
		"usr/local/bin/pwgen":                "#!/bin/sh\ncat /proc/sys/kernel/random/uuid\n",

		"etc/mysql/mariadb.conf.d/50-server.cnf": "[mariadbd]\npid_file = /run/mysqld/mysqld.pid\nskip_name_resolve\n",
	}
	return i
}
