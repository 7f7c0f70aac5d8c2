apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: warm }
spec:
  extends: ../../common/warm-standby.yaml
  workload: { overrides: [{ of: deployment/default/web, replicas: 16 }] }
