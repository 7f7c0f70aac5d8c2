/** The fix for a Redis with Sentinel that needs more than a majority of its pods. */
import { quorumOf } from "../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { defineFixes, RANK } from "../../remedies/fixes/fix.ts";
import type { SettingChange } from "../../remedies/fixes/product-edits.ts";
import { rewritten, values } from "../../remedies/fixes/setting-text.ts";
import type { Store } from "../../remedies/fixes/store.ts";
import { ofStore } from "../../remedies/fixes/stores/proposal.ts";
import { MIN_REPLICAS } from "./edits.ts";

export const FIXES = defineFixes({
  redisQuorum: { rank: RANK.setting, alternatives: [[ofStore(majorityQuorum)]] },
});

/** Neither setting goes below what a majority needs. */
function majorityQuorum({ application, targets }: Store): SettingChange {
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
}
