arguments: scenario.yaml
calculation: >
  Each write waits for the only synchronous copy, which is in the lost centre. Every request to web writes, so all
  fail until the repair. The primary survives, so no acknowledged write is lost.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].course: untilRepair
  answer.recovery.failures[0].rpo.value: 0
  answer.causes[0].roots: { contains: blockedMirror }
