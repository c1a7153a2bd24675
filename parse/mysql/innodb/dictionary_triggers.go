package innodb

import (
	"encoding/binary"
	"slices"
)

// Columns of mysql.triggers (mysql/mysql-server sql/dd/impl/tables/triggers.cc).
const (
	triggerName   = 4
	triggerEvent  = 5 // INSERT, UPDATE or DELETE
	triggerTable  = 6
	triggerTiming = 7 // BEFORE or AFTER
)

// triggerRows may start with any trigger, so the table is recognized by the values of its enumerations.
var triggerRows = clustered{8, []column{{size: 8}, {size: 6}, {size: 7}, {size: 8}, {short: true}, {size: 1}, {size: 8}, {size: 1}}, func(row [][]byte) bool {
	event, timing := row[triggerEvent][0], row[triggerTiming][0]
	hasEnumerations := event >= 1 && event <= 3 && timing >= 1 && timing <= 2
	return hasEnumerations && binary.BigEndian.Uint32(row[triggerTable]) == 0
}}

// TablesWithTriggers returns the dictionary IDs of the tables of MySQL 8 that have triggers,
// from mysql.ibd as the file is. ok is false if they cannot be read.
func TablesWithTriggers(f File) (ids []uint64, ok bool, err error) {
	s, err := dictionaryStorage(f)
	if s == nil || s.spaces[mysqlSpace] == nil {
		return nil, false, err
	}
	roots, err := s.system.indexes()
	if err != nil {
		return nil, false, err
	}
	rows, err := s.rows(roots, triggerRows)
	// Every installation has this trigger of the sys schema. It confirms that these rows are triggers.
	isBuiltIn := func(row [][]byte) bool { return string(row[triggerName]) == "sys_config_insert_set_user" }
	if err != nil || s.damage != nil || !slices.ContainsFunc(rows, isBuiltIn) {
		return nil, false, err
	}
	for _, row := range rows {
		ids = append(ids, binary.BigEndian.Uint64(row[triggerTable]))
	}
	return ids, true, nil
}
