arguments: scenario.yaml
calculation: >
  The probe gives up after 3 x 10 s, and the application needs 45 s to start. No container ever serves, so every
  request fails. A startupProbe would prevent that.
exitCode: 0
label: WARN
figures:
  answer.services[0].successRate.worst.value: 0
  answer.causes[0].setting: startupProbe
