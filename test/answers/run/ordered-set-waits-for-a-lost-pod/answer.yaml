arguments: scenario.yaml --no-challenge --try-fixes
calculation: >
  events-0 is lost at 5m for 30m, and events-2 is deleted at 14m. With OrderedReady, it is not created again until events-0 is
  Ready, so one of three members runs for over 20m. With Parallel, it is back within seconds.
exitCode: 1
label: FAIL
figures:
  answer.causes[0].roots: [orderedWait]
  answer.causes[0].setting: podManagementPolicy
  answer.improvements.solution.meetsObjectives: true
  answer.improvements.editedFields: { contains: podManagementPolicy }
