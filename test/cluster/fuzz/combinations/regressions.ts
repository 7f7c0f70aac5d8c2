/** The seeds of the random combinations that have each revealed a fault. */
export const REGRESSIONS: readonly (readonly [situation: string, seed: number])[] = [
  ["a replica's transfer has nothing left to fetch", 1798701406],
  ["a former primary brings lost writes back", 1798681779],
  ["an autoscaler removes the last node behind a NodePort", 1798710272],
  ["a rollout is in back-off after a quota refused its pod", 1798711987],
  ["a promotion at a fixed time ends an outage from before the failure", 93200627],
  ["a quorum is lost while there is no scheduler", 1798701139],
  ["the best copy of damaged data is a delayed replica", 1799440022],
  ["a node joins a centre whose other nodes are down, behind a DNS name", 1799440100],
];
