/** The sequences of remedies that several rules try, from the smallest change to the largest. */
import {
  dropMinDomains,
  honorTaints,
  preferSpread,
  relaxAntiAffinity,
  requireSpread,
  requireSpreadOverNodes,
  unpin,
} from "./placement.js";
import { preStopSleep, shorterTolerations } from "./pods.js";
import type { Remedy } from "./remedy.js";
import { secondReplica, thirdReplica } from "./replicas.js";

/** Remedies that are tried together. The first one must apply, and the others are added if they do. */
export type Candidate = readonly [Remedy, ...Remedy[]];

export const SPREAD: readonly Candidate[] = [[preferSpread], [requireSpread], [requireSpreadOverNodes]];
export const MORE_REPLICAS: readonly Candidate[] = [
  [secondReplica, preferSpread],
  [thirdReplica, requireSpread],
];
export const UNBLOCK: readonly Candidate[] = [[honorTaints], [dropMinDomains], [unpin], [relaxAntiAffinity]];
export const PRE_STOP_SECONDS = [5, 15, 60];
export const PRE_STOP = PRE_STOP_SECONDS.map((seconds): Candidate => [preStopSleep(seconds)]);
export const ANY_OUTAGE: readonly Candidate[] = [
  ...MORE_REPLICAS,
  ...SPREAD,
  [unpin, preferSpread],
  [shorterTolerations],
];
