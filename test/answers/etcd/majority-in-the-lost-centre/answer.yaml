arguments: study.yaml
calculation: >
  With two of three members in a, nothing is written for the 10 s of the failure, and for at most a restart and an
  election more. With one, the others elect a leader after a timeout of 1 s to 2 s, and a client notices within its own
  timeout of 1 s. The objective of 5 s lies between the two, and every variant must meet it.
exitCode: 1
label: FAIL
figures:
  answer.choice.chosen: [layout=1+1+1]
  answer.rankings[0].rows[name=layout=2+1+0].mean: { from: 10, to: 14 }
  answer.rankings[0].rows[name=layout=1+1+1].mean: { from: 1, to: 3.2 }
