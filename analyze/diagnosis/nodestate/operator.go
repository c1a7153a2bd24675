package nodestate

// An Operator is what the MariaDB resource of mariadb-operator says about a cluster, and about one of its pods.
// It has no text, so it needs no redaction.
type Operator struct {
	Replicas     int  `json:"replicas"`
	IsSuspended  bool `json:"is_suspended,omitempty"`
	IsDisabled   bool `json:"is_disabled,omitempty"`   // its recovery is
	IsConfigured bool `json:"is_configured,omitempty"` // it has seen the cluster complete; until then it runs no recovery
	IsDown       bool `json:"is_down,omitempty"`       // its deployment was seen without an available pod

	IsRecovering      bool `json:"is_recovering,omitempty"`
	RecoveringSeconds int  `json:"recovering_seconds,omitempty"`

	Forced PodChoice `json:"forced,omitempty" redact:"keep"` // by forceClusterBootstrapInPod
	Chosen PodChoice `json:"chosen,omitempty" redact:"keep"` // by the recovery that is running

	// What that recovery has recorded of this pod. It does not read the pod again.
	Seqno        *int64 `json:"seqno,omitempty"`
	IsFlagged    bool   `json:"is_flagged,omitempty"` // with safe_to_bootstrap
	HasFailedJob bool   `json:"has_failed_job,omitempty"`
}

// A PodChoice says which pod a field names. It is empty if the field is not set.
type PodChoice string

// The choices.
const (
	ThisPod    PodChoice = "this"
	AnotherPod PodChoice = "another"
)

// OperatorState returns the state of the pod's operator, nil if none was read. s may be nil.
func (s *ContainerStart) OperatorState() *Operator {
	if s == nil {
		return nil
	}
	return s.Operator
}
