package pipeline

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
)

// placeClusterStates assigns the state files below a manticore.json to that server. A server in several clusters
// has a directory for each, and becomes an excerpt for each. byDir has the excerpts of the directories.
func placeClusterStates(all []*analyze.Excerpt, byDir map[string]*analyze.Excerpt) []*analyze.Excerpt {
	clusters := map[*analyze.Excerpt][]*analyze.Excerpt{} // by server
	for _, e := range all {
		if server := serverAbove(e, byDir); server != nil {
			e.ClusterDir = strings.TrimPrefix(e.Dir, server.Dir+"/")
			clusters[server] = append(clusters[server], e)
		}
	}

	isReplaced := map[*analyze.Excerpt]bool{}
	for server, list := range clusters {
		switch {
		case server.State != nil: // it is in one more cluster
		case len(list) == 1:
			server.State, server.View, server.ClusterDir = list[0].State, list[0].View, list[0].ClusterDir
			isReplaced[list[0]] = true
		default:
			isReplaced[server] = server.Log == nil
		}
	}

	return slices.DeleteFunc(all, func(e *analyze.Excerpt) bool { return isReplaced[e] })
}

// serverAbove returns the nearest directory with a manticore.json above a state file, or nil.
func serverAbove(e *analyze.Excerpt, byDir map[string]*analyze.Excerpt) *analyze.Excerpt {
	if e.State == nil || e.Pasted || e.Has("manticore.json") {
		return nil
	}

	for dir := e.Dir; dir != "."; {
		dir = path.Dir(dir)
		if above := byDir[dir]; above != nil && above.Has("manticore.json") {
			return above
		}
	}
	return nil
}
