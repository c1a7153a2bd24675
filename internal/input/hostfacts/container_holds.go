package hostfacts

import (
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// restartPolicies is where recover.sh records the former policy of each container that it holds.
const restartPolicies = "var/lib/lastwrite/restart-policies"

// ContainerHolds returns the hold of recover.sh on a container, if it has one.
func (m Machine) ContainerHolds(engine, id string) []nodestate.Hold {
	file := path.Join(restartPolicies, id)
	info, err := fs.Lstat(m.Root, file)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	policy, err := fs.ReadFile(m.Root, file)
	if err != nil {
		return nil
	}
	return []nodestate.Hold{{
		Unit: id, File: "/" + file, Since: info.ModTime().Format(time.DateTime), Engine: engine, Policy: strings.TrimSpace(string(policy)),
	}}
}

// readContainerHolds finds the held containers of the host that still exist.
func (r *reader) readContainerHolds() {
	records, _ := fs.ReadDir(r.Root, restartPolicies) // most hosts have none
	for _, record := range records {
		for _, engine := range [][2]string{{"docker", "var/lib/docker/containers"}, {"podman", "var/lib/containers/storage/overlay-containers"}} {
			if _, err := fs.Stat(r.Root, path.Join(engine[1], record.Name())); err == nil {
				r.facts.Holds = append(r.facts.Holds, r.ContainerHolds(engine[0], record.Name())...)
			}
		}
	}
}

// KollaHolds returns the hold on the unit that starts the container of kolla-ansible.
func (m Machine) KollaHolds() []nodestate.Hold {
	const unit = "kolla-mariadb-container.service"
	file := "etc/systemd/system/" + unit + ".d/zz-lastwrite-hold.conf"
	info, err := fs.Lstat(m.Root, file)
	if err != nil {
		return nil
	}
	return []nodestate.Hold{{Unit: unit, File: "/" + file, Since: info.ModTime().Format(time.DateTime)}}
}
