package backups

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

var (
	// toolWord matches the words of a path that say how a backup was made, or where such files are kept.
	toolWord = regexp.MustCompile(`^((auto|xtra|my|mysql|maria|mariadb|db|sql)*(backups?|dumps?|dumper)?|all|(all)?(databases?|dbs)|tables?|data|schema|` +
		`physical|logical|cold|hot|raw|copy|copies|bak|bkp|exports?|snapshots?|streams?|xb|xbstream|var|lib|srv|mnt|opt|home|root|tmp)$`)
	// testServerWord matches the usual names of servers that are not in production.
	testServerWord = regexp.MustCompile(`^(staging|stage|stg|test|testing|dev|development|qa|uat|preprod|sandbox|demo)\d*$`)
	productionWord = regexp.MustCompile(`^(prod|production|live)\d*$`)
	manualWord     = regexp.MustCompile(`\b(manual|ad ?hoc)\b`)
)

// A label is what the path of a backup says about its server.
type label struct {
	words    []string
	isManual bool
	isDated  bool
}

func (b *Backup) label() *label {
	if b.labelled != nil {
		return b.labelled
	}

	where := outerPath(b.Entry)
	name := strings.Join(wordsWithout(path.Base(path.Dir(where))+"/"+path.Base(where), b.head.Database), " ")
	l := &label{isManual: manualWord.MatchString(name) || occasion.MatchString(name), isDated: strings.Contains(withoutRun(where), "#")}

	contents := slices.Clone(b.databases())
	const fewTables = 3
	if b.catalog != nil && len(b.catalog.rows) <= fewTables {
		for table := range b.catalog.rows {
			contents = append(contents, table.Table)
		}
	}
	contents = splitWords(strings.Join(contents, " "))

	inFolder := jobWords(path.Dir(where))
	l.words = lists.Where(jobWords(where), func(word string) bool {
		if testServerWord.MatchString(word) || productionWord.MatchString(word) || numberedServer.MatchString(word) {
			return !slices.Contains(splitWords(b.head.Database), word)
		}
		isFreeText := l.isManual && !slices.Contains(inFolder, word)
		isGeneric := toolWord.MatchString(word) || storageWord.MatchString(word) || chainWord.MatchString(word) || manualWord.MatchString(word)
		return !isFreeText && !isGeneric && !slices.Contains(contents, word)
	})
	b.labelled = l
	return l
}

// isManual reports whether a backup is named like one that was made by hand.
func (b *Backup) isManual() bool { return b.label().isManual }

func (b *Backup) isOfTestServer() bool {
	return slices.ContainsFunc(splitWords(b.Name), testServerWord.MatchString)
}

// wordsBeyond returns the words that may name the server of a backup, and that the path of another lacks.
func (b *Backup) wordsBeyond(other *Backup) []string {
	inPath := splitWords(other.Path)
	return lists.Where(b.label().words, func(word string) bool {
		return !slices.Contains(other.label().words, word) && !slices.Contains(inPath, word)
	})
}

// areNamedAlike reports whether no word in their paths suggests two servers.
func areNamedAlike(a, b *Backup) bool {
	return (len(a.wordsBeyond(b)) == 0 || b.isManual()) && (len(b.wordsBeyond(a)) == 0 || a.isManual())
}

// areTwins reports whether two backups are named like those of the same job on two servers, as db1/shop.sql and db2/shop.sql are.
func areTwins(a, b *Backup) bool {
	ofA, ofB := a.wordsBeyond(b), b.wordsBeyond(a)
	if slices.ContainsFunc(slices.Concat(ofA, ofB), testServerWord.MatchString) {
		return true
	}
	isSameForm := a.Entry.Kind == b.Entry.Kind && a.label().isDated == b.label().isDated && a.isManual() == b.isManual()
	return isSameForm && len(ofA) > 0 && len(ofB) > 0
}
