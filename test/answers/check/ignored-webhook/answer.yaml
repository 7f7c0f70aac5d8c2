arguments: app.yaml --no-fixes
calculation: >
  The only pod is replaced after about 6m. But its only client is the API server, which skips a webhook with
  failurePolicy: Ignore. No user's request fails, so the check passes.
exitCode: 0
label: WARN
figures:
  findings.length: 1
  findings[0].rule: single-replica
  findings[0].severity: warning
