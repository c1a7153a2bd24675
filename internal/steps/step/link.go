package step

// A Link ties a step to a value of a released type. That type embeds it under an unexported name, and so gets no new API.
type Link struct{ step *Step }

func (l Link) linked() *Step { return l.step }

func (l *Link) link(s *Step) { l.step = s }

// Of returns the step of a command, which its copies share. It is the zero Step for the command of a stored plan.
func Of[H interface{ linked() *Step }](holder H) *Step {
	if s := holder.linked(); s != nil {
		return s
	}
	return &Step{}
}

// Attach sets the step of a command. An action gets the parts of its step that only its author knows.
func Attach(holder interface{ link(*Step) }, s *Step) { holder.link(s) }
