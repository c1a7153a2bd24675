package recovery

import "strings"

// HostOptions are what the operator, or collect, says about all hosts of a run. They reach NewHost by one way: as the text of
// analyze.Options.Host, which each node has as Node.Host. Collections and bundles store that text, so a new field goes at its end.
type HostOptions struct {
	Kind      Kind   // "" if the evidence decides
	Namespace string // of the pods
	Container string // of the database, if it is not the first of its pod
	Context   string // of kubectl, "" for the current one
}

// ParseHostOptions reads what HostOptions.String has written. A plain kind is such a text too.
func ParseHostOptions(text string) HostOptions {
	kind, rest, _ := strings.Cut(text, "/")
	namespace, rest, _ := strings.Cut(rest, "/")
	container, rest, _ := strings.Cut(rest, "/")
	context, _, _ := strings.Cut(rest, "/")
	context = strings.NewReplacer("%2F", "/", "%25", "%").Replace(context)
	return HostOptions{Kind: Kind(kind), Namespace: namespace, Container: container, Context: context}
}

func (o HostOptions) String() string {
	context := strings.NewReplacer("/", "%2F", "%", "%25").Replace(o.Context) // only this name may have a slash
	return strings.TrimRight(strings.Join([]string{string(o.Kind), o.Namespace, o.Container, context}, "/"), "/")
}

// Kubectl begins a command line for the Kubernetes cluster of the hosts.
func (o HostOptions) Kubectl() string {
	if o.Context == "" {
		return "kubectl"
	}
	return Line("kubectl --context=%s", o.Context)
}

// Or completes the operator's options by those that collect has found, unless the operator has named a kind.
func (o HostOptions) Or(found HostOptions) HostOptions {
	if o.Kind == "" {
		o.Kind, o.Namespace, o.Container = found.Kind, found.Namespace, found.Container
	}
	return o
}

// WithKind returns the options for a host whose kind the evidence tells better. All other options stay.
func WithKind(options string, kind Kind) string {
	o := ParseHostOptions(options)
	o.Kind = kind
	return o.String()
}
