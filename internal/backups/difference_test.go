package backups

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// filled returns a table with the rows from one number up to another. Tables with the same column have the same shape.
func filled(name, column string, first, last int) string {
	text := fmt.Sprintf("CREATE TABLE `%s` (\n  `%s` int NOT NULL\n) ENGINE=InnoDB;\n", name, column)
	for i := first; i <= last; i++ {
		text += fmt.Sprintf("INSERT INTO `%s` VALUES (%d);\n", name, i)
	}
	return text
}

const (
	aTrigger = "DELIMITER ;;\n/*!50003 CREATE*/ /*!50003 TRIGGER audit AFTER INSERT ON extra FOR EACH ROW SET @a = 1 */;;\nDELIMITER ;\n"
	aRoutine = "DELIMITER ;;\nCREATE PROCEDURE `tidy`()\nDO 1 ;;\nDELIMITER ;\n"
	anEvent  = "DELIMITER ;;\n/*!50106 CREATE*/ /*!50106 EVENT `nightly` ON SCHEDULE EVERY 1 DAY DO DO 1 */ ;;\nDELIMITER ;\n"
	aView    = "/*!50001 CREATE ALGORITHM=UNDEFINED */\n/*!50001 VIEW `recent` AS select 1 AS `id` */;\n"
)

// acceptance returns the lines that accept what the last of some nightly dumps lacks of the one before.
func acceptance(t *testing.T, facts accepted.Facts, nights ...string) []string {
	var runs []*Backup
	for i, night := range nights {
		s, err := sqldump.Read(strings.NewReader("-- MariaDB dump 10.19\nUSE `shop`;\n" + filled("orders", "id", 1, 300) + night))
		require.NoError(t, err)
		b := &Backup{Entry: &pathlist.Entry{}, Summary: s, Time: wallclock.Instant(time.Date(2026, 3, 1+i, 2, 0, 30, 0, time.UTC))}
		b.catalog = &catalog{databases: s.DatabaseNames, rows: s.Rows}
		runs = slices.Insert(runs, 0, b)
	}

	lacks := comparison{later: runs[0], earlier: runs[1], past: runs[1:], facts: facts}.difference().lacks(&analyze.Names{})
	return lists.Map(analyze.Gather(lacks, func(l *Lack) []accepted.Fact { return l.facts }), accepted.Fact.String)
}

