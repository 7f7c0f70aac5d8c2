arguments: ../measurements-agree/scenario.yaml --measured drill.csv --replications 1
calculation: >
  The pod took 122 s to become Ready, where the model expects none. The outage is 50 s + 300 s + 3 s + 122 s = 475 s,
  against 420 s. With that one input calibrated, the model gives the same time.
exitCode: 1
label: FAIL
figures:
  calibrations.length: 1
  calibrations[0].valueUs: 122000000
  stages[stage=recovery].calibratedSeconds: { from: 470, to: 480 }
