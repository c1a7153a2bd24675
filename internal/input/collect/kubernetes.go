package collect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// object is a part of a Kubernetes object that is passed on unchanged.
type object = map[string]any

type metadata struct {
	Name            string  `json:"name"`
	OwnerReferences []owner `json:"ownerReferences"`
}

type podSpec struct {
	NodeName         string         `json:"nodeName"`
	NodeSelector     object         `json:"nodeSelector"`
	Tolerations      []any          `json:"tolerations"`
	ImagePullSecrets []any          `json:"imagePullSecrets"`
	SecurityContext  object         `json:"securityContext"`
	Containers       []podContainer `json:"containers"`
	Volumes          []podVolume    `json:"volumes"`

	ServiceAccountName string   `json:"serviceAccountName"`
	AccessModes        []string `json:"accessModes"` // of a claim
}

type podContainer struct {
	Name            string          `json:"name"`
	Image           string          `json:"image"`
	SecurityContext object          `json:"securityContext"`
	VolumeMounts    []podMount      `json:"volumeMounts"`
	Command         []string        `json:"command"`
	Args            []string        `json:"args"`
	Env             []podVariable   `json:"env"`
	EnvFrom         []any           `json:"envFrom"`
	Resources       object          `json:"resources"`
	ReadinessProbe  object          `json:"readinessProbe"`
	Ports           []containerPort `json:"ports"`
}

type podMount struct{ Name, MountPath, SubPath string }

func (c podContainer) hasImageZone() bool {
	mountsZone := slices.ContainsFunc(c.VolumeMounts, func(m podMount) bool { return m.MountPath == "/etc/localtime" })
	return !mountsZone && len(c.EnvFrom) == 0 && !slices.ContainsFunc(c.Env, func(v podVariable) bool { return v.Name == "TZ" })
}

func (c podContainer) settings() map[string]string {
	limits, _ := c.Resources["limits"].(object)
	memory, _ := limits["memory"].(string)
	return map[string]string{"Image": c.Image, "MemoryMax": memory}
}

type containerPort struct {
	Number int `json:"containerPort"`
}

type statefulSet struct {
	Metadata metadata `json:"metadata"`
	Spec     struct {
		Template struct {
			Metadata struct {
				Annotations map[string]string `json:"annotations"`
			} `json:"metadata"`
			Spec podSpec `json:"spec"`
		} `json:"template"`
		VolumeClaimTemplates []struct {
			Metadata metadata `json:"metadata"`
		} `json:"volumeClaimTemplates"`
	} `json:"spec"`
}

// A listedObject is a pod, a node or a persistent volume claim.
type listedObject struct {
	Kind     string   `json:"kind"`
	Metadata metadata `json:"metadata"`
	Spec     podSpec  `json:"spec"`
	Status   struct {
		Phase             string      `json:"phase"`
		Message           string      `json:"message"`
		Conditions        []condition `json:"conditions"`
		ContainerStatuses []struct {
			Name         string         `json:"name"`
			State        containerState `json:"state"`
			LastState    containerState `json:"lastState"`
			RestartCount int            `json:"restartCount"`
		} `json:"containerStatuses"`
	} `json:"status"`
}

type containerState struct {
	Running             object
	Waiting, Terminated condition
}

type condition struct{ Type, Status, Reason, Message string }

func (o *listedObject) condition(kind string) condition {
	return lists.First(o.Status.Conditions, func(c condition) bool { return c.Type == kind })
}

var validStatefulSet = regexp.MustCompile(`^([a-z0-9][a-z0-9-]*)/([a-z0-9][a-z0-9.-]*)$`)

