package sdi

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// partitionMethods maps enum_partition_type and enum_subpartition_type (sql/dd/types/table.h).
var partitionMethods = map[int]string{
	1: "HASH", 2: "KEY ALGORITHM=1", 3: "KEY", 4: "LINEAR HASH", 5: "LINEAR KEY ALGORITHM=1", 6: "LINEAR KEY",
	byRange: "RANGE", byList: "LIST", byRangeColumns: "RANGE COLUMNS", byListColumns: "LIST COLUMNS",
}

const (
	byRange, byList, byRangeColumns, byListColumns = 7, 8, 9, 10
	listedPartitions, countedPartitions            = 1, 3 // enum_default_partitioning
)

// partitioning returns the PARTITION BY clause, or "".
func (t *table) partitioning() (string, error) {
	if t.PartitionType == 0 {
		return "", nil
	}
	if partitionMethods[t.PartitionType] == "" || len(t.Partitions) == 0 {
		return "", ErrMalformed
	}
	text := fmt.Sprintf("PARTITION BY %s (%s)", partitionMethods[t.PartitionType], t.PartitionExpression)
	if t.DefaultPartitioning == countedPartitions {
		text += fmt.Sprint(" PARTITIONS ", len(t.Partitions))
	}
	if t.SubpartitionType != 0 {
		text += fmt.Sprintf("\nSUBPARTITION BY %s (%s)", partitionMethods[t.SubpartitionType], t.SubpartitionExpression)
	}
	if t.DefaultSubpartitioning == countedPartitions {
		text += fmt.Sprint(" SUBPARTITIONS ", len(t.Partitions[0].Subpartitions))
	}
	if t.DefaultPartitioning == listedPartitions {
		text += "\n" + t.partitionList("PARTITION", t.PartitionType, t.Partitions)
	}
	return text, nil
}

func (t *table) partitionList(keyword string, method int, partitions []partition) string {
	var list []string
	for _, p := range partitions {
		name, _ := sqltext.Identifier(p.Name) // whoever writes the clause checks it
		words := []string{keyword, name}
		switch method {
		case byRange, byRangeColumns:
			words = append(words, "VALUES LESS THAN ("+p.Values+")")
		case byList, byListColumns:
			words = append(words, "VALUES IN ("+p.Values+")")
		}
		words = append(words, p.Options.options("max_rows", "min_rows")...)
		if p.Comment != "" {
			words = append(words, "COMMENT="+sqltext.Quote(p.Comment))
		}
		if keyword == "PARTITION" && t.DefaultSubpartitioning == listedPartitions {
			words = append(words, t.partitionList("SUBPARTITION", t.SubpartitionType, p.Subpartitions))
		}
		list = append(list, strings.Join(words, " "))
	}
	return "(" + strings.Join(list, ",\n ") + ")"
}

func (t *table) storage() (all []Storage) {
	add := func(name string, id uint64, private properties, indexes []index) {
		s := Storage{Partition: name, TableID: id, Version: t.Private.number("version"), InstantColumns: int(uint16(private.number("instant_col")))}
		if len(indexes) > 0 {
			clustered := indexes[0].Private
			s.SpaceID, s.RootPage, s.IndexID = uint32(clustered.number("space_id")), uint32(clustered.number("root")), clustered.number("id")
		}
		all = append(all, s)
	}
	if len(t.Partitions) == 0 {
		add("", t.PrivateID, t.Private, t.Indexes)
	}
	for _, p := range t.Partitions {
		if len(p.Subpartitions) == 0 {
			add(p.Name, p.PrivateID, p.Private, p.Indexes)
		}
		for _, sub := range p.Subpartitions {
			add(p.Name+"#sp#"+sub.Name, sub.PrivateID, sub.Private, sub.Indexes)
		}
	}
	return all
}
