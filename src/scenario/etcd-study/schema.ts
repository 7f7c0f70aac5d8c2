/**
 * The schema of an EtcdStudy. It checks only the structure and the types of values; the other checks are in
 * checks.ts and compile.ts. The descriptions and defaults appear in the JSON Schema and in the manual.
 */

import { z } from "zod";
import type { StudyAction } from "../../etcd/standalone/model.ts";
import { FORMER_VARY_FIELDS } from "../../migration/etcd-study.ts";
import { SCENARIO_API_VERSION } from "../api-version.ts";
import { declaredMetricFields } from "../declared-metrics.ts";
import { ETCD_VERSION_FIELDS } from "../etcd-version.ts";
import { exactlyOne, flag, oneOf, optional, trueOnly, withExactlyOneOf } from "../fields.ts";
import {
  distribution,
  duration,
  fraction,
  name,
  positiveDuration,
  positiveNumber,
  quantity,
  seed,
  wholeNumber,
} from "../scalars.ts";
import { deletedAmount, etcdDatabaseFields } from "../schema/etcd-database.ts";
import { bound, objectiveOver } from "../schema/scenario.ts";
import { varyFields } from "../schema/vary.ts";
import {
  ETCD_CLIENT_DEFAULTS as CLIENT,
  ETCD_COST_DEFAULTS as COST,
  ETCD_FLAG_DEFAULTS as FLAG,
  ETCD_NETWORK_DEFAULTS as NETWORK,
  ETCD_STUDY_DEFAULTS as STUDY,
} from "./defaults.ts";

/** The two ends of a link, which are centres or members. */
const ends = {
  between: z
    .tuple([name, name])
    .describe("Two centres or members. This selects both directions of the link between them."),
  link: z
    .strictObject({
      from: name.describe("The centre or member that sends."),
      to: name.describe("The centre or member that receives."),
    })
    .describe("One direction of the link between two centres or members."),
};

const linkQuality = {
  oneWay: optional(distribution, "The one-way delay of a packet.", NETWORK.oneWay),
  jitter: optional(
    duration,
    "The largest extra delay of a packet, which is uniformly distributed. It requires a constant `oneWay`.",
    NETWORK.jitter,
  ),
  loss: optional(fraction, "The fraction of packets that are lost.", NETWORK.loss),
};

const link = withExactlyOneOf(
  z.strictObject({
    between: ends.between.optional(),
    link: ends.link.optional(),
    oneWay: optional(distribution, "The one-way delay of a packet. Default: the value in `betweenCentres`."),
    jitter: optional(
      duration,
      "The largest extra delay of a packet. Default: the value in `betweenCentres`.",
    ),
    loss: optional(
      fraction,
      "The fraction of packets that are lost. Default: the value in `betweenCentres`.",
    ),
  }),
  ["between", "link"],
);

const network = z.strictObject({
  centres: z.array(name).min(1).describe("The names of the data centres, which must be unique."),
  withinCentre: optional(distribution, "The one-way delay within a centre.", NETWORK.withinCentre),
  betweenCentres: optional(
    z.strictObject(linkQuality),
    "The default delay and loss between two centres, which entries of `links` override.",
  ),
  links: optional(
    z.array(link),
    "Links between centres or between individual members. Later entries override earlier ones.",
    [],
  ),
});

const member = z.strictObject({
  name: name.describe("A unique name for the member."),
  centre: name.describe("The centre of the member."),
  learner: optional(
    flag,
    "Whether the member is a learner, which does not vote. With `joinsLater`, it is added as a learner.",
    false,
  ),
  joinsLater: optional(
    flag,
    "If `true`, the member is not part of the initial cluster. It stays down and empty until an `addMember` event adds it.",
    false,
  ),
});

const members = z.union([z.record(name, wholeNumber(0, 100)), z.array(member).min(1)], {
  error: "expected a list of members, or a mapping of centres to their number of members",
});

