package analyze

import "slices"

// These are the only plans that are not drafted by a family. Neither can claim more than a builder has proven.

// Request returns a plan that changes nothing and asks for more evidence. doubt says why its loss is unknown.
func Request(id, title, doubt string, losses ...Loss) Plan {
	return Plan{ID: id, Kind: Wait, Title: title, Unproven: doubt, Loses: losses}
}

// Sequel returns the plan that remains after repair has executed p. It has the loss statement of p.
func (p *Plan) Sequel(id, base, title string, commands ...Command) Plan {
	return Plan{
		ID: id, Kind: Fine, Base: base, Title: title, Commands: commands, Warnings: []string{},
		Loses: p.Loses, Unproven: p.Unproven, Provided: p.Provided, Basis: p.Basis,
	}
}

// Stating returns the plan with sentences of its Title marked as an account of the situation.
func (p Plan) Stating(sentences ...string) Plan {
	p.Parts.State = slices.Concat(sentences, p.Parts.State)
	return p
}
