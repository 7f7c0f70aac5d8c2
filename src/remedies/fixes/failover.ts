/** Fixes for how the members of a store start, step down and take over. */
import { setMembers } from "../workloads/remedy.ts";
import { REPLACE_ARBITER } from "./arbiter.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { updateSteps, withManualSteps } from "./manual-steps.ts";
import { editsOf } from "./products.ts";
import { changeTo } from "./store.ts";
import { ofStore } from "./stores/proposal.ts";

const FAILSAFE = eachOf(
  ofStore((store) =>
    store.application.election !== "lease" || store.application.failsafe
      ? undefined
      : editsOf(store).failsafe?.(store),
  ),
);

const NO_SMART_SHUTDOWN = eachOf(ofStore((store) => editsOf(store).fastShutdown?.(store)));

/** With one replica, the loss of either pod would stop the writes. */
const MIN_REPLICAS_TO_WRITE = eachOf(
  ofStore((store) => (store.holders < 3 ? undefined : editsOf(store).stepDown?.(store))),
);

function parallelStart({ files, subject }: Situation): ReturnType<Proposal> {
  const { source, manager } = files.manifests().target(subject) ?? {};
  if (!files.canEditManifests || source === undefined || manager !== undefined) return undefined;
  const edits = setMembers(source, ["spec"], { podManagementPolicy: "Parallel" });
  const cost = "The pods then start together, and stop together when the StatefulSet is scaled down.";
  return withManualSteps(
    changeTo(subject, "podManagementPolicy OrderedReady -> Parallel", edits, cost),
    updateSteps(files, edits),
  );
}

const DATA_MEMBER = eachOf(ofStore((store) => editsOf(store).noArbiters?.(store)));

export const FIXES = defineFixes({
  failsafe: { rank: RANK.setting, alternatives: FAILSAFE },
  smartShutdown: { rank: RANK.setting, alternatives: NO_SMART_SHUTDOWN },
  minReplicasToWrite: { rank: RANK.setting, alternatives: MIN_REPLICAS_TO_WRITE },
  parallelStart: { rank: RANK.setting, alternatives: [[parallelStart]] },
  dataMember: { rank: RANK.setting, alternatives: [REPLACE_ARBITER, ...DATA_MEMBER] },
});
