apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: budget }
spec:
  extends: ../../common/twelve-nodes.yaml
  workload:
    manifests: [jobs.yaml]
