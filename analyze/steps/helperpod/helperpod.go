// Package helperpod defines the pod that reads or edits the volumes of a stateful set's member.
// collect and the recovery steps both create it from this definition.
package helperpod

import "fmt"

// Object is a part of a Kubernetes object.
type Object = map[string]any

// Lifetime ends a pod that is never deleted, in seconds.
const Lifetime = 6 * 60 * 60

// A Mount is a claim and its mount point.
type Mount struct{ Claim, Path string }

// A Pod inherits its image, user and placement from the database, so it passes the same
// admission rules, runs on the same machines, and can open the same files.
type Pod struct {
	Name     string // also of its container
	Mounts   []Mount
	ReadOnly bool
	Command  []string // nil if kubectl run supplies it
	NodeName string   // "" for any machine

	// FromPod and FromContainer return a field of the member's pod, and of its database container.
	FromPod, FromContainer func(field string) any
}

// VolumeName returns the name of the volume for an index of Mounts.
func VolumeName(index int) string { return fmt.Sprintf("claim%d", index) }

// Definition returns the object of the pod.
func (p Pod) Definition() Object {
	volumes, mounts := []Object{{"name": "tmp", "emptyDir": Object{}}}, []Object{{"name": "tmp", "mountPath": "/tmp"}}
	for i, m := range p.Mounts {
		name := VolumeName(i)
		claim, mount := Object{"claimName": m.Claim}, Object{"name": name, "mountPath": m.Path}
		if p.ReadOnly {
			claim["readOnly"], mount["readOnly"] = true, true
		}
		volumes, mounts = append(volumes, Object{"name": name, "persistentVolumeClaim": claim}), append(mounts, mount)
	}
	container := Object{"name": p.Name, "imagePullPolicy": "IfNotPresent", "workingDir": "/", "volumeMounts": mounts}
	for _, field := range []string{"image", "securityContext", "resources"} {
		container[field] = p.FromContainer(field)
	}
	if p.Command != nil {
		container["command"] = p.Command
	}
	spec := Object{
		"restartPolicy": "Never", "activeDeadlineSeconds": Lifetime, "terminationGracePeriodSeconds": 1,
		"automountServiceAccountToken": false, "enableServiceLinks": false, "volumes": volumes, "containers": []Object{container},
	}
	for _, field := range []string{"securityContext", "serviceAccountName", "imagePullSecrets", "nodeSelector", "tolerations"} {
		spec[field] = p.FromPod(field)
	}
	if p.NodeName != "" {
		spec["nodeName"] = p.NodeName
	}
	// The proxy of a service mesh would keep the pod from completing
	// (istio.io/docs/setup/additional-setup/sidecar-injection).
	metadata := Object{
		"name": p.Name, "labels": Object{"app.kubernetes.io/managed-by": "lastwrite", "sidecar.istio.io/inject": "false"},
		"annotations": Object{"linkerd.io/inject": "disabled"},
	}
	return Object{"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}
}
