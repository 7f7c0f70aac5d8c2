apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: {name: shop}
spec:
  extends: ../../common/headroom.yaml
  workload:
    objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, namespace: shop}
      spec: {replicas: 6}
  failures: [{name: a-lost, kind: power, scope: {centre: a}, at: 5m}]
  objectives: [{$patch: replace}, {metric: rto, of: deployment/shop/web, atMost: 3m, over: worst}]
