arguments: study.yaml
calculation: >
  The last clean backup is 10d + 24h old at the notice. A retention of 14d keeps it, so the RPO is 11d, or 950400 s. With 7d,
  all data is lost and db never serves again, however long the run is.
exitCode: 0
figures:
  answer.choice.chosen: [retention=14d]
  answer.rankings[metric=rpo].rows[0].mean: 950400
  answer.rankings[*].rows[1].infinite: 1
