arguments: ../layouts-share-no-failure/centre-lost.yaml one-centre.yaml
calculation: >
  With two centres, web recovers within 10m on any placement: at most 55 s until NotReady, and 300 s of toleration. With
  one centre, it never does. Without --objectives, the label is that of the chosen layout.
exitCode: 0
label: PASS
figures:
  answer.choice.chosen: [two-centres]
