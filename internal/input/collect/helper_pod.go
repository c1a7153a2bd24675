package collect

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/helperpod"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	// deleteAttempts is how often kubectl is run to delete a helper pod. Each further Ctrl-C kills one.
	deleteAttempts = 10
	// startChecks is how often the start of a helper pod is awaited, for ten seconds each.
	startChecks = 30
	// scheduleChecks of them may find it unschedulable: an autoscaler may add a machine.
	scheduleChecks = 3
)

// A helperPod mounts the claims of one member read-only. The member's own container may
// be restarting, so no command can run in it.
type helperPod struct {
	scope
	set       *statefulSet
	claims    []string
	exclusive bool         // a claim is ReadWriteOncePod
	member    listedObject // zero if the member has no pod
	model     *podSpec     // of a pod of the set, else of its template: OpenShift sets the user only in pods
	start     *containerstart.Definition
}

// mountPoint returns a path below / from which the analysis reads the namespace and the claim.
func (h *helperPod) mountPoint(claim string) string { return "claims/" + h.namespace + "_" + claim }

func (h *helperPod) connect(ctx context.Context, _ bool) (argv []string, release func() error, err error) {
	if err := h.checkMountable(ctx); err != nil {
		return nil, nil, err
	}
	name := "lastwrite-" + strings.ToLower(rand.Text()[:12])
	release = func() error { return h.remove(ctx, name) }
	if err := h.create(ctx, name); err != nil {
		if ctx.Err() == nil { // it was refused; after an interrupt it may exist
			release = nil
		}
		return nil, release, err
	}
	if err := h.awaitStart(ctx, name); err != nil {
		return nil, release, fmt.Errorf("the helper pod did not start: %w", err)
	}
	return h.kubectl("exec", "--stdin", name, "--container="+name, "--", "sh", "-c", bootstrapScript()), release, nil
}

// checkMountable fails if a helper pod would wait in vain for the member's volume.
func (h *helperPod) checkMountable(ctx context.Context) error {
	pod, machine := h.member.Metadata.Name, h.member.Spec.NodeName
	if machine == "" {
		return nil
	}
	var node listedObject
	isKnown := queryClient(ctx, &node, h.kubectl("get", "node", machine, "--output=json")...) == nil // not every user may read nodes
	if ready := node.condition("Ready"); isKnown && ready.Status != "True" {
		return fmt.Errorf("its machine %s is not ready. Start it; only if it is permanently off, free the volume with: %s",
			machine, h.typed()+recovery.Line(" delete pod %s --force", pod))
	}
	if h.exclusive {
		return errors.New("its volume is ReadWriteOncePod, and its pod exists. " + h.stopAdvice())
	}
	return nil
}

// stopAdvice names the line that removes the member's pod and keeps its volume.
func (h *helperPod) stopAdvice() string {
	host := recovery.NewHost(h.claims[0], h.set.server().Name, h.mountPoint(h.claims[0]), "", "") // mariadb-operator names it after the product
	return "If no pod serves clients, stop the set, then collect again: " + recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: host}})[0].Run
}

// create asks for few resources, so that the pod fits a quota beside the servers. If the
// namespace refuses these, it asks for the server's.
func (h *helperPod) create(ctx context.Context, name string) (first error) {
	small := object{"requests": object{"cpu": "10m", "memory": "32Mi"}, "limits": object{"cpu": "500m", "memory": "1Gi"}}
	for _, resources := range []object{small, h.set.server().Resources} {
		definition, err := json.Marshal(h.definition(name, resources))
		if err != nil {
			return err
		}
		if _, err = runClient(ctx, definition, h.kubectl("create", "--filename=-")...); err == nil || !strings.Contains(err.Error(), "forbidden") {
			return err
		}
		if first == nil {
			first = err
		}
	}
	if strings.Contains(first.Error(), "exceeded quota") {
		return fmt.Errorf("%w. Raise the quota. %s", first, h.stopAdvice())
	}
	return first
}

// awaitStart waits until the pod runs, or until its status shows that it will not.
func (h *helperPod) awaitStart(ctx context.Context, name string) (err error) {
	for check := 1; check <= startChecks && ctx.Err() == nil; check++ {
		if _, err = runClient(ctx, nil, h.kubectl("wait", "--for=condition=Ready", "pod/"+name, "--timeout=10s")...); err == nil {
			return nil
		}
		var pod listedObject
		if err := queryClient(ctx, &pod, h.kubectl("get", "pod", name, "--output=json")...); err != nil {
			return err
		}
		if scheduled := pod.condition("PodScheduled"); scheduled.Status == "False" && check >= scheduleChecks {
			return errors.New(scheduled.Message)
		}
		if err := pod.startFailure(); err != nil {
			return err
		}
	}
	return fmt.Errorf("%w; see %s get events", errors.Join(err, ctx.Err()), h.typed())
}

// startFailure returns why a pod cannot start, nil while it still may.
func (o *listedObject) startFailure() error {
	for _, c := range o.Status.ContainerStatuses {
		if w := c.State.Waiting; !slices.Contains([]string{"", "ContainerCreating", "PodInitializing"}, w.Reason) {
			return fmt.Errorf("%s: %s", w.Reason, w.Message)
		}
	}
	if o.Status.Phase == "Failed" {
		return errors.New(strings.TrimSpace("it has failed. " + o.Status.Message))
	}
	return nil
}

// remove deletes the pod. Only the first attempt waits for its machine, which may be off. The pod
// writes nothing, so force is safe.
func (h *helperPod) remove(ctx context.Context, name string) (err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	option := "--timeout=30s"
	for range deleteAttempts {
		if _, err = runClient(ctx, nil, h.kubectl("delete", "pod", name, "--ignore-not-found", option)...); err == nil {
			return nil
		}
		option = "--force"
	}
	return fmt.Errorf("the helper pod %w (%w). Before the database starts, run: %s delete pod %s --force", errLeftBehind, err, h.typed(), name)
}

func (h *helperPod) definition(name string, resources object) object {
	server := h.set.server()
	if i := slices.IndexFunc(h.model.Containers, func(c podContainer) bool { return c.Name == server.Name }); i >= 0 && server.Name != "" {
		server.SecurityContext = h.model.Containers[i].SecurityContext
	}
	security := maps.Clone(h.model.SecurityContext)
	if group, ok := security["fsGroup"]; ok { // fsGroup asks the kubelet to change the group and mode of the files
		others, _ := security["supplementalGroups"].([]any)
		security["supplementalGroups"] = append(slices.Clone(others), group)
		delete(security, "fsGroup")
	}
	spec := &h.set.Spec.Template.Spec
	ofPod := object{
		"securityContext": security, "serviceAccountName": spec.ServiceAccountName, "imagePullSecrets": spec.ImagePullSecrets,
		"nodeSelector": spec.NodeSelector, "tolerations": spec.Tolerations,
	}
	ofContainer := object{"image": server.Image, "securityContext": server.SecurityContext, "resources": resources}
	return h.mountOptionFiles(helperpod.Pod{
		Name: name, ReadOnly: true, Command: []string{"sleep", strconv.Itoa(helperpod.Lifetime)},
		Mounts: lists.Map(h.claims, func(claim string) helperpod.Mount {
			return helperpod.Mount{Claim: claim, Path: "/" + h.mountPoint(claim)}
		}),
		NodeName: h.member.Spec.NodeName, // most volumes attach to one machine only
		FromPod:  func(field string) any { return ofPod[field] }, FromContainer: func(field string) any { return ofContainer[field] },
	}.Definition())
}
