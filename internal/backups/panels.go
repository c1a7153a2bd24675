package backups

import (
	"path"
	"path/filepath"
	"regexp"

	"github.com/lastwrite/lastwrite/internal/input/source"
)

// panelLayouts match the paths at which hosting panels keep the dumps of an account. The group is what all accounts of a server share.
var panelLayouts = []*regexp.Regexp{
	regexp.MustCompile(`^(.*/)[^/]+/[^/]+/mysql/[^/]+\.sql$`),      // cPanel: ARCHIVE/ACCOUNT/mysql/DATABASE.sql
	regexp.MustCompile(`^(.*/)[^/]+/[^/]+\.[^/]+_mysql_[^/]+$`),    // Virtualmin: ARCHIVE/DOMAIN_mysql_DATABASE
	regexp.MustCompile(`^(.*?/)` + pleskOwner + `/[^/]*sqldump.*`), // Plesk
}

const pleskOwner = `(?:resellers/[^/]+/)?(?:clients/[^/]+/)?domains/[^/]+/databases/[^/]+`

// isListOfGrants reports whether a file is the one in which cPanel keeps the privileges of an account, which may have none.
func (b *Backup) isListOfGrants() bool {
	return b.In != nil && b.In.Kind() == source.Archive && path.Base(b.Member) == "mysql.sql"
}

// panelRoot returns the place of a hosting panel's run that has a dump, "" if the dump is in no archive of an account.
// Below it, the names of accounts and domains differ from dump to dump, although the server is the same.
func (b *Backup) panelRoot() string {
	if b.In.Kind() != source.Archive {
		return ""
	}

	where := "/" + path.Clean(filepath.ToSlash(b.Place))
	for _, layout := range panelLayouts {
		if m := layout.FindStringSubmatch(where); m != nil {
			return m[1]
		}
	}
	return ""
}
