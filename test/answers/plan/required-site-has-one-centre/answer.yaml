arguments: scenario.yaml --survive anyNode --no-challenge
calculation: >
  Three nodes survive the loss of one, but no site is lost. The only centre of remote is far, so anyCentre would test that
  site. With anySite, the plan would have to survive the loss of the city too, which nobody requires.
exitCode: 0
label: WARN
figures:
  doubts[0].failures[0].site: remote
