arguments: ../../common/two-clusters.yaml --replications 1
calculation: >
  After the row for the beginning, the runbook is triggered at 2m, decided at 7m, and fences the old primary. The
  promotion in row 5 cannot be undone. The copy lags by 5 s.
exitCode: 0
figures:
  rows[row=2].endsAt: 2m
  rows[row=3].endsAt: 7m
  noReturn.row: 5
  rows[id=dataLoss/statefulset/default/db].expected: 5s
