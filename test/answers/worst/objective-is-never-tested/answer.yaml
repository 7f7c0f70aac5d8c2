arguments: scenario.yaml --tries 4 --max-failures 1
calculation: >
  A Deployment without pods loses no capacity, so no schedule measures its objective. That needs a warning.
exitCode: 0
error: "warning: fullCapacity of deployment/default/web: "
figures:
  written.length: 0
