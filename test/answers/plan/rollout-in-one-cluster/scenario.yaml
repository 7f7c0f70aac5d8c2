apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: clusters }
spec:
  extends: ../../common/city-and-far-clusters.yaml
  clusters: [{ name: dr, workload: { rollouts: [{ at: 90s, deployment: web, change: { replicas: 12 } }] } }]
