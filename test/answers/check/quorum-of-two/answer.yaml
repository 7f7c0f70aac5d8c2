arguments: app.yaml --no-fixes
calculation: >
  The command and the ports show a ZooKeeper ensemble of two. Its majority is two, so the loss of either member stops
  it until the repair.
exitCode: 1
label: FAIL
figures:
  findings.length: 1
  findings[0].rule: quorum-size
  findings[0].severity: critical
  findings[0].figures.untilRepair: true