const etcd = z.strictObject({
  heartbeatInterval: optional(
    positiveDuration,
    "The interval between the leader's heartbeats, which is one Raft tick (etcd `--heartbeat-interval`).",
    FLAG.heartbeatInterval,
  ),
  electionTimeout: optional(
    positiveDuration,
    "How long a follower waits for a heartbeat before it starts an election (etcd `--election-timeout`). It must be at least 5 heartbeat intervals and at most 50s.",
    FLAG.electionTimeout,
  ),
  preVote: optional(
    flag,
    "Whether a member checks that it could win before it starts an election (etcd `--pre-vote`).",
    FLAG.preVote,
  ),
  checkQuorum: optional(
    flag,
    "Whether a leader steps down when it loses contact with a quorum. Real etcd always does.",
    FLAG.checkQuorum,
  ),
  tickPhase: optional(
    oneOf(["synchronized", "random"]),
    "The timing of the members' Raft ticks. `synchronized`: all members tick together, as if they had started at the same time. `random`: each member ticks at a random offset.",
    FLAG.tickPhase,
  ),
  ...ETCD_VERSION_FIELDS,
  snapshotCatchUpEntries: optional(
    wholeNumber(1),
    "The number of log entries that are kept after a snapshot, so that slow followers can catch up.",
    FLAG.snapshotCatchUpEntries,
  ),
  ...etcdDatabaseFields(FLAG.compactionInterval),
  strictReconfigCheck: optional(
    flag,
    "Whether membership changes that would lose quorum are rejected (etcd `--strict-reconfig-check`).",
    FLAG.strictReconfigCheck,
  ),
  maxLearners: optional(
    wholeNumber(0),
    "The largest number of learners (etcd `--max-learners`). A real etcd 3.5 always allows one.",
    FLAG.maxLearners,
  ),
});

const costs = z.strictObject({
  request: optional(
    distribution,
    "The time that a member takes to handle one client request. Half is spent before the operation and half after it.",
    COST.request,
  ),
  fsync: optional(distribution, "The duration of one fsync of the write-ahead log.", COST.fsync),
  apply: optional(duration, "The time to apply one log entry.", COST.apply),
  boot: optional(
    distribution,
    "The time from the start of the process until it connects to its peers.",
    COST.boot,
  ),
});

const client = z
  .strictObject({
    name: name.describe(
      "A unique name, used in results. A client that writes also uses its name as the etcd key.",
    ),
    centre: optional(
      name,
      "The centre of the client. By default, there is one such client in each centre, named `<name>-<centre>`.",
    ),
    op: optional(
      oneOf(["put", "linearizableRead", "serializableRead"]),
      "The operation that the client sends.",
      CLIENT.op,
    ),
    endpoint: optional(
      name,
      "The member that the client connects to, or `nearest` for the one with the lowest delay. Ties go to the member that is listed first.",
      CLIENT.endpoint,
    ),
    failover: optional(
      flag,
      "Whether the client switches to the next nearest member after a failed operation.",
      CLIENT.failover,
    ),
    pause: optional(
      distribution,
      "The pause between a response and the next operation. The client has one operation in flight at a time.",
      CLIENT.pause,
    ),
    every: optional(
      distribution,
      "The interval at which operations start, whether or not earlier ones have finished. Use it instead of `pause`.",
    ),
    retryPause: optional(
      positiveDuration,
      "The pause between a failed operation and the next one. It does not apply with `every`.",
      CLIENT.retryPause,
    ),
    timeout: optional(
      positiveDuration,
      "The time after which the client gives up on an operation.",
      CLIENT.timeout,
    ),
    reads: optional(
      name,
      "For a client that reads: the name of the writing client whose key it reads. Default: the first client that writes.",
    ),
    valueSize: optional(quantity, "For a client that writes: the size of each value. Default: a few bytes."),
  })
  .refine((value) => value.pause === undefined || value.every === undefined, {
    error: "expected at most one of pause and every",
  })
  .meta({ not: { required: ["pause", "every"] } });

