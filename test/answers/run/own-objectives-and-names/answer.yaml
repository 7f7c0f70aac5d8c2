arguments: scenario.yaml --no-challenge
calculation: >
  The node is NotReady after 40 s to 55 s, which ends the outage of the Service with two pods, within the general 2m. The
  only pod of the other is replaced 300 s later. That would miss the 2m, but its own objective is 30m.
exitCode: 0
label: MET
