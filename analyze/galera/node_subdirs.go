package galera

import "slices"

// neededSubdirs are the directories that a new data directory of the node must have: those
// that options name, and one for temporary files whose name no database has. An option may
// name that one in a file that was not copied, or on the command line. OpenStack-Ansible makes
// #tmp (openstack/openstack-ansible-galera_server defaults/main.yml galera_tmp_dir).
func (m *model) neededSubdirs() []string {
	dirs := slices.Clone(m.Layout.Subdirs)
	for _, name := range []string{"#tmp", ".tmp"} {
		if m.Dirs[m.Layout.DataFile(name)] && !slices.Contains(dirs, name) {
			dirs = append(dirs, name)
		}
	}
	return dirs
}
