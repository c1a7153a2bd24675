package cowsql_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

func TestFailedStart(t *testing.T) {
	server := withRows(t, standalone(t), "CREATE TABLE volumes (id INTEGER PRIMARY KEY, description TEXT); INSERT INTO volumes VALUES (7, NULL), (8, 'x')")
	const failed = `time="2026-01-05T10:00:00Z" level=error msg="Failed to start the daemon" err="%s"` + "\n"
	const update = "Failed to initialize global database: failed to ensure schema: failed to apply update 34: "
	for _, tt := range []struct{ name, log, id, step string }{
		{"a warning", `time="2026-01-05T10:00:00Z" level=warning msg="AppArmor support has been disabled"` + "\n", "", "systemctl start"},
		{"a NULL", fmt.Sprintf(failed, update+`sql: Scan error on column index 5, name \"description\": converting NULL to string is unsupported`),
			"LWC093", "UPDATE volumes SET description = '' WHERE description IS NULL;"},
		{"another update", fmt.Sprintf(failed, update+"no such table: x"), "LWC093", "# Run lastwrite explain"},
		{"a known cause", fmt.Sprintf(failed, `Failed initializing storage pool \"tank\": no such pool`), "LWX007", "systemctl start"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			host := below("var/lib/incus", server)
			host["var/log/incus/incusd.log"] = file([]byte(tt.log))
			c := judge(t, map[string]fstest.MapFS{"server1": host})
			faults := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity != analyze.Info })
			assert.Equal(t, tt.id, strings.Join(lists.Map(faults, func(f analyze.Finding) string { return f.ID }), " "))
			assert.Contains(t, c.Plans[0].Commands[0].Run, tt.step)
		})
	}
}
