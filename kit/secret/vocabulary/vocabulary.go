// Package vocabulary is the allow-list of strict redaction: the words of the servers and of this program, which say nothing about a site.
//
// The lists filter evidence. The sentences of a strict report are made afterwards, so a change of wording needs no new list.
// A missing word reveals nothing: it gets a pseudonym, and bundle refuses a result whose answer has changed by that.
//
// The tests of this package write the lists: -update those from our source, -servers that from the programs of the servers.
package vocabulary

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

var (
	//go:embed reserved.txt
	reservedList string
	//go:embed own.txt
	ownList string
	//go:embed servers.txt
	serverList string
)

// words maps each word, in lower case, to whether it is reserved.
var words = sync.OnceValue(func() map[string]bool {
	all := map[string]bool{}
	for word := range strings.FieldsSeq(ownList + serverList) {
		all[word] = false
	}
	for word := range strings.FieldsSeq(reservedList) {
		all[word] = true
	}
	return all
})

// Has reports whether a server or this program uses a word, in any case.
func Has(word string) bool {
	_, ok := words()[strings.ToLower(word)]
	return ok
}

// IsReserved reports whether the analysis may look for a word: it is part of a fixed file name, a keyword or a pattern.
// If a node or a database is named like it, its pseudonym may change the answer.
func IsReserved(word string) bool { return words()[strings.ToLower(word)] }

// genericWords are the products, their standard directories and databases, and what any site calls its nodes and backups.
var genericWords = strings.Fields(`
	cowsql dqlite galera garb garbd incus juju k3s k8s k8sd lxd manticore manticoresearch mariadb microceph microcloud microk8s microovn
	mysql mysqld percona pxc searchd wesql wsrep
	bin binlog cache common data database datadir db default etc global information_schema lib local localhost log logs performance_schema
	snap state storage svc sys test tmp var
	backup backups bak cluster copy dump full host incremental logger node server stdin
	bz2 gz lz4 mbstream sql tar tgz txt xb xbstream xz zip zst`)

// IsGeneric reports whether a word, in lower case, says nothing about a site that uses it in a name.
func IsGeneric(word string) bool { return len(word) == 1 || slices.Contains(genericWords, word) }
