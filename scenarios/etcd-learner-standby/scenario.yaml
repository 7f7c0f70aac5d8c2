# Question: is a learner in the remote centre a standby? Production and local DR burn down: what does it take to write
# again from the remote copy, how long, and which acknowledged writes are gone?
#
# A learner has the log and no vote. With the others gone it answers serializable reads and nothing else: a promotion needs
# the quorum that is lost. What helps is force-new-cluster on its copy, here 5 s later, as it would with a voter there. Both
# lose what was acknowledged while it was still on the line (some 15 ms of writes); a voter's copy is worth as much as a
# learner's, and the vote costs nothing here because the fast majority does without it. The last backup loses seconds.
apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata:
  name: etcd-learner-standby
spec:
  question: Is a learner in the remote centre a standby, when production and local DR are lost for good?
  seed: "standby"
  replications: 6
  warmUp: 5s
  horizon: 35s

  network:
    centres: [production, local-dr, remote-dr]
    betweenCentres: { oneWay: 15ms }
    links:
      - { between: [production, local-dr], oneWay: 1ms }

  clients:
    # 200 writes a second where the fast majority is; the remote centre's own writer shows when it can write again.
    - { name: production, centre: production, every: 5ms }
    - { name: remote, centre: remote-dr, endpoint: remote-dr-0, failover: false, every: 50ms }
    - { name: reader, centre: remote-dr, op: serializableRead, endpoint: remote-dr-0, failover: false, pause: 100ms, reads: production }

  events:
    - { name: lead, kind: moveLeader, scope: { member: production-0 }, at: 3s }
    - { name: backup, kind: backup, scope: { member: remote-dr-0 }, start: 6s, every: 4s, count: 3, spread: 2s }
    # The lines are dead first: what is on them is lost.
    - { name: lines-dead, kind: isolate, scope: { centre: remote-dr }, at: 17s, spread: 1s }
    - { name: production-lost, kind: power, scope: { centre: production }, after: { event: lines-dead } }
    - { name: local-dr-lost, kind: power, scope: { centre: local-dr }, after: { event: lines-dead } }
    - { name: way-out, kind: promote, scope: { member: remote-dr-0 }, after: { event: lines-dead, delay: 5s } }

  vary:
    remote:
      learner:
        spec.members:
          - { name: production-0, centre: production }
          - { name: production-1, centre: production }
          - { name: local-dr-0, centre: local-dr }
          - { name: remote-dr-0, centre: remote-dr, learner: true }
      voter:
        spec.members: { production: 2, local-dr: 2, remote-dr: 1 }
    way-out:
      promote: {}
      force-new-cluster: { "spec.events[way-out].kind": forceNewCluster }
      restore-backup: { "spec.events[way-out].kind": restore, "spec.events[way-out].from": backup }
