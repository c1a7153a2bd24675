package recovery

import (
	"io/fs"
	"regexp"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// A machine is what environments have in common whose servers run on the host
// itself: its shell sees all of their files, and their services ask the storage
// engine for its position.
type machine struct{}

func (machine) volumes() []*regexp.Regexp              { return nil }
func (machine) recognise(fs.FS, string) (string, bool) { return "", false }
func (machine) markers(fs.FS, string) []string         { return nil }
func (machine) derivedFrom(*Host) string               { return "" }
func (machine) own(*Host) string                       { return "" }
func (machine) locate(*Host, string)                   {}
func (machine) bare(*Host) bool                        { return false }
func (machine) remote() bool                           { return false }
func (machine) together() bool                         { return false }
func (machine) sealed() bool                           { return false }
func (machine) serverPaths(*Host) bool                 { return true }
func (machine) managed(*Host) bool                     { return false }
func (machine) newVolume(*Host) Action                 { return Action{} }
func (machine) Stopped(*Host) Guard                    { return Guard{} }
func (machine) numbered() bool                         { return false }

func (machine) notes(h *Host) []string {
	if h.ImageSign == "" {
		return nil
	}
	return []string{"These steps are for packages, but the copies look like those of containers (" + h.ImageSign + "). " +
		"If they are, run lastwrite collect --docker on the host, or add --host docker, podman or kubernetes."}
}

func (machine) Ask(h *Host, sql string) shell.Code {
	return shell.Cmd(h.Service.Client+" -NBe", Quote(sql))
}
