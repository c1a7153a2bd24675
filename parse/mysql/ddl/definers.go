package ddl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// An Account is a user of a server.
type Account struct{ User, Host string }

func (a Account) String() string { return a.User + "@" + a.Host }

// Definers collects the accounts as which views, triggers, routines and events run. Roles are left out. The zero value is empty.
// It knows objects by their names alone, because the file of a view need not state its database.
type Definers struct {
	defined map[definedObject]bool
	used    map[string]bool // what the views read and call, in lower case
}

type definedObject struct {
	definer Account
	name    string // in lower case; "" unless a view that uses it depends on its definer
}

// Add takes a CREATE statement.
func (d *Definers) Add(create string) {
	st := Parse(create, "")
	if len(st.Places) == 0 {
		return
	}

	if st.Kind == "VIEW" {
		access := ParseAccess(create, "")
		if len(access.Calls) > 0 && access.Calls[0].Object == st.Places[0].Object { // its own name, before a list of columns
			access.Calls = access.Calls[1:]
		}
		for _, p := range slices.Concat(access.Tables, access.Calls) {
			insert(&d.used, strings.ToLower(p.Object))
		}
	}

	account, hasDefiner := definerOf(create)
	if !hasDefiner {
		return
	}
	object := definedObject{definer: account}
	if (st.Kind == "VIEW" || st.Kind == "FUNCTION") && !strings.Contains(create, "SQL SECURITY INVOKER") {
		object.name = strings.ToLower(st.Places[0].Object)
	}
	insert(&d.defined, object)
}

// Merge adds those of another dump.
func (d *Definers) Merge(other Definers) {
	for object := range other.defined {
		insert(&d.defined, object)
	}
	for name := range other.used {
		insert(&d.used, name)
	}
}

func insert[K comparable](set *map[K]bool, key K) {
	if *set == nil {
		*set = map[K]bool{}
	}
	(*set)[key] = true
}

func definerOf(create string) (_ Account, ok bool) {
	for p := NewPhrase(create); !p.IsEmpty() && !p.StartsWithAny(kinds...); p.Next() {
		if p.Accept("DEFINER", "=") {
			user := p.Next()
			hasHost := p.Accept("@")
			return Account{user, p.Next()}, hasHost
		}
	}
	return Account{}, false
}

// All returns the accounts, sorted.
func (d *Definers) All() []Account { return d.accounts(func(definedObject) bool { return true }) }

// Needed returns those without which a load fails. A server creates any object for a missing definer, but no view that uses
// a view or a function of one: that is error 1449 (measured on MariaDB 10.11).
func (d *Definers) Needed() []Account {
	return d.accounts(func(o definedObject) bool { return o.name != "" && d.used[o.name] })
}

func (d *Definers) accounts(matches func(definedObject) bool) []Account {
	found := map[Account]bool{}
	for object := range d.defined {
		if matches(object) {
			found[object.definer] = true
		}
	}
	return slices.SortedFunc(maps.Keys(found), func(a, b Account) int { return cmp.Compare(a.String(), b.String()) })
}

// ListMissing returns a query for the needed accounts that a server lacks, "" if none is needed. Its column is named account.
// An account with a pattern as its host counts as the definer. A client that sees only its own account gets no row.
func (d *Definers) ListMissing() string {
	var rows []string
	for _, a := range d.Needed() {
		rows = append(rows, fmt.Sprintf("SELECT _utf8mb4 x'%x' AS account, _utf8mb4 x'%x' AS quoted", a.String(), "'"+a.User+"'@'"+a.Host+"'"))
	}
	if len(rows) == 0 {
		return ""
	}

	return "SELECT account FROM (" + strings.Join(rows, " UNION ") + ") AS needed\n" +
		"  WHERE (SELECT COUNT(DISTINCT grantee) FROM information_schema.user_privileges) > 1\n" +
		"  AND NOT EXISTS (SELECT 1 FROM information_schema.user_privileges WHERE quoted LIKE CONVERT(grantee USING utf8mb4))"
}
