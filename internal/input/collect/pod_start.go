package collect

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/steps/helperpod"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/kit/lists"
)

type podVariable struct {
	Name      string `json:"name"`
	Value     string `json:"value"`
	ValueFrom object `json:"valueFrom"`
}

type podVolume struct {
	Name      string `json:"name"`
	ConfigMap object `json:"configMap"`
	Projected struct {
		Sources []podVolume `json:"sources"`
	} `json:"projected"`
}

// optionMounts returns the server's mounts that may hold option files.
func (s *statefulSet) optionMounts() []podMount {
	return lists.Where(s.server().VolumeMounts, func(m podMount) bool { return containerstart.MayHoldOptions(m.MountPath) })
}

// configMaps returns the sources of a mount, nil unless all of them are ConfigMaps.
func (s *statefulSet) configMaps(m podMount) []object {
	volume := lists.First(s.Spec.Template.Spec.Volumes, func(v podVolume) bool { return v.Name == m.Name })
	sources := volume.Projected.Sources
	if len(sources) == 0 {
		sources = []podVolume{volume}
	}

	if slices.ContainsFunc(sources, func(v podVolume) bool { return v.ConfigMap == nil }) {
		return nil
	}
	return lists.Map(sources, func(v podVolume) object { return v.ConfigMap })
}

// resolveStart records how the member's next pod starts: from the template, which an existing pod may predate.
func (h *helperPod) resolveStart(name string, ordinal int, operator *nodestate.Operator) {
	server := h.set.server()
	d := &containerstart.Definition{
		Name: server.Name, Image: server.Image, Project: name, Ordinal: ordinal, Operator: operator, Env: map[string]string{},
		Command: slices.Concat(server.Command, server.Args), HasImageCommand: len(server.Command) == 0, IsPartial: len(server.EnvFrom) > 0,
	}
	h.start = d

	// The operator needs an image with the official entrypoint. The agent checks that file.
	if operator != nil && d.HasImageCommand {
		d.Command, d.HasImageCommand = append([]string{"docker-entrypoint.sh", "mariadbd"}, server.Args...), false
	}

	for _, v := range lists.Where(server.Env, func(v podVariable) bool { return containerstart.IsRelevant(v.Name) }) {
		if v.ValueFrom != nil || strings.Contains(v.Value, "$(") { // the kubelet fills it in
			d.IsPartial = true
		} else {
			d.Env[v.Name] = v.Value
		}
	}

	for _, m := range h.set.optionMounts() {
		sources := h.set.configMaps(m)
		names := lists.Map(sources, func(source object) string { return fmt.Sprint(source["name"]) })
		isUnread := sources == nil && h.operatorClaim(m) < 0
		d.Mounts = append(d.Mounts, containerstart.Mount{Destination: m.MountPath, ConfigMap: strings.Join(names, ", "), IsUnread: isUnread})
	}
}

// operatorClaim returns the index of the claim in which the operator keeps the option files of a mount, -1 if there is none.
func (h *helperPod) operatorClaim(m podMount) int {
	if h.start.Operator == nil {
		return -1
	}
	return slices.Index(h.claims, fmt.Sprintf("%s-%s-%d", m.Name, h.start.Project, h.start.Ordinal))
}

// mountOptionFiles gives the definition of a helper pod the server's option files. A ConfigMap that is missing does not keep it from starting.
func (h *helperPod) mountOptionFiles(pod object) object {
	spec := pod["spec"].(object)
	container := spec["containers"].([]object)[0]
	for i, m := range h.set.optionMounts() {
		name := "options" + strconv.Itoa(i)
		sources := lists.Map(h.set.configMaps(m), func(source object) object {
			return object{"configMap": object{"name": source["name"], "items": source["items"], "optional": true}}
		})

		switch claim := h.operatorClaim(m); {
		case claim >= 0:
			name = helperpod.VolumeName(claim)
		case len(sources) > 0:
			spec["volumes"] = append(spec["volumes"].([]object), object{"name": name, "projected": object{"sources": sources}})
		default:
			continue
		}

		mount := object{"name": name, "mountPath": m.MountPath, "subPath": m.SubPath, "readOnly": true}
		container["volumeMounts"] = append(container["volumeMounts"].([]object), mount)
	}
	return pod
}
