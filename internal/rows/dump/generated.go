package dump

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A server computes a stored generated column again, in the time zone of the load, which is UTC. No file names the zone of the
// sessions that wrote the rows. So the load compares the result with the stored values, and if they differ, tries the likeliest zone.

const (
	utc         = "'+00:00'"
	storedTable = "lastwrite_stored" // temporary
)

// A zoneCheck writes the SQL for one table, which is in the current database.
type zoneCheck struct {
	out        *output
	name       pointintime.Name
	definition *tabledef.Table
	generated  []*tabledef.Column
}

// newZoneCheck returns nil if the time zone cannot matter.
func newZoneCheck(out *output, name pointintime.Name, d *tabledef.Table) *zoneCheck {
	if d == nil || d.RecomputesExactly() || out.format != SQL || out.omitsRows {
		return nil
	}
	if !out.hasZoneChecks {
		out.sql("SET %s = NULL;\n", pointintime.UnknownZone)
		out.hasZoneChecks = true
	}
	return &zoneCheck{out, name, d, d.ZoneColumns()}
}

// generatingDefinition returns nil for a table that has no stored generated column.
func (f *sqlFile) generatingDefinition(t *sqldump.Table) *tabledef.Table {
	if words := ddl.Keywords(t.Create.Text); !words["STORED"] && !words["PERSISTENT"] {
		return nil
	}
	return tabledef.Outline(t.Create.Text, !strings.Contains(f.Server, "MariaDB"))
}

func (z *zoneCheck) run(format string, args ...any) {
	z.out.sql(format+";\n", args...)
	z.out.countError()
}

func (z *zoneCheck) table() string { return tabledef.QuoteName(z.name.Object) }

func (z *zoneCheck) allRows() string {
	return z.table() + prose.If(z.definition.IsVersioned, " FOR SYSTEM_TIME ALL")
}

func quotedName(c *tabledef.Column) string { return tabledef.QuoteName(c.Name) }

// checksum returns a query for the values of some expressions in all rows.
func checksum(expressions []string, rows string) string {
	digests := lists.Map(expressions, func(e string) string { return "IFNULL(SHA2(CAST(" + e + " AS BINARY), 256), '-')" })
	return fmt.Sprintf("(SELECT SUM(CRC32(CONCAT(%s))) FROM %s)", strings.Join(digests, ", "), rows)
}

// isLikeUTC only reads the table. It returns a variable that says whether a zone gives its rows the values that UTC does.
func (z *zoneCheck) isLikeUTC(zones ...string) string {
	const variable = "@lastwrite_is_like_utc"

	// The inputs tie each result to its row: shifted hours, for one, may be the same set of numbers. A TIMESTAMP has another text in each zone.
	expressions := lists.Map(z.generated, (*tabledef.Column).Computation)
	for _, c := range z.definition.Inputs() {
		expressions = append(expressions, prose.Either(c.Type == rowlog.Timestamp, "UNIX_TIMESTAMP("+quotedName(c)+")", quotedName(c)))
	}
	sum := checksum(expressions, z.allRows())

	z.run("SET @lastwrite_in_utc = %s, %s = TRUE", sum, variable)
	for _, zone := range zones {
		z.run("SET time_zone = %s", zone)
		z.run("SET %[1]s = %[1]s AND @lastwrite_in_utc <=> %s", variable, sum)
	}
	z.run("SET time_zone = %s", utc)
	return variable
}

// recomputeIf rebuilds the table in the likeliest zone. MariaDB does not write a row whose inserted columns an UPDATE leaves as they are.
func (z *zoneCheck) recomputeIf(condition string) {
	z.run("SET @statement = IF(%s, %s, 'DO 0')", condition, literal("ALTER TABLE "+z.table()+" FORCE, ALGORITHM = COPY"))
	z.run("PREPARE statement FROM @statement")
	z.run("SET time_zone = %s", replay.LikeliestZone)
	z.run("EXECUTE statement")
	z.run("SET time_zone = %s", utc)
}

func literal(text string) []byte {
	return sqltext.AppendText([]byte("_utf8mb4 "), []byte(text), sqltext.Unicode)
}

