package recovery

import (
	"path"
	"regexp"
)

// Each step of a restore leaves a file in the work directory of its host. The next step requires it, a script
// resumes by it, and an analysis recognizes an unfinished restore. report/script/engine/restore.sh has these names too.
const (
	MarkerChecked    = "checked"
	MarkerCopied     = "copied"
	MarkerReady      = "ready"   // the copy is prepared, and the logs are decoded
	MarkerEmptied    = "emptied" // the old data is set aside. The file kept lists what is still in the data directory
	MarkerInstalling = "installing"
	MarkerInstalled  = "installed"
	MarkerReplaying  = "started.sql" // the SQL has this name once the server has received any of it
	MarkerReplayed   = "replayed"
)

// DecodedSQL is the file with the dump and the decoded logs, until the replay starts.
const DecodedSQL = "replay.sql"

// KeptSQL is another name of DecodedSQL, which outlasts a failed attempt: by then, its sources may have been set aside with the old data.
const KeptSQL = "decoded.sql"

// UnfinishedRestoreFile is in the data directory from the start of the installation to the end of the replay, so every copy shows that.
const UnfinishedRestoreFile = "lastwrite-restore-unfinished"

// DataLink leads from a work directory to the data directory.
const DataLink = "live"

// WorkDirectory is next to the data, so that the installation is a rename. Its name passes through ssh without quotes.
func WorkDirectory(h *Host, id string) string {
	data := path.Clean(h.Data)
	if !h.seesFiles() || Quote(data) != data {
		data = "/var/tmp/lastwrite"
	}
	return data + ".restore-" + id
}

var workDirectoryName = regexp.MustCompile(`^[^/]+\.restore-([0-9a-f]{8})$`)

// RestoreID returns the digits with which the UUID of a restored cluster starts, "" if dir is no work directory of a restore.
func RestoreID(dir string) string {
	if m := workDirectoryName.FindStringSubmatch(path.Base(dir)); m != nil {
		return m[1]
	}
	return ""
}
