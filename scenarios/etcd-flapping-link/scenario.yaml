# Question: a link comes and goes, 2 s down and 2 s up. What do clients see, and what does pre-vote change?
#
# Fixed: it is the links of one member that flap, the leader at first. Following: whoever leads when a cut begins is cut
# off. With pre-vote the fixed member loses the lead once and disturbs nobody any more; without, each return of it deposes
# the leader. Where the cut follows the leader, every cut costs an election either way.
apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata:
  name: etcd-flapping-link
spec:
  question: A link comes and goes, 2 s down and 2 s up. What do clients see, and what does pre-vote change?
  seed: "flap"
  replications: 6
  warmUp: 8s
  horizon: 70s

  network:
    centres: [production, local-dr, remote-dr]
    betweenCentres: { oneWay: 15ms }
    links:
      - { between: [production, local-dr], oneWay: 1ms }
  members: { production: 1, local-dr: 1, remote-dr: 1 }

  clients:
    # One in each centre, which asks the member of its own centre and nobody else, as an API server beside it does.
    - { name: writer, every: 100ms, failover: false }

  events:
    - { name: lead, kind: moveLeader, scope: { member: production-0 }, at: 5s }
    - { name: cut, kind: isolate, scope: { member: production-0 }, start: 10s, every: 4s, for: 2s, count: 15 }

  vary:
    flapping:
      fixed: {}
      following: { "spec.events[cut].scope": { leader: true } }
    spec.etcd.preVote: [true, false]