func (z *zoneCheck) noteUnknownUnless(condition string) {
	z.run("SET %[1]s = IF(%[2]s, %[1]s, %[3]s)", pointintime.UnknownZone, condition, literal(strings.TrimPrefix(z.name.String(), ".")))
}

// compareWithStored lets the server compute the checksum of the stored values too, so that both have the same text.
func (z *zoneCheck) compareWithStored(ctx context.Context, t *innodbTable) error {
	compared := slices.Concat(z.definition.Inputs(), z.generated)
	names := lists.Map(compared, quotedName)
	if err := z.copyStored(ctx, t, compared); err != nil {
		return err
	}
	z.run("SET @lastwrite_checksum = %s", checksum(names, storedTable))
	z.run("DROP TEMPORARY TABLE %s", storedTable)

	isAsStored := "@lastwrite_checksum <=> " + checksum(names, z.allRows())
	z.run("SET @lastwrite_fits_utc = %s", isAsStored)
	isLikeUTC := z.isLikeUTC(replay.LikeliestZone)
	z.recomputeIf("NOT @lastwrite_fits_utc AND NOT " + isLikeUTC)
	z.noteUnknownUnless("@lastwrite_fits_utc OR " + isAsStored)

	// Only rows that contradict the likeliest zone make UTC the one for later rows.
	z.run("SET %s = IF(@lastwrite_fits_utc AND NOT %s, %s, NULL)", pointintime.ZoneVariable(z.name), isLikeUTC, utc)
	return nil
}

func (z *zoneCheck) copyStored(ctx context.Context, t *innodbTable, compared []*tabledef.Column) error {
	columns := lists.Map(compared, func(wanted *tabledef.Column) tables.Column {
		return lists.First(t.Columns, func(c tables.Column) bool { return c.Name == wanted.Name })
	})
	list := strings.Join(lists.Map(compared, quotedName), ",")
	z.run("CREATE TEMPORARY TABLE %s (lastwrite_row BIGINT AUTO_INCREMENT PRIMARY KEY) ENGINE = InnoDB SELECT %s FROM %s LIMIT 0", storedTable, list, z.table())

	encode := func(text []byte, row *tables.Row) ([]byte, error) {
		return row.AppendSQL(append(text, ",\n"...), columns)
	}
	_, err := t.scan(ctx, false, encode, func(chunk []byte) error {
		z.run("INSERT INTO %s (%s) VALUES%s", storedTable, list, chunk[len(","):])
		return nil
	}, func(int64) {})
	return err
}

// requireZone is for an SQL dump, which need not have the stored values. Without the operator's zone, the values must be the same in
// zones far to the east and to the west: many expressions only test a TIMESTAMP for NULL.
func (z *zoneCheck) requireZone() {
	const isSet = replay.TimeZoneVariable + " IS NOT NULL"
	isLikeUTC := z.isLikeUTC("IFNULL("+replay.TimeZoneVariable+", '+13:00')", "IFNULL("+replay.TimeZoneVariable+", '-12:45')")
	z.recomputeIf(isSet + " AND NOT " + isLikeUTC)
	z.noteUnknownUnless(isSet + " OR " + isLikeUTC)
}

// failIfZoneUnknown follows all other statements of a file with a zoneCheck.
const failIfZoneUnknown = "SET SESSION sql_mode = IF(" + pointintime.UnknownZone + " IS NULL OR " + sqlout.IsPartialAllowed + ", @@SESSION.sql_mode,\n" +
	"  CONCAT('lastwrite: loaded with wrong or unverified values: ', " + pointintime.UnknownZoneReason + "));\n"

func (z *zoneCheck) note(isCompared bool) string {
	names := lists.Map(z.generated, func(c *tabledef.Column) string { return c.Name })
	text := "the generated " + prose.Verb(len(z.generated), "column ", "columns ") + prose.Join(names) + " may depend on the time zone; "
	if isCompared {
		return text + "if neither UTC nor the server's zone gives the stored values, the load fails and needs " + replay.TimeZoneOption
	}
	return text + "if so, the load fails unless it gets " + replay.TimeZoneOption
}
