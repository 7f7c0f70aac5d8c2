arguments: scenario.yaml
calculation: >
  The ransomware destroys the hourly backup, so the protected daily one is restored. It is 20m + 24h old at the notice
  (87,600 s). Its restore starts after 10m and up to 10 s until the next check, and takes 45m, which gives an RTO of 55m.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rpo.value: 87600
  answer.recovery.failures[0].rto.value: { from: 3300, to: 3330 }
