apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: budget }
spec:
  extends: ../../common/twelve-nodes.yaml
  workload:
    manifests: [others.yaml]
    objects:
      - { apiVersion: apps/v1, kind: Deployment, metadata: { name: web, namespace: shop }, spec: { replicas: 2 } }
