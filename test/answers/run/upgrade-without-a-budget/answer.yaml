arguments: scenario.yaml
calculation: >
  A replacement needs 200 s to become Ready, but the next node is drained after about 80 s, and no budget delays that.
  The second replica is therefore evicted while the first is starting. Even a single minute without a pod is 4 % of
  the 25m, and 0.1 % is allowed.
exitCode: 1
label: FAIL
figures:
  objectives[0].value: { from: 0.7, to: 0.96 }
  answer.causes[0].kind: drain