// KubernetesTargets returns a target for each pod of NAMESPACE/STATEFULSET that has a volume
// claim, whether the pod exists or the set is scaled down.
// An empty kubeContext stands for kubectl's current one.
func KubernetesTargets(ctx context.Context, spec, kubeContext string) ([]Target, error) {
	parts := validStatefulSet.FindStringSubmatch(spec)
	if parts == nil {
		return nil, fmt.Errorf("--kubernetes %q is not NAMESPACE/STATEFULSET%s", spec, listSets(ctx, kubeContext, spec))
	}
	namespace, name := parts[1], parts[2]
	in := scope{kubeContext, namespace}
	var set statefulSet
	if err := queryClient(ctx, &set, in.kubectl("get", "statefulset", name, "--output=json")...); err != nil {
		return nil, fmt.Errorf("%w%s", err, listSets(ctx, kubeContext, spec))
	}
	var list struct {
		Items []listedObject `json:"items"`
	}
	if err := queryClient(ctx, &list, in.kubectl("get", "persistentvolumeclaims,pods", "--output=json")...); err != nil {
		return nil, err
	}
	claims, pods := map[int][]string{}, map[string]listedObject{} // by ordinal; by name
	exclusive := map[int]bool{}
	for _, item := range list.Items {
		if item.Kind == "Pod" {
			pods[item.Metadata.Name] = item
			continue
		}
		for _, template := range set.Spec.VolumeClaimTemplates {
			suffix, ok := strings.CutPrefix(item.Metadata.Name, template.Metadata.Name+"-"+name+"-")
			if ordinal, err := strconv.Atoi(suffix); ok && err == nil {
				claims[ordinal] = append(claims[ordinal], item.Metadata.Name)
				exclusive[ordinal] = exclusive[ordinal] || slices.Contains(item.Spec.AccessModes, "ReadWriteOncePod")
			}
		}
	}
	if len(claims) == 0 || len(set.Spec.Template.Spec.Containers) == 0 {
		return nil, fmt.Errorf("stateful set %s has no persistent volume claims", spec)
	}
	ordinals, model := slices.Sorted(maps.Keys(claims)), &set.Spec.Template.Spec
	for _, ordinal := range ordinals {
		if pod := pods[fmt.Sprintf("%s-%d", name, ordinal)]; len(pod.Spec.Containers) > 0 {
			model = &pod.Spec
		}
	}

	resource, now := readOperator(ctx, in, &set), time.Now()
	return lists.Map(ordinals, func(ordinal int) Target {
		pod := fmt.Sprintf("%s-%d", name, ordinal)
		h := &helperPod{scope: in, set: &set, claims: claims[ordinal], exclusive: exclusive[ordinal], member: pods[pod], model: model}
		h.resolveStart(name, ordinal, resource.stateOf(pod, list.Items, now))
		req := request{Paths: lists.Map(h.claims, h.mountPoint), Host: set.hostKind(namespace)}
		return Target{record: Record{Name: pod, Transport: Kubernetes, Address: spec, Context: kubeContext}, request: req, connect: h.connect, inspect: h.inspect}
	}), nil
}

// serverContainers are names that operators and charts give to the database's container. See
// the operators in analyze/recovery.
var serverContainers = []string{"pxc", "mariadb", "galera", "mariadb-galera", "mysql", "manticore"}

var serverPorts = []containerPort{{3306}, {4567}, {9306}}

// server returns the container of the database. Sidecars that ship logs or make backups mount
// the claims too, and may come first.
func (s *statefulSet) server() podContainer {
	template := &s.Spec.Template
	candidates := template.Spec.Containers
	for _, fits := range []func(podContainer) bool{
		s.mountsClaim,
		func(c podContainer) bool {
			return c.Name == template.Metadata.Annotations["kubectl.kubernetes.io/default-container"]
		},
		func(c podContainer) bool { return slices.Contains(serverContainers, c.Name) },
		func(c podContainer) bool {
			return slices.ContainsFunc(c.Ports, func(p containerPort) bool { return slices.Contains(serverPorts, p) })
		},
		func(c podContainer) bool { return c.ReadinessProbe != nil },
	} {
		if fitting := lists.Where(candidates, fits); len(fitting) > 0 {
			candidates = fitting
		}
	}
	return candidates[0]
}

func (s *statefulSet) mountsClaim(c podContainer) bool {
	for _, template := range s.Spec.VolumeClaimTemplates {
		if slices.ContainsFunc(c.VolumeMounts, func(m podMount) bool { return m.Name == template.Metadata.Name }) {
			return true
		}
	}
	return false
}

// hostKind returns the value for --host. It names the database's container if there are others.
func (s *statefulSet) hostKind(namespace string) string {
	if len(s.Spec.Template.Spec.Containers) == 1 {
		return string(Kubernetes)
	}
	return recovery.HostOptions{Kind: recovery.Kubernetes, Namespace: namespace, Container: s.server().Name}.String()
}

// inspect returns the state of the database container in the member's own pod.
func (h *helperPod) inspect(ctx context.Context) *Container {
	c, name := &Container{HasImageZone: h.set.server().hasImageZone(), Definition: h.start}, h.set.server().Name
	c.Settings = lists.First(h.member.Spec.Containers, func(p podContainer) bool { return p.Name == name }).settings()
	for _, status := range h.member.Status.ContainerStatuses {
		if status.Name != name {
			continue
		}
		c.Running, c.Restarting, c.Restarts = status.State.Running != nil, status.State.Waiting.Reason == "CrashLoopBackOff", status.RestartCount
		c.OOMKilled = cmp.Or(status.State.Terminated.Reason, status.LastState.Terminated.Reason) == "OOMKilled"
		if waiting := status.State.Waiting; waiting.Message != "" && !c.Restarting { // such as a missing image or Secret
			c.Error = waiting.Reason + ": " + waiting.Message
		}
		logs := h.kubectl("logs", "--tail="+logLines, "--container="+name, "pod/"+h.member.Metadata.Name)
		if c.Running && c.Restarts > 0 { // the run before has the cause
			c.Log = readLog(ctx, append(slices.Clone(logs), "--previous")...)
		}
		c.Log = append(c.Log, readLog(ctx, logs...)...)

		mountPoints := lists.Map(h.set.server().VolumeMounts, func(m podMount) string { return m.MountPath })
		c.ask(ctx, mountPoints, h.kubectl("exec", "--container="+name, "pod/"+h.member.Metadata.Name, "--")...)
	}
	return c
}
