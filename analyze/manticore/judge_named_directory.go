package manticore

// NamesDataDirectory reports whether the configuration of the server has the path of its data.
func (j *judged) NamesDataDirectory() bool {
	return j.Conf != nil && (j.Conf.DataDir.Value != "" || plainDataDir(j.Conf) != "")
}
