package ondisk

import (
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// A DatedDefinition is a .frm file with the time of the CREATE or ALTER that wrote it. A copy or an SST keeps that time.
type DatedDefinition struct {
	File    string
	Written time.Time
}

// definitionTime returns when MariaDB built a .frm file. Its version tag is a time-based UUID (sql/unireg.cc build_frm_image).
func definitionTime(head []byte) (time.Time, bool) {
	var version galera.UUID
	tag, hasTag := strings.CutPrefix(string(head[min(len(head), frmVersionTag):]), mariaDBVersionTag)
	if !hasTag || !strings.HasPrefix(string(head), FrmMagic) || copy(version[:], tag) < len(version) {
		return time.Time{}, false
	}
	return version.Time()
}

// keepOldest records a definition if it is older than all before it.
func (t *TableFiles) keepOldest(file string, head []byte) {
	if written, ok := definitionTime(head); ok && (t.Oldest == nil || written.Before(t.Oldest.Written)) {
		t.Oldest = &DatedDefinition{File: file, Written: written}
	}
}
