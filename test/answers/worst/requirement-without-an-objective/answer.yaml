arguments: scenario.yaml --max-failures 1
calculation: >
  The file has no objective, but requires a recovery from the loss of any centre. All nodes are in one centre, so a
  single failure breaks that.
exitCode: 1
figures:
  written[name=worst.yaml].documents[0].kind: Study
