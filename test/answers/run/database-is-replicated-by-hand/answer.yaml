arguments: scenario.yaml --try-fixes
calculation: >
  Each zone has one node, and api and db have one pod each. The volume of db stays in its zone, so no patch ends that outage
  before the repair. A second replica of api fails requests only until NotReady, after 40 s to 55 s. As three members with
  Patroni, db has a new primary after 30 s, and its Service follows within the same time. A synchronous standby loses no write.
  The objectives name the Deployment db, and must still be evaluated when it has become a StatefulSet.
exitCode: 1
label: FAIL
figures:
  answer.improvements.solution.label: PASS
  answer.improvements.solution.patchAlone.label: FAIL
  answer.improvements.solution.changes[0].text: { contains: "api: replicas 1 -> 2" }
  answer.improvements.solution.changes[1].isWorkByHand: true
  answer.improvements.solution.changes[1].without.gain.after.value: { from: 20, to: 75 }
  answer.improvements.solution.reached[1].objective.of: deployment/default/db
  answer.improvements.solution.reached[1].value: 0s