const scope = exactlyOne({
  member: name.describe("One member, by name.").optional(),
  members: z.array(name).min(1).describe("Several members at the same time.").optional(),
  centre: name.describe("All members in a centre.").optional(),
  leader: trueOnly
    .describe(
      "The member that is the leader when the event occurs. If there is none, the event waits for one.",
    )
    .optional(),
  leaderCentre: trueOnly.describe("The centre that has the leader when the event occurs.").optional(),
  eachMember: trueOnly.describe("Creates a separate event for each member.").optional(),
  eachCentre: trueOnly.describe("Creates a separate event for each centre.").optional(),
  between: ends.between.optional(),
  link: ends.link.optional(),
});

export const EVENT_KINDS = [
  "crash",
  "power",
  "isolate",
  "linkDown",
  "slow",
  "start",
  "moveLeader",
  "addMember",
  "promote",
  "removeMember",
  "forceNewCluster",
  "backup",
  "restore",
  "deleteKeys",
  "compact",
  "defragment",
  "disarm",
] as const;

const event = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "A unique name, used in results. Default: `<kind>-<target>`."),
    kind: oneOf(EVENT_KINDS).describe(
      "What happens. `docs/reference/etcd-study.md` describes each kind under Events.",
    ),
    scope: optional(
      scope,
      "The target of the event. `deleteKeys`, `compact` and `disarm` have none, and `defragment` without one takes all members in turn. The other kinds require it.",
    ),
    at: optional(
      z.union([duration, z.array(duration).min(1)], { error: "expected a duration, or a list of them" }),
      "The time or times at which the event occurs, from the start of the run.",
    ),
    every: optional(positiveDuration, "The interval at which the event repeats until the end of the run."),
    timeToFailure: optional(
      distribution,
      "The distribution of the time until the event occurs. The first occurrence is timed from `start`, and each later one from the end of the previous occurrence.",
    ),
    after: optional(
      z.strictObject({
        event: name.describe("The name of an earlier event in the list."),
        delay: optional(distribution, "The delay after the other event begins.", "0s"),
      }),
      "Triggers this event after each occurrence of another event.",
    ),
    start: optional(
      duration,
      "With `every`, this is the time of the first occurrence (default: one interval after the warm-up). With `timeToFailure`, the first random delay begins at this time (default: the end of the warm-up).",
    ),
    count: optional(wholeNumber(1), "With `every`: the largest number of occurrences."),
    spread: optional(
      duration,
      "The largest random delay of each occurrence, which is uniformly distributed.",
      "0s",
    ),
    for: optional(
      distribution,
      "How long the failure lasts. By default, it is permanent. For the kind `defragment`: the time for each member, by default 9s for each GB in use.",
    ),
    direction: optional(
      oneOf(["both", "in", "out"]),
      "For the kind `isolate`: which traffic is blocked, as seen from the isolated side.",
      "both",
    ),
    latency: optional(
      positiveNumber(),
      "For the kind `slow`: the factor by which the link's delay or the fsync time is multiplied.",
    ),
    oneWay: optional(
      distribution,
      "For the kind `slow` on a link: the one-way delay. Use it instead of `latency`.",
    ),
    loss: optional(
      fraction,
      "For the kind `slow` on a link: the fraction of packets that are lost. It replaces the link's own loss.",
    ),
    fsync: optional(
      distribution,
      "For the kind `slow` on members: the duration of an fsync. Use it instead of `latency`.",
    ),
    from: optional(name, "For the kind `restore`: the name of the event that took the backup."),
    size: optional(
      deletedAmount,
      "For the kind `deleteKeys`: how much of the data from `liveData` and `growth` is deleted, as a size or a percentage.",
    ),
  }),
  ["at", "every", "timeToFailure", "after"],
);

/** The fields of `spec` that define which parameters the study varies. */
export const etcdSweepSchema = z.object({
  ...varyFields,
  ...FORMER_VARY_FIELDS,
});

