arguments: scenario.yaml --tries 8 --max-failures 1
calculation: >
  The runs of 4m end before the eviction, which comes after about 6m. That is within the objective of 1h, so no schedule
  breaks it and no study is written.
exitCode: 0
figures:
  written.length: 0
