arguments: app.yaml
calculation: >
  The only pod is replaced after 50 s until NotReady, 300 s of toleration, and up to 25 s for the taint and a start.
  With a second replica in another zone, only half of the requests fail, and only until NotReady.
exitCode: 1
label: FAIL
figures:
  findings.length: 1
  findings[0].rule: single-replica
  findings[0].severity: critical
  findings[0].figures.downSeconds: { from: 350, to: 375 }
  findings[0].fix.resolves: true
  findings[0].fix.figures.downSeconds: 0
