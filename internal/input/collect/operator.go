package collect

import (
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A mariadbResource has the fields that decide a recovery (mariadb-operator/mariadb-operator api/v1alpha1/mariadb_galera_types.go).
// The others are never decoded: myCnf and env may hold secrets.
type mariadbResource struct {
	Spec struct {
		Replicas int
		Suspend  bool
		Galera   struct {
			Enabled  bool
			Recovery *struct {
				Enabled                    bool
				ForceClusterBootstrapInPod string
			}
		}
	}
	Status struct {
		Conditions     []timedCondition
		GaleraRecovery struct {
			State, Recovered map[string]recordedPosition
			Bootstrap        struct{ Pod string }
		}
	}

	isOperatorDown bool
}

type timedCondition struct {
	Type, Status       string
	LastTransitionTime time.Time
}

type recordedPosition struct {
	Seqno           int64
	SafeToBootstrap bool
}

type owner struct{ Kind, Name string }

// readOperator returns the resource that owns a stateful set. It is nil if there is none, and if the user may not
// read it: the analysis then says that the state of the operator is unknown.
func readOperator(ctx context.Context, in scope, set *statefulSet) *mariadbResource {
	name := lists.First(set.Metadata.OwnerReferences, func(o owner) bool { return o.Kind == "MariaDB" }).Name
	if !validStatefulSet.MatchString(in.namespace + "/" + name) {
		return nil
	}

	var r mariadbResource
	if err := queryClient(ctx, &r, in.kubectl("get", "mariadb", name, "--output=json")...); err != nil || !r.Spec.Galera.Enabled {
		return nil
	}
	r.isOperatorDown = isOperatorDown(ctx, in.context)
	return &r
}

// isOperatorDown finds the deployment by the label of its chart. It may have another label, or be hidden from the user, so absence proves nothing.
func isOperatorDown(ctx context.Context, kubeContext string) bool {
	type deployment struct {
		Status struct{ AvailableReplicas int }
	}
	var list struct{ Items []deployment }

	query := scope{context: kubeContext}.kubectl("get", "deployments", "--all-namespaces", "--selector=app.kubernetes.io/name=mariadb-operator", "--output=json")
	err := queryClient(ctx, &list, query...)
	return err == nil && len(list.Items) > 0 && !slices.ContainsFunc(list.Items, func(d deployment) bool { return d.Status.AvailableReplicas > 0 })
}

// stateOf returns the state for one member. listed are the objects of the namespace. r may be nil.
func (r *mariadbResource) stateOf(pod string, listed []listedObject, now time.Time) *nodestate.Operator {
	if r == nil {
		return nil
	}

	o := &nodestate.Operator{
		Replicas: r.Spec.Replicas, IsSuspended: r.Spec.Suspend, IsDown: r.isOperatorDown, IsConfigured: r.condition("GaleraConfigured").Status == "True",
	}
	if recovery := r.Spec.Galera.Recovery; recovery != nil { // it is enabled by default
		o.IsDisabled, o.Forced = !recovery.Enabled, podChoice(recovery.ForceClusterBootstrapInPod, pod)
	}

	// The status of a finished recovery stays until the next one starts (internal/controller/statefulset_galera_controller.go).
	ready := r.condition("GaleraReady")
	if ready.Status != "False" {
		return o
	}

	status := &r.Status.GaleraRecovery
	o.IsRecovering, o.RecoveringSeconds = true, max(0, int(now.Sub(ready.LastTransitionTime).Seconds()))
	o.Chosen, o.IsFlagged = podChoice(status.Bootstrap.Pod, pod), status.State[pod].SafeToBootstrap
	for _, positions := range []map[string]recordedPosition{status.State, status.Recovered} {
		if p, isRecorded := positions[pod]; isRecorded && p.Seqno >= 0 && (o.Seqno == nil || p.Seqno > *o.Seqno) {
			o.Seqno = &p.Seqno
		}
	}

	o.HasFailedJob = slices.ContainsFunc(listed, func(item listedObject) bool {
		return slices.Contains(item.Metadata.OwnerReferences, owner{"Job", pod + "-recovery"}) && item.keepsFailing()
	})
	return o
}

func (r *mariadbResource) condition(kind string) timedCondition {
	return lists.First(r.Status.Conditions, func(c timedCondition) bool { return c.Type == kind })
}

func podChoice(named, pod string) nodestate.PodChoice {
	switch named {
	case "":
		return ""
	case pod:
		return nodestate.ThisPod
	}
	return nodestate.AnotherPod
}

// keepsFailing reports whether the pod of a job has failed more than once. The first attempt may have met a server that was still stopping.
func (o *listedObject) keepsFailing() bool {
	statuses := o.Status.ContainerStatuses
	return o.Status.Phase != "Succeeded" && len(statuses) > 0 && statuses[0].RestartCount > 1
}
