arguments: scenario.yaml --try-fixes
calculation: >
  The database has one instance, in a, so it is down for the 7 minutes of that outage. A second replica does not help until
  something promotes it. With both, the failover takes the stated 2 minutes.
exitCode: 1
label: FAIL
figures:
  answer.causes[0].roots: { contains: oneReplica }
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes.length: 2
  answer.improvements.solution.patchAlone.label: FAIL
