arguments: scenario.yaml --try-fixes
calculation: >
  The runbook fences the primary after 7 minutes and restores etcd after 12. Patroni promotes no replica that was not its synchronous
  standby, so the outage lasts until the runbook gets a further step. That step exists only in the scenario, so people must add it too.
exitCode: 1
label: FAIL
figures:
  answer.causes[0].roots: { contains: needsRunbook }
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes[0].manualSteps.length: 1
