package sdi

import (
	"strconv"
	"strings"
)

type document struct {
	Type  string `json:"dd_object_type"`
	Table table  `json:"dd_object"`
}

type table struct {
	Name, Engine, Comment string
	Columns               []column
	Indexes               []index
	Partitions            []partition
	Options               properties
	Private               properties   `json:"se_private_data"`
	PrivateID             uint64       `json:"se_private_id"`
	Database              string       `json:"schema_ref"`
	Collation             uint16       `json:"collation_id"`
	ForeignKeys           []foreignKey `json:"foreign_keys"`
	Checks                []check      `json:"check_constraints"`

	PartitionType          int    `json:"partition_type"`
	PartitionExpression    string `json:"partition_expression_utf8"`
	DefaultPartitioning    int    `json:"default_partitioning"`
	SubpartitionType       int    `json:"subpartition_type"`
	SubpartitionExpression string `json:"subpartition_expression_utf8"`
	DefaultSubpartitioning int    `json:"default_subpartitioning"`
}

type column struct {
	Name, Comment        string
	Type                 int
	Hidden               int
	Elements             []struct{ Name []byte }
	Options              properties
	Private              properties `json:"se_private_data"`
	DeclaredType         string     `json:"column_type_utf8"`
	Length               uint32     `json:"char_length"`
	Scale                uint8      `json:"numeric_scale"`
	Nullable             bool       `json:"is_nullable"`
	Unsigned             bool       `json:"is_unsigned"`
	IsAutoIncrement      bool       `json:"is_auto_increment"`
	IsVirtual            bool       `json:"is_virtual"`
	Expression           string     `json:"generation_expression"`
	Collation            uint16     `json:"collation_id"`
	HasExplicitCollation bool       `json:"is_explicit_collation"`
	HasNoDefault         bool       `json:"has_no_default"`
	IsDefaultNull        bool       `json:"default_value_null"`
	Default              []byte     `json:"default_value"`
	DefaultOption        string     `json:"default_option"`
	UpdateOption         string     `json:"update_option"`
	HasNoSRID            bool       `json:"srs_id_null"`
	SRID                 uint32     `json:"srs_id"`
}

type index struct {
	Name, Comment        string
	Type, Algorithm      int
	Hidden               bool
	Options              properties
	Private              properties `json:"se_private_data"`
	IsVisible            bool       `json:"is_visible"`
	HasExplicitAlgorithm bool       `json:"is_algorithm_explicit"`
	Elements             []struct {
		Hidden bool
		Length uint32
		Order  int
		Column int `json:"column_opx"`
	}
}

type foreignKey struct {
	Name     string
	Database string `json:"referenced_table_schema_name"`
	Table    string `json:"referenced_table_name"`
	OnUpdate int    `json:"update_rule"`
	OnDelete int    `json:"delete_rule"`
	Elements []struct {
		Column int    `json:"column_opx"`
		Parent string `json:"referenced_column_name"`
	}
}

type check struct {
	Name   string
	State  int
	Clause []byte `json:"check_clause"`
}

type partition struct {
	Name, Comment string
	Options       properties
	Private       properties `json:"se_private_data"`
	PrivateID     uint64     `json:"se_private_id"`
	Values        string     `json:"description_utf8"`
	Indexes       []index
	Subpartitions []partition
}

// properties is a list of the form "id=178;root=4;".
type properties string

func (p properties) get(key string) (value string, ok bool) {
	_, value, ok = strings.Cut(";"+string(p), ";"+key+"=")
	value, _, _ = strings.Cut(value, ";")
	return value, ok
}

func (p properties) has(key string) bool {
	_, ok := p.get(key)
	return ok
}

// number returns 0 if the key is missing or its value is no number.
func (p properties) number(key string) uint64 {
	value, _ := p.get(key)
	n, _ := strconv.ParseUint(value, 10, 64)
	return n
}

// options returns KEY=number for the keys whose value is not 0.
func (p properties) options(keys ...string) (options []string) {
	for _, key := range keys {
		if n := p.number(key); n != 0 {
			options = append(options, strings.ToUpper(key)+"="+strconv.FormatUint(n, 10))
		}
	}
	return options
}
