# Runs the operator that the caller provides, without its webhook. role.yaml defines manager-role.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: mariadb-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mariadb-operator
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: manager-role}
subjects:
  - {kind: ServiceAccount, name: mariadb-operator, namespace: default}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mariadb-operator
  labels: {app.kubernetes.io/name: mariadb-operator}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: mariadb-operator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: mariadb-operator}
    spec:
      serviceAccountName: mariadb-operator
      containers:
        - name: controller
          image: mariadb-operator:1
          args: [--log-time-encoder=iso8601]
          env:
            - {name: MARIADB_DEFAULT_VERSION, value: "11.8"}
            - {name: MARIADB_GALERA_LIB_PATH, value: /usr/lib/galera/libgalera_smm.so}
            - {name: MARIADB_OPERATOR_IMAGE, value: "mariadb-operator:1"}
            - {name: MARIADB_OPERATOR_NAME, value: mariadb-operator}
            - {name: MARIADB_OPERATOR_NAMESPACE, value: default}
            - {name: MARIADB_OPERATOR_SA_PATH, value: /var/run/secrets/kubernetes.io/serviceaccount/token}
            - {name: RELATED_IMAGE_EXPORTER, value: unused}
            - {name: RELATED_IMAGE_EXPORTER_MAXSCALE, value: unused}
            - {name: RELATED_IMAGE_MARIADB, value: "mariadb:11.8"}
            - {name: RELATED_IMAGE_MARIADB_NAME, value: mariadb}
            - {name: RELATED_IMAGE_MAXSCALE, value: unused}
