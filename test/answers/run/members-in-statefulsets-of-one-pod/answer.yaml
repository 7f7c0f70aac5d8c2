arguments: scenario.yaml --no-challenge
calculation: >
  Six StatefulSets of one pod form one Redis Cluster. Zone a has two of its three masters, so the third reaches no majority,
  and no replica is promoted. With two zones, one always has two masters.
exitCode: 1
label: FAIL
figures:
  answer.causes[0].kind: noQuorum
  answer.causes[0].roots: [tooFewMembers]
