apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/patroni.yaml
  controlPlane: { etcd: { members: { a: 2, b: 1, far: null } } }
