package recovery

import "github.com/lastwrite/lastwrite/internal/steps/shell"

// retainingClaims guards code that changes the size or the ordinals of the host's stateful set.
// It fails unless the claim retention policy can be read and keeps the claims: with whenScaled:
// Delete, Kubernetes deletes the claim of every pod that the set no longer has (kubernetes/website
// docs/concepts/workloads/controllers/statefulset.md, "PersistentVolumeClaim retention").
func (h *Host) retainingClaims(code shell.Code) shell.Code {
	where := "kubectl edit sts"
	if _, ok := h.operator().(mariadbOperator); ok {
		where = "spec.storage.pvcRetentionPolicy"
	}
	policy := shell.Cmd(h.kubectl()+Line(" get sts %s", h.claim().set), "-o jsonpath='{.spec.persistentVolumeClaimRetentionPolicy.whenScaled} {.kind}'")
	refuse := fail("STOP: scaling would delete the volumes. Set whenScaled to Retain first (" + where + ")")

	// Older releases have no such policy. The kind tells that from an empty answer.
	isKept := shell.Case(`"$policy"`, shell.Branch{Pattern: "Retain* | ' StatefulSet'"}, shell.Branch{Pattern: "*", Code: refuse})
	return shell.And(shell.Capture("policy", policy), isKept, code)
}
