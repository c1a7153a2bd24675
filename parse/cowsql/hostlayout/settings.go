package hostlayout

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// Settings are the rows of the table config that a broken local.db still has.
type Settings struct {
	List       []Setting `json:"list"`
	IsComplete bool      `json:"complete"` // the daemon had no others
}

// A Setting is an address, a volume or a switch of one server (lxc/incus internal/server/node/config.go ConfigSchema).
type Setting struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

var (
	settingKey = regexp.MustCompile(`^(core|cluster|storage|network|maas)(\.[\w-]+)+$`)

	// LXD 2 kept its trust password in this table. Settings go into reports and bundles.
	secretKey = regexp.MustCompile(`password|secret|token|key`)
)

func (s Setting) isUsable() bool {
	isText := utf8.ValidString(s.Value) && !strings.ContainsFunc(s.Value, unicode.IsControl)
	return settingKey.MatchString(s.Key) && !secretKey.MatchString(s.Key) && isText
}

// rescueSettings reads the settings of a local.db that the daemon cannot use.
func rescueSettings(main, wal []byte) *Settings {
	tables, damage := sqlite.ReadTables("", main, wal, "config")
	if rows, ok := tables["config"]; ok && len(damage) == 0 {
		usable := lists.Where(lists.Map(rows, settingOf), Setting.isUsable)
		return &Settings{List: usable, IsComplete: len(usable) == len(rows)}
	}

	// The table normally fits into one page. Without the schema, nothing shows which of several is the current one.
	var pages [][]Setting
	for _, pairs := range sqlite.ScanPairs(main, wal) {
		page := lists.Map(pairs, func(p sqlite.Pair) Setting { return Setting(p) })
		if slices.ContainsFunc(page, Setting.isUsable) {
			pages = append(pages, page)
		}
	}
	if len(pages) != 1 {
		return nil
	}
	return &Settings{List: lists.Where(pages[0], Setting.isUsable)}
}

// settingOf returns an unusable setting for a row that is not text.
func settingOf(row sqlite.Row) Setting {
	key, _ := row["key"].(string)
	value, isText := row["value"].(string)
	if !isText {
		return Setting{}
	}
	return Setting{key, value}
}
