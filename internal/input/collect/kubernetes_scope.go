package collect

import (
	"context"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A scope is where kubectl acts. An empty field leaves the choice to kubectl.
type scope struct{ context, namespace string }

// kubectl returns the arguments of a call.
func (s scope) kubectl(args ...string) []string {
	argv := []string{"kubectl"}
	if s.context != "" {
		argv = append(argv, "--context="+s.context)
	}
	if s.namespace != "" {
		argv = append(argv, "--namespace="+s.namespace)
	}
	return append(argv, args...)
}

// typed begins a command line for the operator.
func (s scope) typed() string {
	return recovery.HostOptions{Context: s.context}.Kubectl() + recovery.Line(" -n %s", s.namespace)
}

// listSets returns lines for an error, with the stateful sets that a wrong value of --kubernetes may mean: those of
// its namespace, or else all. It returns "" if kubectl shows none.
func listSets(ctx context.Context, kubeContext, spec string) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	namespace, _, _ := strings.Cut(spec, "/")
	var sets []string
	if validStatefulSet.MatchString(namespace + "/set") {
		sets = querySets(ctx, scope{kubeContext, namespace}.kubectl("get", "statefulsets", "--output=json"))
	}
	if len(sets) == 0 {
		sets = querySets(ctx, scope{context: kubeContext}.kubectl("get", "statefulsets", "--all-namespaces", "--output=json"))
	}

	const shown = 20
	return prose.If(len(sets) > 0, "\navailable for --kubernetes: %s", prose.JoinFirst(sets, shown))
}

// querySets returns NAMESPACE/NAME for each stateful set that a call lists.
func querySets(ctx context.Context, argv []string) []string {
	type set struct {
		Metadata struct{ Namespace, Name string }
	}
	var list struct{ Items []set }
	if queryClient(ctx, &list, argv...) != nil { // the caller reports its own error
		return nil
	}
	return lists.Map(list.Items, func(s set) string { return s.Metadata.Namespace + "/" + s.Metadata.Name })
}
