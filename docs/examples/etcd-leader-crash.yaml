apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: leader-crash }
spec:
  question: How long do writes fail after the leader crashes?
  horizon: 1m
  network:
    zones: [zone-a, zone-b, zone-c]
    betweenZones: { oneWay: 2ms }
  members: { zone-a: 1, zone-b: 1, zone-c: 1 }
  clients:
    - { name: writer, zone: zone-a, pause: 50ms }
  events:
    - { name: crash, kind: crash, scope: { leader: true }, every: 15s, spread: 1s, for: 5s }
  vary:
    spec.etcd.electionTimeout: [500ms, 1s, 2s]
