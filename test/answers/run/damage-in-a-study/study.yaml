apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: retention }
spec:
  base: scenario.yaml
  vary:
    spec.data[0].backup.retention: [7d, 14d]
  primary: { metric: rpo, of: statefulset/default/db }
  also: [{ metric: rto, of: statefulset/default/db }]
  replications: 1
