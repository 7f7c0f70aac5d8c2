arguments: app.yaml
calculation: >
  minAvailable: 3 of three replicas allows no eviction, so a drain never ends. No request fails, so this is a warning.
  maxUnavailable: 1 resolves it.
exitCode: 0
label: WARN
figures:
  findings.length: 1
  findings[0].rule: drain-blocked
  findings[0].severity: warning
  findings[0].figures.neverEnds: true
  findings[0].fix.resolves: true
