package independence

import (
	"slices"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Row is one row change. Before is empty for an insert, After for a delete, and both if it cannot be decoded.
type Row struct {
	*Table
	Before, After []rowlog.Value

	HasCertificationKeys bool // they are compared too, and were made with foreign_key_checks on
	IsWithheld           bool // later changes were made with it, and will be applied without it
	HasNoChildren        bool // it changes no other row through the known foreign keys
}

// Claims visits the claims of the change, the most specific first.
func (r Row) Claims(visit func(Claim)) {
	r.Before, r.After = r.current(r.Before), r.current(r.After)
	switch {
	case r.Definition == nil:
		r.tableClaims(visit)
	case r.Definition.IsSequence:
		visit(Claim{Cause: Sequence, subject: subjectOf(drawnValues, r.Name), role: changes})
		visit(DrawClaim(r.Name))
	default:
		r.keyClaims(visit)
		r.childClaims(visit)
		r.parentClaims(visit)
	}
	for _, c := range r.always {
		visit(c)
	}
}

// current returns nil for a history row of a system-versioned table, which no key or constraint applies to.
func (t *Table) current(image []rowlog.Value) []rowlog.Value {
	if t.Definition == nil || !t.Definition.IsVersioned {
		return image
	}
	for i, v := range image {
		if t.Definition.Logged[i].IsRowEnd && !v.Absent && !v.IsEndOfTime() {
			return nil
		}
	}
	return image
}

// tableClaims stand for any change of any row.
func (r *Row) tableClaims(visit func(Claim)) {
	claim := func(aspect string, name ddl.Name, as role) {
		visit(Claim{Cause: UnknownKeys, subject: subjectOf(aspect, name), role: as})
	}
	claim(content, r.Name, changes)
	claim(drawnValues, r.Name, changes)
	claim(indirectly, r.Name, reliesOn)
	claim(leftovers, r.Name, reliesOn)
	for _, l := range r.parents {
		claim(parentRows, l.Constraint.Parent, reliesOn)
	}
	for _, l := range r.Children {
		for _, s := range slices.Concat(l.onDelete, l.onUpdate) {
			claim(content, s.key.Child, changes)
		}
	}
	r.unknownForeignKeyClaims(len(r.Before) > 0 || len(r.After) == 0, visit)
}

// unknownForeignKeyClaims assume that a table whose foreign keys are not known is a child of every table.
func (r *Row) unknownForeignKeyClaims(removesKey bool, visit func(Claim)) {
	if !r.HasAllForeignKeys {
		visit(Claim{Cause: UnknownKeys, subject: subjectOf(indirectly, ddl.Name{}), role: isExposed})
	}
	if removesKey && (len(r.After) == 0 || !r.HasNoChildren) {
		visit(Claim{Cause: UnknownKeys, subject: subjectOf(indirectly, ddl.Name{}), role: endangers})
	}
}

// differsIn reports whether the change adds, removes or alters the values of some columns.
func (r *Row) differsIn(columns ...int) bool {
	if len(r.Before) == 0 || len(r.After) == 0 {
		return len(r.Before) != len(r.After)
	}
	return len(columns) == 0 || slices.ContainsFunc(columns, func(i int) bool { return !r.After[i].Absent && !r.Before[i].Equal(r.After[i]) })
}

func hasNull(image []rowlog.Value, columns []int) bool {
	return len(image) > 0 && slices.ContainsFunc(columns, func(i int) bool { return image[i].Null })
}

// valueClaims claims the values of a key in both images.
func (r *Row) valueClaims(k *key, cause Cause, as role, visit func(Claim)) {
	for n, image := range [...][]rowlog.Value{r.Before, r.After} {
		isRepeated := n == 1 && !r.differsIn(k.Columns...)
		if len(image) == 0 || isRepeated || cause != SameRow && hasNull(image, k.Columns) {
			continue
		}
		subject := k.subject
		for part, i := range k.Columns {
			if image[i].Absent {
				r.tableClaims(visit)
				return
			}
			length := 0
			if k.lengths != nil {
				length = k.lengths[part]
			}
			subject = murmur3.SeedSum64(subject, r.canonical(i, image[i], length))
		}
		visit(Claim{cause, k.name, k.Columns, image, subject, as})
	}
}

func (r *Row) keyClaims(visit func(Claim)) {
	r.valueClaims(&r.identity, SameRow, owns, visit)
	removesKey := len(r.After) == 0
	for i := range r.unique {
		k := &r.unique[i]
		isIdentity := k.subject == r.identity.subject
		if !isIdentity && (r.differsIn(k.Columns...) || r.Definition.Unique[i].HasUnlistedParts) {
			r.valueClaims(k, UniqueKey, owns, visit)
		}
		if !r.differsIn(k.Columns...) {
			continue
		}
		removesKey = true
		if len(r.After) > 0 && r.isReusable(k) && !(isIdentity && r.isProven()) {
			visit(Claim{Cause: Cascade, subject: subjectOf(leftovers, r.Name), role: reliesOn})
		}
	}
	r.unknownForeignKeyClaims(removesKey && len(r.Before) > 0, visit)
}

// isReusable reports whether a new row may take the value of a key from a row that a cascade deleted.
func (t *Table) isReusable(k *key) bool {
	return len(t.parents) > 0 && !slices.ContainsFunc(k.Columns, func(i int) bool { return len(t.parents) == 1 && t.isReference(i) })
}

// isProven reports whether the certification keys show the conflicts of the change with cascades.
func (r *Row) isProven() bool { return r.isCertified && r.HasCertificationKeys }

// childClaims are those of a row that refers to others.
func (r *Row) childClaims(visit func(Claim)) {
	for i := range r.parents {
		l := &r.parents[i]
		if l.Columns == nil {
			visit(Claim{Cause: UnknownKeys, subject: subjectOf(parentRows, l.Constraint.Parent), role: reliesOn})
			continue
		}
		r.valueClaims(&l.key, ForeignKey, reliesOn, visit)
		if hasNull(r.Before, l.Columns) && !r.isProven() { // SET NULL may have made the old value
			visit(Claim{Cause: Cascade, subject: subjectOf(leftovers, r.Name), role: reliesOn})
		}
	}
	// Without a withheld change, a later cascade reaches other rows than its keys name.
	if len(r.parents) > 0 && (!r.isProven() || r.IsWithheld && len(r.Before) > 0) {
		visit(Claim{Cause: Cascade, subject: subjectOf(indirectly, r.Name), role: reliesOn})
	}
}

// parentClaims are those of a row that others refer to.
func (r *Row) parentClaims(visit func(Claim)) {
	for i := range r.Children {
		switch l := &r.Children[i]; {
		case l.Columns == nil:
			visit(Claim{Cause: UnknownKeys, subject: subjectOf(content, l.Constraint.Child), role: changes})
		case r.differsIn(l.Columns...):
			r.valueClaims(&l.key, ForeignKey, changes, visit)
			if len(r.Before) > 0 || r.IsWithheld {
				visit(Claim{Cause: UnknownKeys, subject: subjectOf(parentRows, r.Name), role: changes})
			}
		}
	}
	for _, s := range r.steps() {
		claim := func(aspect string, as role) {
			visit(Claim{Cause: Cascade, Key: s.key.Child.String(), subject: subjectOf(aspect, s.key.Child), role: as})
		}
		if s.isIndirect {
			claim(indirectly, changes)
		}
		if s.action() == ddl.Restrict {
			claim(leftovers, reliesOn)
			continue
		}
		if r.IsWithheld {
			claim(leftovers, changes)
		}
		if claim(cascadedRows, changes); s.hasRivals && !(s.isDelete && s.action() == ddl.Cascade) {
			claim(cascadedRows, reliesOn) // a cascade from another parent may reach the same row
		}
	}
}

// steps returns the foreign keys that the server follows for the change.
func (r *Row) steps() (steps []step) {
	for _, l := range r.Children {
		switch {
		case len(r.Before) == 0 || r.HasNoChildren:
		case len(r.After) == 0:
			steps = append(steps, l.onDelete...)
		case r.differsIn(l.Columns...):
			steps = append(steps, l.onUpdate...)
		}
	}
	return steps
}

// Cascades visits the tables whose rows the change may delete or alter without an event.
// isReversible means that the inverse change restores them.
func (r Row) Cascades(visit func(child ddl.Name, isReversible bool)) {
	for _, s := range r.steps() {
		if s.action() != ddl.Restrict {
			visit(s.key.Child, len(r.After) > 0 && s.action() == ddl.Cascade)
		}
	}
}

// AppendKeyValues appends a hash for each value of the row for which the server certainly writes a certification key.
func (r Row) AppendKeyValues(hashes []uint64) []uint64 {
	add := func(c Claim) {
		if c.role == owns {
			hashes = append(hashes, c.subject)
		}
	}
	if r.Definition != nil && len(r.unique) == 0 && !r.Definition.IsSequence {
		r.valueClaims(&r.identity, SameRow, owns, add)
	}
	for i := range r.unique {
		isPrimary := r.unique[i].subject == r.identity.subject
		if isPrimary || r.differsIn(r.unique[i].Columns...) && !r.Definition.Unique[i].IsHashed {
			r.valueClaims(&r.unique[i], UniqueKey, owns, add)
		}
	}
	return hashes
}
