arguments: scenario.yaml --tries 8 --max-failures 1
calculation: >
  A lost pod is replaced after 40 s to 55 s until NotReady and 300 s of toleration, which exceeds the objective of 5m.
  The horizon of 4m is too short to show that, so the study that reproduces it needs a longer one.
exitCode: 1
figures:
  written[name=worst.yaml].text: { contains: "spec.horizon: [" }
