arguments: scenario.yaml --policy default --policy BestFit --survive anyZone --drained 1
calculation: >
  This repeats plan/zone-lost-during-a-drain, which has 6 nodes. Six pods of 4 CPUs need 3 nodes. With one more drained, any two
  zones need 4, so each has 2. Without the drain, 5 nodes would do. One run cannot confirm that BestFit uses fewer of them.
exitCode: 0
label: WARN
figures:
  answer.choice.figures[*].need.nodes: 6
  answer.choice.figures[*].need.drained: 1
