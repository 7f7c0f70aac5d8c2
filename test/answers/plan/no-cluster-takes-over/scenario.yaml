apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: clusters }
spec:
  extends: ../../common/city-and-far-clusters.yaml
  controlPlane: { managed: null }
  network: { entryPoints: [{ name: gslb, kind: dns, prefer: [main] }] }
