# One failure and no objective. The challenge tries the loss of the other zones.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../../answers/common/three-zones.yaml
  replications: 3
  policies: [default, FirstFit, WorstFit]
  failures: [{ name: c-lost, kind: power, scope: { zone: c }, at: 2m }]
