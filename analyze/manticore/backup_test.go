package manticore_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// backedUp arranges the files of a host as manticore-backup does.
func backedUp(host fstest.MapFS) fstest.MapFS {
	out := fstest.MapFS{"versions.json": {Data: []byte(`{"manticore":"13.2.3"}`)}}
	for name, f := range host {
		if table, ok := strings.CutPrefix(name, data+"/t1/"); ok {
			out["data/t1/"+table] = f
		} else if strings.Contains(name, "manticore.") {
			out["config/"+name] = f
		}
	}
	manifest, _ := json.Marshal(map[string]any{"files": slices.Sorted(maps.Keys(out)), "version": 1})
	out["manifest.json"] = &fstest.MapFile{Data: manifest}
	return out
}

func TestTheLayoutOfManticoreBackup(t *testing.T) {
	for name, c := range map[string]struct{ deleted, errors []string }{
		"intact":             {},
		"without a manifest": {deleted: []string{"manifest.json"}},
		"a listed file":      {[]string{"data/t1/t1.0.sphi"}, []string{"LWM050"}},
		"the RAM chunk":      {[]string{"manifest.json", "data/t1/t1.ram"}, []string{"LWM049"}},
		"the table's header": {[]string{"manifest.json", "data/t1/t1.meta"}, []string{"LWM017"}},
	} {
		backup := backedUp(stoppedWithChunks(1, 30))
		for _, file := range c.deleted {
			delete(backup, file)
		}
		cluster := one(t, map[string]fstest.MapFS{"backup": backup})
		errors := lists.Where(cluster.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error })
		assert.ElementsMatch(t, c.errors, lists.Map(errors, func(f analyze.Finding) string { return f.ID }), name)
		assert.Contains(t, cluster.Plans[0].Title, "manticore-backup", name)
	}
}
