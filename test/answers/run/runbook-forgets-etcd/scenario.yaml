apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: {name: shop}
spec:
  extends: ../../common/city-and-remote.yaml
  actors:
  - name: disaster
    do:
    - {$patch: replace}
    - {fence: {of: statefulset/shop/pg, in: city}}
    - {promoteReplica: {of: statefulset/shop/pg, in: far}, duration: 2m}
    - {relaxReplication: {of: statefulset/shop/pg}}
  failures: [{name: city-lost, kind: power, scope: {site: city}, at: 5m}]
