package answer

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// SiteLike returns the site of a member that has no step in a plan, whose server is run like
// that of another site. It fails if one script could not reach both.
func SiteLike(n *analyze.Node, like analyze.Site) (analyze.Site, bool) {
	h := recovery.NewHost(n.Name, n.Product, n.Path, recovery.WithKind(n.Host, recovery.Kind(like.Kind)), n.Identity.Address)
	if h.Object == "" && like.Users != "" {
		h.SetBindMount(n.Path)
	}
	h.SetStart(n.Observed.Start)
	s := h.Site()
	if like.Users == "" && like.Volume == nil && n.Role != "arbitrator" {
		s.Probe = like.Probe // the family knows the names of the unit and of the client
	}
	return s, noCommonScript(&like, []analyze.Site{s}) == ""
}
