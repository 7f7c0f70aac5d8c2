arguments: scenario.yaml --primary cost
calculation: >
  A pod a minute for 8m needs 8 CPUs on average, or one to two nodes. Spread out, the pods keep all six nodes for the
  hour: 6 x 0.4 = 2.4. Packed, they let the autoscaler remove about four after 10m to 20m, which costs 0.8 to 1.4.
exitCode: 0
figures:
  answer.choice.chosen: [most]
  answer.rankings[0].rows[name=default].mean: { from: 2.3, to: 2.41 }
  answer.rankings[0].rows[name=most].mean: { from: 0.8, to: 1.4 }
