/** Fixes for how the members of a store start, step down and take over. */
import { quorumOf } from "../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { setMembers } from "../workloads/remedy.ts";
import { REPLACE_ARBITER } from "./arbiter.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { updateSteps, withManualSteps } from "./manual-steps.ts";
import { rewritten, values } from "./setting-text.ts";
import { changeTo } from "./store.ts";
import { editsOf } from "./stores/products.ts";
import { ofStore } from "./stores/proposal.ts";

const MIN_REPLICAS = "min_(?:replicas|slaves)_to_write";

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

/** Neither setting goes below what a majority needs. */
const REDIS_QUORUM = eachOf(
  ofStore(({ application, targets }) => {
    const votes = quorumOf(application);
    if (votes === undefined || votes.quorum <= majorityOf(votes.members)) return undefined;
    const quorum = majorityOf(votes.members);
    const atMost = (limit: number) => (old: string) => (Number(old) > limit ? limit : old);
    const limits = {
      "sentinel_quorum|sentinel monitor \\S+ \\S+ \\S+": atMost(quorum),
      [MIN_REPLICAS]: atMost(quorum - 1),
    };
    return {
      summary: `quorum ${votes.quorum} -> ${quorum} of ${votes.members}`,
      cost: "Fewer pods then have to agree on a failover, or to follow the master.",
      edits: rewritten(targets, values(limits)),
      rule: { quorum },
      setting: "the Sentinel quorum and min-replicas-to-write",
    };
  }),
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
  redisQuorum: { rank: RANK.setting, alternatives: REDIS_QUORUM },
  parallelStart: { rank: RANK.setting, alternatives: [[parallelStart]] },
  dataMember: { rank: RANK.setting, alternatives: [REPLACE_ARBITER, ...DATA_MEMBER] },
});
