arguments: two-centres.yaml three-centres.yaml --each-failure
calculation: >
  With a member in each centre, etcd keeps its quorum after the loss of any, and web recovers within an election of 25
  s and 55 s until NotReady. With two members in a, the loss of a lasts until the repair. Without --objectives, that
  miss does not change the exit code.
exitCode: 0
label: WARN
figures:
  answer.choice.chosen: [three-centres]
  answer.choice.passes: true
