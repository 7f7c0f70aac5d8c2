arguments: scenario.yaml --each-failure
calculation: >
  About one placement in five has both pods in one zone, whose loss then takes about 6m. The others take 50 s. The
  mean stays below 180 s, so the bad placement is a risk, with a witness, and not a miss.
exitCode: 0
label: WARN
figures:
  answer.placements.risks[0].count: 2
  answer.placements.risks[0].witness.file: { contains: web-in-a.yaml }
