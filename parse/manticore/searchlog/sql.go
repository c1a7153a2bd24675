package searchlog

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// maxIDs is the length of a list of IDs in a statement. The server's max_filter_values defaults to 4096.
const maxIDs = 1000

var jsonPath = regexp.MustCompile(`^[A-Za-z_]\w*(\.\w+|\[\d+\]|\['[\w -]*'\])+$`)

// escapes is the inverse of sphinxint.h SqlUnescapeN.
var escapes = strings.NewReplacer(`\`, `\\`, `'`, `\'`, "\n", `\n`, "\r", `\r`, "\t", `\t`, "\b", `\b`)

// SQL returns the statements that repeat the change in a cluster, each on one line.
func (c *Change) SQL(cluster string) (statements []string, err error) {
	if !manticore.IsIdentifier(cluster) || !manticore.IsIdentifier(c.Table) {
		return nil, errName
	}
	table := cluster + ":" + c.Table // only INSERT and REPLACE accept this in backticks
	add := func(format string, args ...any) { statements = append(statements, fmt.Sprintf(format, args...)) }
	name := func(column Column) string {
		quoted, ok := columnName(column.Name)
		if !ok {
			err = errName
		}
		return quoted
	}
	value := func(column Column) string { return literal(column.Value) }
	for _, where := range selectIDs(c.Deleted) {
		add("DELETE FROM %s WHERE %s;", table, where)
	}
	if len(c.DeletedTags) > 0 {
		add("DELETE FROM %s WHERE tags IN (%s);", table, join(c.DeletedTags, quote))
	}
	for _, d := range c.Documents {
		add("REPLACE INTO %s (%s) VALUES (%s);", table, join(d.Columns, name), join(d.Columns, value))
	}
	if len(statements) > 1 {
		statements = slices.Concat([]string{"BEGIN;"}, statements, []string{"COMMIT;"})
	}
	for _, u := range c.Updates {
		conditions := selectIDs(u.IDs)
		if u.Where != "" {
			conditions = []string{u.Where}
		}
		for _, where := range conditions {
			add("UPDATE %s SET %s WHERE %s;", table, join(u.Set, func(c Column) string { return name(c) + " = " + value(c) }), where)
		}
	}
	if c.Truncate {
		add("TRUNCATE TABLE %s;", table)
	}
	if slices.ContainsFunc(statements, func(s string) bool { return strings.Contains(s, "\x00") }) {
		err = cmp.Or(err, errors.New("a value contains a NUL byte, for which searchd's SQL has no escape"))
	}
	return statements, err
}

func selectIDs(ids []int64) (conditions []string) {
	for chunk := range slices.Chunk(ids, maxIDs) {
		conditions = append(conditions, "id IN "+literal(chunk)) // lists take signed IDs, unlike VALUES
	}
	return conditions
}

func columnName(name string) (string, bool) {
	if manticore.IsIdentifier(name) {
		return "`" + name + "`", true
	}
	return name, jsonPath.MatchString(name)
}

func quote(text string) string { return "'" + escapes.Replace(text) + "'" }

func join[T any](list []T, format func(T) string) string {
	return strings.Join(lists.Map(list, format), ", ")
}

func literals[T any](list []T) string { return join(list, func(v T) string { return literal(v) }) }

func literal(value any) string {
	switch v := value.(type) {
	case string:
		return quote(v)
	case JSON:
		return quote(string(v))
	case float32:
		return formatFloat(float64(v), 32)
	case []int64:
		return "(" + literals(v) + ")"
	case []float32:
		return "(" + literals(v) + ")"
	case [][]float32:
		return "[" + join(v, func(vector []float32) string { return "[" + literals(vector) + "]" }) + "]"
	}
	return fmt.Sprint(value)
}

// formatFloat returns the shortest text that the server reads as the same number, and not as an integer.
func formatFloat(f float64, bits int) string {
	switch {
	case math.IsNaN(f):
		return "nan"
	case math.IsInf(f, 0): // unlike inf, an overflow also works in JSON
		return fmt.Sprint(math.Copysign(1, f)) + ".0e999"
	}
	text := strconv.FormatFloat(f, 'g', -1, bits)
	if !strings.ContainsAny(text, ".e") {
		text += ".0"
	}
	return text
}
