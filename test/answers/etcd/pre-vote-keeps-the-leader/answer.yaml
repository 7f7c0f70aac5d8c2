arguments: study.yaml
calculation: >
  The follower in c is isolated for several election timeouts. Without pre-vote, it raises its term each time, and
  deposes the healthy leader once when it returns. With pre-vote, its term stays. A write in a takes one round trip of
  20 ms to a follower, and a few milliseconds for the disks.
exitCode: 0
figures:
  answer.choice.chosen: [preVote=true]
  answer.rankings[0].rows[name=preVote=true].mean: 0
  answer.rankings[0].rows[name=preVote=false].mean: 1
  answer.rankings[1].rows[name=preVote=true].mean: { from: 20, to: 26 }
