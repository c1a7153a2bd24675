//go:build trials

package raft

import (
	"encoding/json"
	"maps"
	"os/exec"
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkNamedLosses requires that the answer names exactly the profiles and projects whose last change only the discarded side has.
func (f *forkTrial) checkNamedLosses(common, lost, kept map[string]string) {
	all := maps.Clone(common)
	maps.Copy(all, lost)
	want := map[string]analyze.ObjectEffect{}
	for name := range all {
		isNamed := strings.HasPrefix(name, "profiles ") || strings.HasPrefix(name, "projects ")
		switch {
		case !isNamed, lost[name] == common[name], lost[name] == kept[name]:
		case lost[name] == "":
			want[name] = analyze.ObjectReturns
		case kept[name] == "":
			want[name] = analyze.ObjectDisappears
		default:
			want[name] = analyze.ObjectReverts
		}
	}
	got := map[string]analyze.ObjectEffect{}
	for _, loss := range f.objectLosses("continue-from-kept") {
		for _, name := range loss.Names {
			if loss.Kind == "profile" && !strings.Contains(name, "/") {
				name = "default/" + name
			}
			if loss.Kind == "profile" || loss.Kind == "project" {
				got[loss.Kind+"s "+name] = loss.Effect
			}
		}
	}
	f.Logf("named losses: %v", got)
	assert.Equal(f, want, got)
}

func (f *forkTrial) objectLosses(plan string) []analyze.ObjectLoss {
	analysis := exec.CommandContext(f.Context(), f.program, "analyze", "lost", "kept", "-o", "json", "--redact", "none", "--fail-on", "never")
	analysis.Dir = f.dir
	out, err := analysis.Output()
	require.NoError(f, err)
	var report struct {
		Clusters []struct {
			ObjectLosses []analyze.ObjectLoss `json:"object_losses"`
		}
	}
	require.NoError(f, json.Unmarshal(out, &report))
	require.Len(f, report.Clusters, 1)
	return lists.Where(report.Clusters[0].ObjectLosses, func(l analyze.ObjectLoss) bool { return l.Plan == plan })
}
