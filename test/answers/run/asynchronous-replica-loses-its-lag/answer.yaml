arguments: ../../common/patroni.yaml
calculation: >
  etcd keeps two of three members. The users of centre a move after 60 s, and its pod leaves the endpoints after an
  election of at most 25 s and 50 s of grace: 60 s to 80 s. The promoted replica lags by 2 s, which is 100 writes at
  50 a second.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rto.value: { from: 60, to: 80 }
  answer.recovery.failures[0].rpo.value: { from: 1.9, to: 2.1 }
  answer.recovery.failures[0].lostWrites.value: { from: 95, to: 105 }
