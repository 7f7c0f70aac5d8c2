arguments: scenario.yaml
calculation: >
  Five requests a second of 80 ms keep the one permitted core 40 % busy. With exponential service times, the p99 of
  that queue is 80 ms / 0.6 x ln 100 = 614 ms, against 400 ms. The node has 8 cores, so the limit is the cause.
exitCode: 1
label: FAIL
figures:
  objectives[0].value: { from: 0.55, to: 0.68 }
  answer.diagnoses[0].setting: resources.limits.cpu
