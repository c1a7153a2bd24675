package analyze

import "github.com/lastwrite/lastwrite/analyze/steps/step"

// A Procedure is how a plan is executed. It is built once, and every output only renders it.
type Procedure struct {
	// Warnings are to be read before the first step.
	Warnings []string `json:"warnings,omitempty"`

	// Never has what the plan and its cluster forbid.
	Never []Command `json:"-"`

	// Advice has the optional precautions. No step waits for them.
	Advice []string `json:"advice,omitempty"`

	// Guess says which data directories of the steps no evidence names, "" if there are none.
	Guess string `json:"guess,omitempty"`

	// Commands are the numbered steps, and between them their preconditions, which have no number. A precondition depends on the
	// form of the input, or is something that a script does by itself. So the numbers are the same for a bundle and for its files.
	Commands []Command `json:"-"`

	// NoReturn is the number of the first step that cannot be undone, 0 if there is none.
	NoReturn int `json:"point_of_no_return,omitempty"`

	// WayOut says what to do if a start hangs, "" if nothing is started.
	WayOut string `json:"way_out,omitempty"`

	// Fallbacks replace a joint start that has failed before the cluster was Primary, without a new analysis. Each bootstraps
	// another Base, and loses no more than the joint start. The best comes first.
	Fallbacks []Plan `json:"-"`
}

// LetsServerWrite reports whether the command starts a server, or makes one Primary.
func (c *Command) LetsServerWrite() bool {
	return c.Work != nil && (c.Server() >= Starts || c.Spec.Effect.Has(step.Promotes))
}

// Hosts returns the nodes that the command is for. Unlike Nodes, it is also right for names that contain a comma.
func (c *Command) Hosts() []string {
	if c.Work == nil {
		return c.Nodes()
	}

	names := make([]string, len(c.Work.Sites))
	for i := range names {
		names[i] = c.Work.Sites[i].Node
	}
	return names
}

// Followed returns the procedure of a plan. For a plan that was read from JSON, it has only what that stores.
func (p *Plan) Followed() *Procedure { return p.completed(p.Procedure, p.Commands) }

// Installed is Followed for the procedure that installs the copies which repair has written.
func (p *Plan) Installed() *Procedure {
	if p.Placement == nil {
		return p.completed(p.Installation, p.Commands)
	}
	return p.completed(p.Installation, p.Placement)
}

func (p *Plan) completed(stored Procedure, commands []Command) *Procedure {
	if len(stored.Commands) == 0 {
		stored.Commands = commands
	}
	if len(stored.Warnings) == 0 && stored.WayOut == "" { // versions before 0.19.0 stored no procedure
		stored.Warnings = p.Warnings
	}
	return &stored
}
