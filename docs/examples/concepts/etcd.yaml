apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: etcd }
spec:
  replications: 1
  horizon: 30s
  network:
    zones: [a, b, c]
    betweenZones: { oneWay: 2ms }
  members: { a: 1, b: 1, c: 1 }
  clients:
    - { name: writer, pause: 50ms } # one in each zone
  events:
    - { name: first, kind: crash, scope: { leader: true }, at: 12s, for: 12s }
    - { name: second, kind: crash, scope: { leader: true }, at: 18s }
