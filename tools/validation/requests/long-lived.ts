/** Compares `check` with the requests on long-lived connections, for which only the end of the failures counts. */
import type { Checks } from "./checks.ts";
import { claimsAbout, isHit } from "./claims.ts";
import type { Pair } from "./compare.ts";
import type { Recording } from "./recording.ts";

export const LONG_LIVED = "long-lived connections";

/**
 * If such requests still failed at the end of the recording, a finding must last that long. If they did not, none of
 * the few connections happened to lead to a lost pod, which contradicts no finding.
 */
export async function compareLongLived(recording: Recording, checks: Checks): Promise<Pair[]> {
  const { folder, incident, truth, snapshot, standIns } = recording;
  if (!("target" in incident)) return [];
  const result = await checks.run({ text: snapshot }, standIns);
  // A lost node is silent however it was lost, so one trial stands for all failures. This also finds that of a zone.
  const asNodeLoss = { ...recording, incident: { ...incident, kind: "nodeFailure" as const } };
  return Object.entries(truth.services).flatMap(([service, { longLived }]): Pair[] => {
    if (longLived === undefined || !isHit(recording, service)) return [];
    const { failingAtEnd, failed, downSeconds, degradedSeconds, failedShare } = longLived;
    const recorded = { downSeconds, degradedSeconds, failedFraction: failedShare, failedRequests: failed };
    const claim = claimsAbout(result, asNodeLoss, service, true, "longLived").find(
      (one) => one.isOwn && one.degradedSeconds >= truth.seconds,
    );
    const verdict = !failingAtEnd ? "quiet" : claim ? "agrees" : "missed";
    return [{ comparison: LONG_LIVED, folder, service, recorded, verdict, claim }];
  });
}
