package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// Further values of analyze.BackupSet.Decoding.
const (
	MappedDecoding            = "mapped" // with repeated table maps, because rows follow fragments
	FilteredAndMappedDecoding = "filtered and mapped"
)

// DecoderFilter returns the parts of the command that repairs the output of mariadb-binlog or mysqlbinlog, nil if that needs none.
// Logs that were not checked may have a line break in a name.
func DecoderFilter(decoding string) []string {
	parts := rowlog.TableCommentFilter
	switch decoding {
	case analyze.PlainDecoding:
		return nil
	case MappedDecoding:
		parts = rowlog.TableMapFilter
	case FilteredAndMappedDecoding: // the second must not see the lines of a name
		parts = slices.Concat(rowlog.TableCommentFilter, rowlog.TableMapFilter)
	}

	command := []string{"LC_ALL=C sed"}
	for _, part := range parts {
		command = append(command, "-e "+Quote(part))
	}
	return command
}
