package hostlayout

import (
	"encoding/pem"

	"github.com/goccy/go-yaml/ast"

	"github.com/lastwrite/lastwrite/parse"
)

// parseNamed reads name and address of a member: the daemon.yaml of microcluster
// (rest/types/config.go DaemonConfig). Its other keys are not kept.
func parseNamed(file string, data []byte) (Node, []parse.Damage) {
	d, _, n := openNamed(file, data)
	return n, d.damage
}

// aCertificate is what a record of the trust store needs.
const aCertificate = "a certificate"

// parseTrusted reads a file of truststore/ (internal/trust/remotes.go Remote). Of its
// certificate only whether there is one counts.
func parseTrusted(file string, data []byte) (Node, []parse.Damage) {
	d, r, n := openNamed(file, data)
	if r == nil {
		return n, d.damage
	}
	value, at := r.lookup("certificate")
	if value != nil {
		value = d.plain(value, at.Field)
	}
	text, ok := "", false
	if value != nil {
		text, ok = scalar(value)
	}
	if _, null := value.(*ast.NullNode); value == nil || null || ok && text == "" {
		d.fail(at, parse.BadValue, aCertificate, noCertificate)
	} else if block, _ := pem.Decode([]byte(text)); block == nil {
		d.fail(at, parse.BadText, aCertificate, "something else")
	}
	return n, d.damage
}

// openNamed reads what all records of a member have. The record is nil if there is none.
func openNamed(file string, data []byte) (*document, *record, Node) {
	d, top := open(file, data)
	if top == nil {
		return d, nil, Node{At: parse.Span{File: file}}
	}
	r, ok := d.record(top, "")
	if !ok {
		return d, nil, Node{At: r.at}
	}
	n := Node{Name: d.text(r, "name"), Address: d.text(r, "address"), At: r.at}
	if !n.Address.Set && n.Address.At == n.At {
		d.fail(n.At, parse.BadValue, "an address", noCertificate)
	}
	if !n.Name.Set && n.Name.At == n.At {
		d.fail(n.At, parse.BadValue, "a name", noCertificate)
	}
	return d, &r, n
}

// An Init is the init.yaml of k8s-dqlite: it makes the next start a first
// start, which any other file in the directory refuses (pkg/server/server.go
// New).
type Init struct {
	Address Value[string]   `json:"address"`
	Cluster []Value[string] `json:"cluster"` // addresses of members to join, empty to bootstrap
}

// ParseInit reads an init.yaml of k8s-dqlite.
func ParseInit(file string, data []byte) (Init, []parse.Damage) {
	var out Init
	d, top := open(file, data)
	if top == nil {
		return out, d.damage
	}
	r, ok := d.record(top, "")
	if !ok {
		return out, d.damage
	}
	out.Address = d.text(r, "Address")
	list, at := r.lookup("Cluster")
	if _, null := list.(*ast.NullNode); list == nil || null {
		return out, d.damage
	}
	d.list(list, at.Field, func(n ast.Node, field string) {
		at := d.at(n, field)
		if n = d.plain(n, field); n == nil {
			return
		}
		s, ok := scalar(n)
		if !ok {
			d.fail(at, parse.BadText, "a text", kindOf(n))
			return
		}
		if !printable(s) {
			d.fail(at, parse.BadText, printableText, quote(s))
		}
		out.Cluster = append(out.Cluster, set(s, at))
	})
	return out, d.damage
}

// ParseUpdate reads an update.yaml of k8s-dqlite and returns its address: the
// next start makes the node the only member, under that address
// (pkg/server/server.go New).
func ParseUpdate(file string, data []byte) (Value[string], []parse.Damage) {
	init, damage := ParseInit(file, data)
	return init.Address, damage
}
