package wesql

import "path"

// NamesDataDirectory reports whether the options of the server, or the index of its log, have the path of its data.
func (m *model) NamesDataDirectory() bool { return path.IsAbs(m.Conf.DataDir.V) || m.volume() != "" }
