package wesql

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

func TestListedNames(t *testing.T) {
	const whole = "ibdata1\nmaster-bin.000001\nmaster-bin.000002\nmaster-bin.000003\nmaster-bin.index\nmysql.ibd\nsmartengine\nundo_001\n"
	tests := []struct{ name, text, want string }{
		{"whole", whole, "LWW070"},
		{"a log file is missing", strings.Replace(whole, "master-bin.000002\n", "", 1), "LWW007 LWW070"},
		{"a table file is missing", strings.Replace(whole, "mysql.ibd\n", "", 1), "LWW060 LWW070"},
		{"empty files", whole + "-rw-r----- 1 mysql mysql 0 Nov 22 01:10 master-bin.index\n-rw-r----- 1 mysql mysql 0 Nov 22 01:10 master-bin.000003\n", "LWW008 LWW009 LWW070"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			e := &analyze.Excerpt{Name: "n1", Pasted: true, Listing: listing.Parse([]byte(tt.text))[0]}
			require.True(t, System{}.Recognises(e))
			var ids []string
			for _, f := range (System{}).JudgeExcerpts([]*analyze.Excerpt{e}, analyze.Options{})[0].Findings {
				ids = append(ids, f.ID)
			}
			assert.ElementsMatch(t, strings.Fields(tt.want), ids)
		})
	}
	assert.False(t, System{}.Recognises(&analyze.Excerpt{Listing: listing.Parse([]byte("ibdata1\ngrastate.dat\n"))[0]}))
}
