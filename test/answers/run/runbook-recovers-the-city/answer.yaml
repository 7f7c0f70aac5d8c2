arguments: ../../common/city-and-remote.yaml --each-failure
calculation: >
  Without one centre, etcd and Patroni keep two of three members. An election of 25 s, NotReady after 50 s and 60 s
  for DNS add up to at most 135 s, and the synchronous standby has every write. Without the city, the runbook takes 2m
  to trigger, 10m to decide, 10m for etcd and 2m to promote, and DNS up to 2m more: 24m to 26m. The replica in far
  lags by 1 s.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[failure=site city lost].rto.value: { from: 1440, to: 1560 }
  answer.recovery.failures[failure=site city lost].rpo.value: { from: 0.5, to: 1.5 }
  answer.recovery.failures[failure=centre a lost].rto.value: { from: 40, to: 135 }
  answer.recovery.failures[failure=centre a lost].rpo.value: 0
