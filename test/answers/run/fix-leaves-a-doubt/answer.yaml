arguments: scenario.yaml --try-fixes
calculation: >
  Two members of ZooKeeper need both for a quorum, and a StatefulSet does not replace the pod of a lost node. Three
  survive the loss of one. keeper has the address of lookups, which has one pod, and the scenario does not list its calls.
  So the change meets the objective with every seed, and leaves a WARN that depends on that call.
exitCode: 1
label: FAIL
figures:
  answer.improvements.solution.label: WARN
  answer.improvements.solution.isConfirmed: true
  answer.improvements.solution.changes[*].text: { contains: replicas 2 -> 3 }
  answer.improvements.solution.remaining[0]: { contains: unless keeper needs lookups }
