package appobjects

import (
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// The kinds of Incus and LXD that callers ask for.
const (
	Instance = "instance"
	Volume   = "custom volume"
	Profile  = "profile"
)

// customVolume is the type of the volumes that belong to no instance or image.
const customVolume = 2

// An objectTable is a table of the global database with one object in each row (lxc/incus internal/server/db/cluster/schema.go).
type objectTable struct {
	name, kind string
	reference  string // other tables refer to it by this word and "_id"
	parent     string // the reference of the object whose name precedes its own
}

// objectTables lists parents first.
func objectTables() []objectTable {
	return []objectTable{
		{"projects", "project", "project", ""},
		{"storage_pools", "storage pool", "storage_pool", ""},
		{"instances", Instance, "instance", ""},
		{"instances_snapshots", "instance snapshot", "instance_snapshot", "instance"},
		{"storage_volumes", Volume, "storage_volume", "storage_pool"},
		{"storage_volumes_snapshots", "volume snapshot", "storage_volume_snapshot", "storage_volume"},
		{"profiles", Profile, "profile", ""},
		{"networks", "network", "network", ""},
		{"images", "image", "image", ""},
	}
}

// globalRows are the tables of a global database that have not been turned into objects yet.
type globalRows map[string][]sqlite.Row

func (g globalRows) take(table string) []sqlite.Row {
	defer delete(g, table)
	return g[table]
}

// AddGlobal is Add for the global database of Incus or LXD.
func (v *Inventory) AddGlobal(image *sqlite.Image) error {
	rows := globalRows{}
	err := sqlite.Scan(image, func(table string, row sqlite.Row) { rows[table] = append(rows[table], row) })
	if schema := rows.take("schema"); len(schema) > 0 {
		v.Origin = digest(unixTime(schema[0]["updated_at"]))
	}
	lastIDs := map[string]int64{}
	for _, row := range rows.take("sqlite_sequence") {
		lastIDs[text(row["name"])] = number(row["seq"])
	}
	v.LastIDs["schema"] = lastIDs["schema"]
	v.HasEphemeral = slices.ContainsFunc(rows["instances"], func(row sqlite.Row) bool { return number(row["ephemeral"]) != 0 })
	names := map[string]map[int64]string{} // by reference and ID
	for _, t := range objectTables() {
		v.LastIDs[t.name] = lastIDs[t.name]
		names[t.reference] = v.addObjects(t, rows, names)
	}
	for _, table := range []string{"nodes", "nodes_cluster_groups", "cluster_groups", "operations", "warnings"} {
		delete(rows, table) // the daemon writes these by itself
	}
	for table, list := range rows {
		for _, row := range lists.Where(list, isSetByUser) {
			v.addByContent(table, withoutIDs(row))
		}
	}
	return err
}

// unixTime returns a time as the daemon stores it in the table schema. Its SQL dumps have it as text, and so has a database that was loaded from one.
func unixTime(value any) any {
	if t, err := time.Parse("2006-01-02 15:04:05Z07:00", text(value)); err == nil {
		return t.Unix()
	}
	return value
}

// addObjects adds the objects of one table, and returns their names by ID.
func (v *Inventory) addObjects(t objectTable, rows globalRows, names map[string]map[int64]string) map[int64]string {
	own := map[int64]string{}
	hasSettings := map[int64]bool{}
	for _, row := range rows[t.name+"_config"] {
		hasSettings[number(row[t.reference+"_id"])] = true
	}

	parts := rows.takeParts(t)
	for _, row := range rows.take(t.name) {
		parent := names[t.parent][number(row[t.parent+"_id"])]
		isPartOfOther := t.kind == Volume && number(row["type"]) != customVolume
		if isPartOfOther || t.parent != "" && parent == "" {
			continue
		}
		name := text(row["name"])
		if fingerprint, ok := row["fingerprint"].(string); ok {
			name = fingerprint[:min(len(fingerprint), 12)]
		}
		project := names["project"][number(row["project_id"])]
		if project == "default" {
			project = ""
		}
		id := number(row["id"])
		own[id] = path.Join(project, parent, name)
		v.Objects[Object{Kind: t.kind, Name: own[id]}] = digest(row["description"], parts[id])
		if t.kind == Instance && !hasSettings[id] {
			v.Bare = append(v.Bare, Object{Kind: t.kind, Name: own[id]})
		}
	}
	return own
}

// takeParts returns a digest of the configuration and the devices of each object. An update gives their rows new IDs.
func (g globalRows) takeParts(t objectTable) map[int64]uint64 {
	devices := map[int64]uint64{}
	for _, row := range g.take(t.name + "_devices_config") {
		devices[number(row[t.reference+"_device_id"])] += digest(withoutIDs(row))
	}
	parts := map[int64]uint64{}
	for _, row := range g.take(t.name + "_devices") {
		parts[number(row[t.reference+"_id"])] += digest(withoutIDs(row), devices[number(row["id"])])
	}
	for _, suffix := range []string{"_config", "_profiles", "_nodes", "_properties", "_source"} {
		for _, row := range lists.Where(g.take(t.name+suffix), isSetByUser) {
			parts[number(row[t.reference+"_id"])] += digest(withoutIDs(row))
		}
	}
	return parts
}

func isSetByUser(row sqlite.Row) bool { return !strings.HasPrefix(text(row["key"]), "volatile.") }

func withoutIDs(row sqlite.Row) sqlite.Row {
	values := maps.Clone(row)
	maps.DeleteFunc(values, func(column string, _ any) bool {
		return column == "id" || column == sqlite.RowID || strings.HasSuffix(column, "_id")
	})
	return values
}

// IsUnused reports whether a global database never had an instance or a volume.
func (v *Inventory) IsUnused() bool {
	instances, isGlobal := v.LastIDs["instances"]
	return isGlobal && instances == 0 && v.LastIDs["storage_volumes"] == 0
}

// IsFresh reports whether a global database has only the default project and profile, as after the daemon's first start.
func (v *Inventory) IsFresh() bool { return v.IsUnused() && len(v.Objects) <= 2 }
