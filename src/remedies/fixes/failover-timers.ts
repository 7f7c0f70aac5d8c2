/** The fixes that make the members of a store notice a lost primary sooner. */
import { mean } from "../../engine/variates.ts";
import { defineFixes, eachOf, type Proposal, RANK } from "./fix.ts";
import { editsOf } from "./products.ts";
import { storeIn } from "./store.ts";
import { shorterDetection } from "./stores/detection.ts";
import { ofStore } from "./stores/proposal.ts";

const FASTER_FAILOVER = eachOf(
  ofStore((store, { files }) => {
    const { election, detectionUs } = store.application;
    // An operator waits for Kubernetes to notice the loss.
    if (election === "operator" || election === "none" || mean(detectionUs) === 0) return undefined;
    const { fasterDetection = shorterDetection } = editsOf(store);
    return fasterDetection(store, storeIn(files.original, store.application));
  }),
);

export const FIXES = defineFixes({
  fasterFailover: { rank: RANK.timer, alternatives: FASTER_FAILOVER },
  /** The delay was set to ride out short faults, so some of it is kept if that is enough. */
  failoverDelay: { rank: RANK.timer, alternatives: eachOf(failoverDelayOf(30), failoverDelayOf(0)) },
});

function failoverDelayOf(seconds: number): Proposal {
  return ofStore((store, { files }) =>
    editsOf(store).failoverDelay?.(store, seconds, storeIn(files.original, store.application)),
  );
}
