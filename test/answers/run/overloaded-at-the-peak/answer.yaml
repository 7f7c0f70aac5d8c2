arguments: scenario.yaml --fail-on-risk
calculation: >
  At night, the four pods that survive carry the load once the nodes are NotReady, after 40 s to 55 s. At noon they are overloaded
  until the lost pods have tolerated that for 300 s more, and their replacements have started. The file has chosen the night, so
  that is a risk.
exitCode: 1
label: WARN
figures:
  answer.recovery.failures[0].rto.value: { from: 40, to: 57 }
  answer.recovery.failures[0].survivors.load.kind: overloaded
  answer.placements.risks[0].state.name: peak
  answer.placements.risks[0].missed.measured.value: { from: 340, to: 385 }
