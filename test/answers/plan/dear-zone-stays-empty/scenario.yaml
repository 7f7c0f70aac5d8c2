apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: budget }
spec:
  extends: ../../common/twelve-nodes.yaml
  plan:
    survive: [anyZone]
    pools:
      a/apps: { max: 6, price: 1 }
      b/apps: { max: 6, price: 1 }
      c/apps: { min: 0, max: 6, price: 3 }
