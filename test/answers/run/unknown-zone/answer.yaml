arguments: scenario.yaml
calculation: >
  The topology has the zones a, b and c. A failure of d is bad input, and the message names its field.
exitCode: 2
error: 'spec.failures[0].scope.zone'