const objective = withExactlyOneOf(
  z.strictObject({
    metric: z
      .string()
      .min(1)
      .describe(
        "The name of a metric in `summary.csv`, such as `writeOutage`, `lostWrites` or `timeToWrite`.",
      ),
    of: optional(
      z.string().min(1),
      "What the metric is measured for: `group` (the etcd cluster), `clients` (all clients together), `client/<name>` (one client) or `event/<name>` (one event). `*` matches any characters. The default is the one that the metric is measured for: `group`, `clients`, `client/*` or `event/*`.",
    ),
    atLeast: optional(bound, "The objective is missed if the metric is below this value."),
    atMost: optional(bound, "The objective is missed if the metric is above this value."),
    over: objectiveOver,
  }),
  ["atLeast", "atMost"],
);

const specFields = {
  question: optional(
    z.string().min(1),
    "The question that the study answers. It is printed above the results.",
  ),
  seed: optional(seed, "The random seed. The same file and seed give identical results.", STUDY.seed),
  replications: optional(
    wholeNumber(1, 100_000),
    "The number of runs of each variant, each with different random numbers.",
    STUDY.replications,
  ),
  warmUp: optional(
    duration,
    "The time at the start of each run that is excluded from the results. The etcd cluster starts up during this time.",
    STUDY.warmUp,
  ),
  horizon: positiveDuration.describe("The simulated duration of each run, including the warm-up."),
  network: network.describe("The centres and the network links between them."),
  members: members.describe(
    "The etcd members, as a list or as a map from each centre to its number of members. Members from a map are named `<centre>-<ordinal from 0>`.",
  ),
  etcd: optional(etcd, "The flags of all etcd members, and the size of their database."),
  costs: optional(costs, "The processing times of a member."),
  clients: optional(z.array(client), "The clients that read from and write to etcd.", []),
  events: optional(z.array(event), "The failures to inject and the operations to perform.", []),
  objectives: optional(
    z.array(objective),
    "Bounds on metrics that every variant must meet. If one is missed, the exit code is 1.",
    [],
  ),
  ...declaredMetricFields(
    "What the metric is measured for: `group`, `clients`, `client/<name>` or `event/<name>`. Default: `group` or `clients`, whichever has the metric.",
  ),
  rankBy: optional(
    z.string().min(1),
    "The name of a parameter in `vary`. The summary then ranks its values, each by its worst variant, instead of ranking all variants.",
  ),
  metrics: optional(
    z.strictObject({
      outageGap: optional(
        positiveDuration,
        "A client that gets no response for longer than this counts as having an outage.",
        STUDY.outageGap,
      ),
    }),
    "The settings for measuring results.",
  ),
};

/** The schema of `spec` for one variant of the study, after the varied values have been filled in. */
export const etcdVariantSchema = z.strictObject(specFields);

const spec = z.strictObject({
  ...specFields,
  horizon: specFields.horizon.optional(),
  network: specFields.network.optional(),
  members: specFields.members.optional(),
  ...etcdSweepSchema.shape,
});

export const etcdStudySchema = z
  .strictObject({
    apiVersion: z
      .literal(SCENARIO_API_VERSION, { error: `expected ${SCENARIO_API_VERSION}` })
      .describe("The version of the file format."),
    kind: z.literal("EtcdStudy", { error: "expected EtcdStudy" }).describe("The kind of file."),
    metadata: z
      .strictObject({
        name: name.describe("The name of the study, which is also the name of its results folder."),
      })
      .describe("The metadata of the study."),
    spec: spec.describe("The etcd cluster, clients and events to simulate."),
  })
  .describe("A study of an etcd cluster without Kubernetes.");

/** The kind of action of an event. `slow` has two, depending on whether its scope is a link or members. */
export function actionKind({ kind, scope }: EtcdEventInput): StudyAction["kind"] {
  if (kind !== "slow") return kind;
  return scope?.between !== undefined || scope?.link !== undefined ? "slowLink" : "slowDisk";
}

export type EtcdStudyInput = z.infer<typeof etcdStudySchema>;
export type EtcdVariantInput = z.infer<typeof etcdVariantSchema>;
export type EtcdClientInput = z.infer<typeof client>;
export type EtcdEventInput = z.infer<typeof event>;
export type EtcdScopeInput = z.infer<typeof scope>;
export type EtcdMemberInput = z.infer<typeof member>;
