package pathlist

// IsOnHost reports whether the input is read where its server runs, so that it has all files of its directory.
func (in *Input) IsOnHost() bool { return in.options.OnHost || in.IsServerDirectory() }
