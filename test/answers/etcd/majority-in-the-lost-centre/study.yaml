apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: layouts }
spec:
  replications: 2
  warmUp: 6s
  horizon: 25s
  primary: { metric: writeOutageLongest }
  rankBy: layout
  objectives: [{ metric: writeOutageLongest, of: clients, atMost: 5s }]
  network: { centres: [a, b, c], betweenCentres: { oneWay: 1ms } }
  clients: [{ name: writer, pause: 100ms, timeout: 1s }]
  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 4s }
    - { name: a-lost, kind: power, scope: { centre: a }, at: 8s, for: 10s }
  vary:
    layout:
      2+1+0: { spec.members: { a: 2, b: 1 } }
      1+1+1: { spec.members: { a: 1, b: 1, c: 1 } }
