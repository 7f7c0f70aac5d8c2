/** Fixes for how the members of a store start, step down and take over. */

import { valueAt } from "../../base/units/plain-data.ts";
import { quorumOf } from "../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { setMembers } from "../workloads/remedy.ts";
import { REPLACE_ARBITER } from "./arbiter.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { updateSteps, withManualSteps } from "./manual-steps.ts";
import { CLOUDNATIVEPG } from "./replication.ts";
import { patroniEdits, patroniSteps, rewritten, values, withVariables } from "./setting-text.ts";
import { changeTo, ofStore, resourceOf } from "./store.ts";

const MIN_REPLICAS = "min_(?:replicas|slaves)_to_write";

const FAILSAFE = eachOf(
  ofStore((store) =>
    store.application.election !== "lease" || store.application.failsafe
      ? undefined
      : {
          summary: "failsafe_mode: true",
          cost: "Without the API, the primary then stays only while it reaches every member.",
          edits: patroniEdits(store, { failsafe_mode: true }),
          rule: { failsafe: true },
          setting: "Patroni's failsafe_mode",
          stepsAfter: patroniSteps(store, { failsafe_mode: true }),
        },
  ),
);

const NO_SMART_SHUTDOWN = eachOf(
  ofStore((store) => {
    const cluster = resourceOf(store, CLOUDNATIVEPG);
    return {
      summary: "smartShutdownTimeout: 0",
      cost: "Every shutdown of an instance then ends its open sessions at once.",
      edits: cluster && setMembers(cluster, ["spec"], { smartShutdownTimeout: 0 }),
      rule: { configuration: { smartShutdownTimeout: "0s" } },
      setting: "smartShutdownTimeout",
    };
  }),
);

/** With one replica, the loss of either pod would stop the writes. */
const MIN_REPLICAS_TO_WRITE = eachOf(
  ofStore(({ application, holders, targets }) => {
    if (application.profile !== "redis-sentinel" || holders < 3) return undefined;
    const flag = "--min-replicas-to-write 1";
    return {
      summary: "min-replicas-to-write 0 -> 1",
      cost: "A master refuses writes once it has had no replica for 10s.",
      edits:
        rewritten(targets, values({ [MIN_REPLICAS]: (old) => (old === "0" ? 1 : old) })) ??
        rewritten(targets, (text) =>
          /^(redis|valkey)\.conf=/.test(text) ? `${text.trimEnd()}\n${flag.slice(2)}\n` : undefined,
        ) ??
        withVariables(targets, /bitnami.*redis(:|$)/, {
          REDIS_EXTRA_FLAGS: (old) => (old ? `${old} ${flag}` : flag),
        }),
      rule: { stepDown: "10s" },
      setting: "min-replicas-to-write",
    };
  }),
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

const DATA_MEMBER = eachOf(
  ofStore((store) => {
    const resource = resourceOf(store, "MongoDBCommunity.mongodbcommunity.mongodb.com");
    const [members, arbiters] = ["members", "arbiters"].map((key) =>
      valueAt(resource?.manifest, ["spec", key]),
    );
    if (
      resource === undefined ||
      typeof members !== "number" ||
      typeof arbiters !== "number" ||
      arbiters === 0
    )
      return undefined;
    return {
      summary: `members ${members} -> ${members + arbiters}, arbiters ${arbiters} -> 0`,
      cost: "Each new member stores and copies all data.",
      edits: setMembers(resource, ["spec"], { members: members + arbiters, arbiters: 0 }),
      rule: {},
      setting: "members",
    };
  }),
);

export const FIXES = defineFixes({
  failsafe: { rank: RANK.setting, alternatives: FAILSAFE },
  smartShutdown: { rank: RANK.setting, alternatives: NO_SMART_SHUTDOWN },
  minReplicasToWrite: { rank: RANK.setting, alternatives: MIN_REPLICAS_TO_WRITE },
  redisQuorum: { rank: RANK.setting, alternatives: REDIS_QUORUM },
  parallelStart: { rank: RANK.setting, alternatives: [[parallelStart]] },
  dataMember: { rank: RANK.setting, alternatives: [REPLACE_ARBITER, ...DATA_MEMBER] },
});
