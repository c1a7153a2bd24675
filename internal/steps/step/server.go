package step

// A Server has the names by which a script finds a server. A released type embeds it like a Link.
type Server struct{ snap string }

func (s Server) snapName() string         { return s.snap }
func (s *Server) setSnapName(name string) { s.snap = name }

// SnapOf returns the snap, or the one service of a snap, that a probe observes. It is "" for other servers.
func SnapOf(probe interface{ snapName() string }) string { return probe.snapName() }

// SetSnap sets what SnapOf returns.
func SetSnap(probe interface{ setSnapName(string) }, name string) { probe.setSnapName(name) }
