arguments: scenario.yaml --measured drill.csv --replications 1
calculation: >
  The model expects about 50 s + 300 s + 4 s. Each measured stage is within 5 s of that, and their sum of 356 s is
  within the objective of 420 s. Nothing needs calibration.
exitCode: 0
label: PASS
figures:
  stages[stage=recovery].measuredSeconds: 356
  stages[stage=recovery].result: agrees
  calibrations: []
