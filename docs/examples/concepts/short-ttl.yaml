apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: short-ttl }
spec:
  extends: traffic.yaml
  network:
    entryPoints: [{ name: www, ttl: 10s }]
