arguments: scenario.yaml
calculation: >
  The ransomware destroys the only backup of db, which never serves again. The failure does not reach the store of the
  invoices, so the screen must not give it an RPO as if it had withstood the attack.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[failure=ransomware].rto.needsRestore: true
  answer.recovery.failures[failure=ransomware].stores[store=external/invoices].rpo.value: 0
