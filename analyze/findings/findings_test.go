package findings_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/findings"
)

func TestPage(t *testing.T) {
	page, ok := findings.Page("LWC001")
	assert.True(t, ok)
	assert.True(t, strings.HasPrefix(page, "# LWC001 "))
	assert.NotEmpty(t, findings.Section(page, "What to do"))
	assert.Empty(t, findings.Section(page, "Weather"))
	for _, id := range []string{"", "LWC999", "lwc001", "README", "../findings/LWC001", "LWC001.md"} {
		_, ok := findings.Page(id)
		assert.False(t, ok, id)
	}
	for _, id := range []string{"LWG038", "LWM009", "LWM025", "LWM040", "LWM045", "LWW016", "LWW033", "LWW044"} {
		assert.NotContains(t, findings.IDs(), id, "numbers are never used again: take the one after the last")
	}
	assert.Contains(t, findings.IDs(), "LWC076")
	assert.NotContains(t, findings.IDs(), "README")
}

func TestOperatorsSeeNoTestNames(t *testing.T) {
	for _, id := range findings.IDs() {
		page, _ := findings.Page(id)
		assert.NotRegexp(t, `\bTest[A-Z]|Sources?: `, findings.ForOperators(page), id)
		assert.NotEmpty(t, findings.Section(findings.ForOperators(page), "What it costs"), id)
	}
}

// The screen offers numbered steps and recover.sh. It names PLAN.json itself where a repair needs one.
func TestPagesDescribeThePrintedSteps(t *testing.T) {
	for _, id := range findings.IDs() {
		page, _ := findings.Page(id)
		assert.NotContains(t, findings.Section(page, "What to do"), "-o PLAN.json", id)
	}
}

func TestSearch(t *testing.T) {
	tests := []struct {
		name, message string
		want          []string
	}{
		{"remembered", "past last snapshot", []string{"LWC011"}},
		{"as logged", "2026-11-21 23:49:10 0 [Note] WSREP: skip pc recovery and remove state file", []string{"LWG045"}},
		{"text only", "quick_check", []string{"LWC034"}},
		{"unknown", "kernel: Out of memory: Killed process 812 (java)", nil},
		{"empty", " \n", nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			assert.Equal(t, tt.want, findings.Search(tt.message))
		})
	}
}