func TestChangesAndTheirExplanations(t *testing.T) {
	rows := func(first, last int) string { return filled("extra", "n", first, last) }
	month := func(name string) string {
		first := 10 * int(name[len(name)-1])
		return filled("log_"+name, "n", first, first+5)
	}
	const dropped, purged = "dropped table shop.extra 2026-03-0", "purged shop.extra 2026-03-0"

	for name, tt := range map[string]struct {
		nights []string
		want   string // the line, without the clock
	}{
		"a lost table":                    {[]string{rows(1, 5), ""}, dropped + "1"},
		"a renamed table":                 {[]string{rows(1, 50), filled("other", "n", 1, 60)}, ""},
		"a new table with other rows":     {[]string{rows(1, 50), filled("other", "n", 101, 160)}, dropped + "1"},
		"a new table with other columns":  {[]string{rows(1, 50), filled("other", "m", 1, 50)}, dropped + "1"},
		"a new table with few of them":    {[]string{rows(1, 50), filled("other", "n", 1, 20)}, dropped + "1"},
		"a leftover that is dropped":      {[]string{"", filled("_orders_new", "id", 1, 300), ""}, ""},
		"another list of numbers":         {[]string{filled("extra", "id", 1, 280), ""}, dropped + "1"},
		"a copy with its own rows":        {[]string{"", filled("orders_b2b", "id", 1, 90), ""}, "dropped table shop.orders_b2b 2026-03-02"},
		"rows that were moved":            {[]string{rows(1, 90), rows(41, 99) + filled("extra_archive", "n", 1, 40), rows(41, 99)}, "dropped table shop.extra_archive 2026-03-02"},
		"the oldest year":                 {[]string{month("2024") + month("2025"), month("2025")}, "dropped table shop.log_2024 2026-03-01"},
		"a leftover of gh-ost":            {[]string{filled("_orders_20260301120000_del", "n", 1, 280), ""}, ""},
		"one without its table":           {[]string{filled("_carts_old", "n", 1, 9), ""}, "dropped table shop._carts_old 2026-03-01"},
		"its last night":                  {[]string{filled("_orders_new", "id", 1, 280), ""}, ""},
		"the old form of a changed table": {[]string{rows(1, 50), filled("extra", "m", 1001, 1050) + filled("_extra_old", "n", 1, 50), filled("extra", "m", 1001, 1055)}, ""},
		"a table beside its old copy":     {[]string{rows(1, 50), rows(1, 51) + filled("copy", "n", 1, 50), filled("copy", "n", 1, 50)}, dropped + "2"},
		"a table that never had a row":    {[]string{rows(1, 0), rows(1, 0), ""}, ""},
		"a table that was empty once":     {[]string{rows(1, 5), rows(1, 0), ""}, dropped + "2"},
		"the oldest month":                {[]string{month("2026_01") + month("2026_02"), month("2026_02")}, ""},
		"the newest month":                {[]string{month("2026_01") + month("2026_02"), month("2026_01")}, "dropped table shop.log_2026_02 2026-03-01"},
		"the first shard":                 {[]string{month("0") + month("1"), month("1")}, "dropped table shop.log_0 2026-03-01"},
		"what an undo has left":           {[]string{filled("orders_replaced_0a1b2c3d", "n", 1, 500), ""}, ""},
		"a name like that":                {[]string{filled("parts_replaced_2026", "n", 1, 500), ""}, "dropped table shop.parts_replaced_2026 2026-03-01"},

		"an emptied table":        {[]string{rows(1, 110), rows(1, 120), rows(1, 0)}, purged + "2"},
		"whatever its name":       {[]string{filled("jobs", "n", 1, 300), filled("jobs", "n", 1, 0)}, "purged shop.jobs 2026-03-01"},
		"a table for imports":     {[]string{rows(1, 0), rows(1, 0), rows(1, 120), rows(1, 0)}, ""},
		"the same in three runs":  {[]string{rows(1, 0), rows(1, 120), rows(1, 0)}, ""},
		"a table that was new":    {[]string{rows(1, 0), rows(1, 200), rows(1, 400), rows(1, 0)}, purged + "3"},
		"a queue":                 {[]string{rows(1, 200), rows(301, 480), rows(501, 750), rows(1, 0)}, ""},
		"a table that is updated": {[]string{rows(1, 200), rows(301, 500), rows(501, 750), rows(1, 0)}, purged + "3"},
		"a decline":               {[]string{rows(1, 2000), rows(1, 900), rows(1, 400), rows(1, 0)}, purged + "3"},
		"a quarter of all rows":   {[]string{rows(1, 900), rows(1, 550)}, purged + "1"},
		"a cleanup":               {[]string{rows(1, 900), rows(1, 650)}, ""},

		"a trigger":              {[]string{rows(1, 5) + aTrigger, rows(1, 5)}, "dropped trigger shop.audit 2026-03-01"},
		"a trigger of its table": {[]string{rows(1, 5) + aTrigger, ""}, dropped + "1"},
		"a routine":              {[]string{aRoutine, ""}, "dropped routine shop.tidy 2026-03-01"},
		"an event":               {[]string{anEvent, ""}, "dropped event shop.nightly 2026-03-01"},
		"a view":                 {[]string{aView, ""}, "dropped view shop.recent 2026-03-01"},
		"new objects":            {[]string{"", rows(1, 5) + aTrigger + aRoutine + anEvent + aView}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			lines := acceptance(t, nil, tt.nights...)
			if tt.want == "" {
				assert.Empty(t, lines)
				return
			}
			require.Equal(t, []string{tt.want + "T02:00"}, lines)

			facts, err := accepted.Read(strings.NewReader(lines[0]))
			require.NoError(t, err)
			assert.Empty(t, acceptance(t, facts, tt.nights...), "the line ends the alarm")

			aDayLater := append([]string{tt.nights[0]}, tt.nights...)
			if len(acceptance(t, nil, aDayLater...)) > 0 {
				assert.NotEmpty(t, acceptance(t, facts, aDayLater...), "and hides no later fault")
			}
		})
	}
}
