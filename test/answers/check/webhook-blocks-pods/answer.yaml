arguments: app.yaml --no-fixes
calculation: >
  The only pod of the injector is replaced after about 6m. Its webhook has failurePolicy: Fail, so no pod of orders
  can be created meanwhile.
exitCode: 1
label: FAIL
figures:
  findings.length: 1
  findings[0].rule: single-replica
  findings[0].severity: critical
  findings[0].blockedPods.workloads: [deployment/store/orders]
