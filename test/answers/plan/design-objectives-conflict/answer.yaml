arguments: scenario.yaml --layouts
calculation: >
  To lose no write with the city, each must wait for far, which takes a round trip of 18 ms. The other objective allows
  5 ms. Either can be met alone, so the two conflict, and no design is written. The RPO of one day takes no part in that.
exitCode: 1
label: FAIL
figures:
  chosen: null
  designs[*].result: failed
  designs[writeLatencyMs=18].decidedBy: simulation
  objectives[0].conflicts: false
  objectives[1].conflicts: true
  objectives[2].conflicts: true
absent:
  - written[name=planned.yaml]
