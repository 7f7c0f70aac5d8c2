arguments: scenario.yaml --try-fixes
calculation: >
  Patroni needs the API to fail over, and all of etcd is lost with a. With a member in each centre, it fails over when
  its lock of 30 s has expired, within the objective of 100 s. The asynchronous replica then lacks 5 s of writes, against
  an objective of 1 s, and a synchronous one lacks none. Neither change needs a machine.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rpo.value: { from: 4.9, to: 5.1 }
  answer.improvements.missed: 2
  answer.improvements.helpful[*].missed: 0
  answer.improvements.solution.label: PASS
  answer.improvements.solution.price: 0
  answer.improvements.solution.remaining: []
  answer.improvements.solution.changes.length: 2
  answer.improvements.solution.changes[1].text: { contains: synchronous_mode_strict }
  answer.improvements.solution.reached[objective.metric=rpo].value: 0s
  written[name=fixed.yaml].documents[0].spec.controlPlane.etcd.members.a: 1
  written[name=fixed.yaml].documents[0].spec.controlPlane.etcd.members.b: 1
  written[name=fixed.yaml].documents[0].spec.controlPlane.etcd.members.c: 1
