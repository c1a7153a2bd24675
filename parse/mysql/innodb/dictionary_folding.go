package innodb

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strconv"
)

// Folding is the option that says whether names of tables tell small and capital letters
// apart.
const Folding = "lower_case_table_names"

// FoldingError is what a start says to a server whose lower_case_table_names is not the
// one that its dictionary was made with, "" if they fit. No start changes the dictionary.
func FoldingError(server, made int) string {
	if server == 2 { // on file systems that tell the letters apart (sql/mysqld.cc)
		server = 0
	}
	if server == made {
		return ""
	}
	return fmt.Sprintf("Different %s settings for server ('%d') and data dictionary ('%d').", Folding, server, made)
}

// ReadFolding returns the lower_case_table_names that the dictionary of MySQL 8 was made
// with, from its table of properties in mysql.ibd. A server with another value does not
// start (mysql/mysql-server sql/dd/impl/bootstrap/bootstrapper.cc
// DDSE_dict_recover and sql/dd/impl/tables/dd_properties.cc). ok is false if it cannot
// be read.
func ReadFolding(f File) (folding int, ok bool, err error) {
	const enough = 2 << 10 // of the page
	const firstOfLOB = 24  // storage/innobase/include/fil0fil.h FIL_PAGE_TYPE_LOB_FIRST
	first, err := readFirstPage(f)
	if err != nil || !first.ok || first.Encrypted {
		return 0, false, err
	}
	t := spaceFiles{first.Space, []File{f}}
	page := make([]byte, enough)
	for number := range uint32(maxDictPages) {
		_, at, ok := t.locate(number)
		if !ok {
			break
		}
		if err := readFull(f, page, at); err != nil {
			return 0, false, err
		}
		if PageType(binary.BigEndian.Uint16(page[offType:])) != firstOfLOB {
			continue
		}
		_, rest, found := bytes.Cut(page, []byte(";LCTN="))
		value, _, _ := bytes.Cut(rest, []byte(";"))
		if n, err := strconv.Atoi(string(value)); found && err == nil {
			return n, true, nil
		}
	}
	return 0, false, nil
}
