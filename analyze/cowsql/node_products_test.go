package cowsql_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

func TestProductOfAKubernetesDatastore(t *testing.T) {
	datastore := func(port string) fstest.MapFS {
		d := healthy(1)
		d["failure-domain"] = file([]byte("1"))
		d["info.yaml"] = file(fmt.Appendf(nil, "Address: 10.0.0.1:%s\nID: %d\nRole: 0\n", port, id(1)))
		return d
	}
	for name, tt := range map[string]struct {
		input       string
		files       fstest.MapFS
		named, want string
	}{
		"by its port":                  {"n1", datastore("19001"), "", "microk8s"},
		"by its directory":             {"n1", below("backend", datastore("9000")), "", "microk8s"},
		"by the path of the input":     {"var/kubernetes/backend", datastore("9000"), "", "microk8s"},
		"by the flag":                  {"n1", datastore("9000"), "microk8s", "microk8s"},
		"only raft files, by the flag": {"n1", healthy(1), "microk8s", "microk8s"},
		"nothing tells":                {"n1", datastore("9000"), "", "k8s-dqlite"},
		"the files outweigh the flag":  {"n1", below("k8s-dqlite", datastore("19001")), "microk8s", "k8s-dqlite"},
	} {
		c := analyzetest.Nodes{tt.input: tt.files}.Run(t, systems.All(), analyze.Options{Product: tt.named})[0]
		assert.Equal(t, tt.want, c.Product, name)
		assert.Equal(t, name == "nothing tells", strings.Contains(c.Plans[0].Title, "--system microk8s"), name)
	}
}

func TestSingleMicroK8sIsNotNamedAfterItsDirectories(t *testing.T) {
	for _, dir := range []string{"7449/var/kubernetes/backend", "backend"} {
		files := healthy(1)
		files["failure-domain"] = file([]byte("1"))
		source := unnamedSource{analyzetest.Source{Node: ".", Dir: below(dir, files)}}

		result, err := pipeline.Run(t.Context(), []analyze.Source{source}, systems.All(), analyze.Options{})
		require.NoError(t, err)
		assert.Equal(t, "server", result.Clusters[0].Nodes[0].Name, dir)
	}
}

type unnamedSource struct{ analyzetest.Source }

func (unnamedSource) Name() string { return "" }
