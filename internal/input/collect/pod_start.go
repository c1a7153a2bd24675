package collect

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
)

type podVariable struct {
	Name      string `json:"name"`
	Value     string `json:"value"`
	ValueFrom object `json:"valueFrom"`
}

type podVolume struct {
	Name      string `json:"name"`
	ConfigMap object `json:"configMap"`
}

// optionMounts returns the server's mounts that may hold option files.
func (s *statefulSet) optionMounts() []podMount {
	return lists.Where(s.server().VolumeMounts, func(m podMount) bool { return containerstart.MayHoldOptions(m.MountPath) })
}

// configMap returns the source of a mount, nil if that is no ConfigMap.
func (s *statefulSet) configMap(m podMount) object {
	return lists.First(s.Spec.Template.Spec.Volumes, func(v podVolume) bool { return v.Name == m.Name }).ConfigMap
}

// definition returns how the next pod with that ordinal starts: from the template, which an existing pod may predate.
func (s *statefulSet) definition(name string, ordinal int) *containerstart.Definition {
	server := s.server()
	d := &containerstart.Definition{
		Name: server.Name, Image: server.Image, Project: name, Ordinal: ordinal, Env: map[string]string{},
		Command: slices.Concat(server.Command, server.Args), HasImageCommand: len(server.Command) == 0, IsPartial: len(server.EnvFrom) > 0,
	}
	for _, v := range lists.Where(server.Env, func(v podVariable) bool { return containerstart.IsRelevant(v.Name) }) {
		if v.ValueFrom != nil || strings.Contains(v.Value, "$(") { // the kubelet fills it in
			d.IsPartial = true
		} else {
			d.Env[v.Name] = v.Value
		}
	}
	for _, m := range s.optionMounts() {
		configMap, _ := s.configMap(m)["name"].(string)
		d.Mounts = append(d.Mounts, containerstart.Mount{Destination: m.MountPath, ConfigMap: configMap, IsUnread: configMap == ""})
	}
	return d
}

// mountOptionFiles gives the definition of a helper pod the ConfigMaps that hold the server's option files. One that is missing does not keep it from starting.
func (s *statefulSet) mountOptionFiles(pod object) object {
	spec := pod["spec"].(object)
	container := spec["containers"].([]object)[0]
	for i, m := range s.optionMounts() {
		source := s.configMap(m)
		if source == nil {
			continue
		}
		name := "options" + strconv.Itoa(i)
		volume := object{"name": name, "configMap": object{"name": source["name"], "items": source["items"], "optional": true}}
		spec["volumes"] = append(spec["volumes"].([]object), volume)
		mount := object{"name": name, "mountPath": m.MountPath, "subPath": m.SubPath, "readOnly": true}
		container["volumeMounts"] = append(container["volumeMounts"].([]object), mount)
	}
	return pod
}
