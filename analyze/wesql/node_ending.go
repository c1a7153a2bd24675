package wesql

import "github.com/lastwrite/lastwrite/analyze"

// ending returns how the server's last run ended. Only a leader has its log open, so a closed log alone proves no shutdown.
func (m *model) ending() analyze.Ending {
	switch {
	case m.log.InUse, m.Engine != nil && m.Engine.Crashed, m.Redo.Known && !m.Redo.Clean:
		return analyze.EndingUnclean
	case m.Redo.Known && m.log.LastFile != nil && m.log.LastFile.Log != nil:
		return analyze.EndingClean
	}
	return analyze.EndingUnknown
}
