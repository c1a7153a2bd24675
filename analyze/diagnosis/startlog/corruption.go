package startlog

import (
	"regexp"
	"slices"
	"strconv"
)

// A Corruption is a server's report that its own data is damaged. It has no text of the line, which may quote rows.
type Corruption struct {
	File   string `json:"file"` // the log
	Offset int64  `json:"offset"`

	// The place of the damage, as far as the server names it.
	DataFile string  `json:"data_file,omitempty"` // as logged
	Space    *uint32 `json:"space,omitempty"`
	Page     *uint32 `json:"page,omitempty"`

	// IsCurrent says that the server has not restarted since, and had completed its start. Crash recovery repairs torn pages.
	IsCurrent bool `json:"current,omitempty"`
	// IsOfTransfer says that the report is from the backup program of a donor.
	IsOfTransfer bool `json:"transfer,omitempty"`
	// IsRechecked says that the page was read again, and was still not intact.
	IsRechecked bool `json:"rechecked,omitempty"`
}

// corruptionReport matches the errors of InnoDB and SQLite (MariaDB/server storage/innobase/fil/fil0fil.cc fil_space_t::set_corrupted, and
// the catalogue's observed lines for "page-damaged"), and of smartengine (wesql/wesql storage/smartengine/core/storage/io_extent.cc).
// searchd warns of an inconsistent RAM segment (manticoresearch src/sphinxrt.cpp CheckSegmentConsistency, DumpInsert, DumpMerge).
var corruptionReport = milestoneLines.Rule(`InnoDB: File '[^']*' is corrupted|InnoDB[:\]] Database page corruption on disk|` +
	`InnoDB: Failed to read page .*: Page read from tablespace is corrupted|io_extent\.cc:\d+\) the data is corrupted|` +
	`database disk image is malformed|WARNING: (?:CheckSegmentConsistency returned|Damaged (?:Insert|Merge) saved as)|` + backupGivesUp)

var (
	corruptFile  = regexp.MustCompile(`(?i)file '([^']+)'`)
	corruptSpace = regexp.MustCompile(`space=(\d+)`)
	corruptPage  = regexp.MustCompile(`(?:page number=|read page )(\d+)`)
)

// maxCorruptions limits the places that are read again. A failing disk has thousands.
const maxCorruptions = 16

func reportsCorruption(line []byte) bool { return corruptionReport.In(milestoneLines.Look(line)) }

// corruptionsOf returns the last report about each place, the latest first.
func corruptionsOf(attempts []*Attempt) (found []Corruption) {
	seen := map[string]bool{}
	for i, a := range slices.Backward(attempts) {
		for at, line := range slices.Backward(a.lines) {
			if !reportsCorruption([]byte(line.Text)) {
				continue
			}

			file, space, page := firstGroup(corruptFile, line.Text), firstGroup(corruptSpace, line.Text), firstGroup(corruptPage, line.Text)
			abandoned := firstGroup(abandonedFile, line.Text)
			if abandoned != "" {
				file, page = abandoned, lastRetriedPage(a.lines[:at])
			}

			if place := file + ":" + space + ":" + page; !seen[place] && len(found) < maxCorruptions {
				seen[place] = true
				found = append(found, Corruption{
					File: line.File, Offset: line.Offset, DataFile: file, Space: optionalNumber(space), Page: optionalNumber(page),
					IsCurrent: i == len(attempts)-1 && a.mayHaveServed() && at >= a.servedAt, IsOfTransfer: abandoned != "",
				})
			}
		}
	}

	// MariaDB follows the report of a page with one of its file. Only the page can be read again.
	return slices.DeleteFunc(slices.Clone(found), func(c Corruption) bool {
		return c.Page == nil && slices.ContainsFunc(found, func(o Corruption) bool {
			return o.Page != nil && o.DataFile == c.DataFile && o.IsCurrent == c.IsCurrent
		})
	})
}

func firstGroup(pattern *regexp.Regexp, text string) string {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

func optionalNumber(digits string) *uint32 {
	n, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return nil
	}
	number := uint32(n)
	return &number
}
