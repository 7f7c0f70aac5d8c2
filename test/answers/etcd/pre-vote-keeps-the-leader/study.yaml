apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: pre-vote }
spec:
  replications: 2
  warmUp: 6s
  horizon: 30s
  primary: { metric: falseElections }
  also: [{ metric: latencyP50, of: client/writer-a }]
  network: { centres: [a, b, c], betweenCentres: { oneWay: 10ms } }
  members: { a: 1, b: 1, c: 1 }
  clients: [{ name: writer, every: 200ms, failover: false }]
  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 4s }
    - { name: c-isolated, kind: isolate, scope: { member: c-0 }, at: 8s, for: 10s }
  vary:
    spec.etcd.preVote: [true, false]
