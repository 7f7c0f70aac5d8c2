/**
 * The schema of an EtcdStudy. It checks shapes only; the other checks are in checks.ts and compile.ts. The descriptions and
 * defaults appear in the JSON Schema and in the manual.
 */
import { z } from "zod";
import { exactlyOne, flag, oneOf, optional, trueOnly, withExactlyOneOf } from "../fields.js";
import {
  distribution,
  duration,
  fraction,
  name,
  positiveDuration,
  positiveNumber,
  quantity,
  wholeNumber,
} from "../scalars.js";
import { bound, SCENARIO_API_VERSION } from "../schema/scenario.js";
import { varyFields } from "../schema/vary.js";
import {
  ETCD_CLIENT_DEFAULTS as CLIENT,
  ETCD_COST_DEFAULTS as COST,
  ETCD_FLAG_DEFAULTS as FLAG,
  ETCD_NETWORK_DEFAULTS as NETWORK,
  ETCD_STUDY_DEFAULTS as STUDY,
} from "./defaults.js";

/** The two ends of a link, which are centres or members. */
const ends = {
  between: z.tuple([name, name]).describe("Two centres or members; both directions."),
  link: z
    .strictObject({ from: name.describe("A centre or member."), to: name.describe("A centre or member.") })
    .describe("One direction between two centres or members."),
};

const linkQuality = {
  oneWay: optional(distribution, "One-way delay of a packet.", NETWORK.oneWay),
  jitter: optional(
    duration,
    "Maximum extra delay of a packet, uniformly distributed. It requires a constant oneWay.",
    NETWORK.jitter,
  ),
  loss: optional(fraction, "Fraction of packets that are lost.", NETWORK.loss),
};

const link = withExactlyOneOf(
  z.strictObject({
    between: ends.between.optional(),
    link: ends.link.optional(),
    oneWay: optional(distribution, "One-way delay of a packet. The default is that of betweenCentres."),
    jitter: optional(duration, "Maximum extra delay of a packet. The default is that of betweenCentres."),
    loss: optional(fraction, "Fraction of packets that are lost. The default is that of betweenCentres."),
  }),
  ["between", "link"],
);

const network = z.strictObject({
  centres: z.array(name).min(1).describe("Data centres, each with a name of its own."),
  withinCentre: optional(distribution, "One-way delay inside a centre.", NETWORK.withinCentre),
  betweenCentres: optional(z.strictObject(linkQuality), "Between two centres where no link says otherwise."),
  links: optional(z.array(link), "Links between centres, or between single members; later ones win.", []),
});

const member = z.strictObject({
  name: name.describe("Unique."),
  centre: name.describe("The centre of the member."),
  learner: optional(flag, "It has no vote; with joinsLater: it is added as a learner.", false),
  joinsLater: optional(
    flag,
    "It is not an initial member: it stays down and empty until an addMember event.",
    false,
  ),
});

const members = z.union([z.record(name, wholeNumber(0, 100)), z.array(member).min(1)], {
  error: "expected a list of members, or a mapping of centres to their number of members",
});

const etcd = z.strictObject({
  heartbeatInterval: optional(positiveDuration, "--heartbeat-interval: one tick.", FLAG.heartbeatInterval),
  electionTimeout: optional(
    positiveDuration,
    "--election-timeout: at least 5 heartbeats, at most 50s.",
    FLAG.electionTimeout,
  ),
  preVote: optional(flag, "--pre-vote.", FLAG.preVote),
  checkQuorum: optional(flag, "A leader without a quorum steps down; etcd always does it.", FLAG.checkQuorum),
  tickPhase: optional(
    oneOf(["together", "drawn"]),
    "Whether the members' tickers run in phase, as those of members started together do.",
    FLAG.tickPhase,
  ),
  snapshotCount: optional(wholeNumber(1), "--snapshot-count: entries between snapshots.", FLAG.snapshotCount),
  snapshotCatchUpEntries: optional(
    wholeNumber(1),
    "Entries kept behind a snapshot for slow followers.",
    FLAG.snapshotCatchUpEntries,
  ),
  quota: optional(quantity, "--quota-backend-bytes.", FLAG.quota),
  strictReconfigCheck: optional(flag, "--strict-reconfig-check.", FLAG.strictReconfigCheck),
  maxLearners: optional(wholeNumber(0), "--experimental-max-learners.", FLAG.maxLearners),
});

const costs = z.strictObject({
  request: optional(
    distribution,
    "Handling of one client request, half before and half after.",
    COST.request,
  ),
  fsync: optional(distribution, "One fsync of the write-ahead log.", COST.fsync),
  apply: optional(duration, "Applying one entry.", COST.apply),
  boot: optional(distribution, "From a process' start until it dials its peers.", COST.boot),
});

const client = z
  .strictObject({
    name: name.describe("Unique; its name in results and, of a writer, its key."),
    centre: optional(name, "The centre of the client. By default each centre has one, named NAME-CENTRE."),
    op: optional(
      oneOf(["put", "linearizableRead", "serializableRead"]),
      "The operation that it sends.",
      CLIENT.op,
    ),
    asks: optional(name, "A member, or `nearest`: by delay, then in the file's order.", CLIENT.asks),
    failover: optional(flag, "After a failure it asks the next nearest member.", CLIENT.failover),
    pause: optional(distribution, "One operation at a time: from an answer to the next.", CLIENT.pause),
    every: optional(
      distribution,
      "In place of pause: an operation this long after the last began, answered or not.",
    ),
    retryPause: optional(
      positiveDuration,
      "From a failure to the next operation, without `every`.",
      CLIENT.retryPause,
    ),
    timeout: optional(positiveDuration, "An operation that takes longer is given up.", CLIENT.timeout),
    reads: optional(name, "The writer whose key a reader reads; default: the first."),
    valueSize: optional(quantity, "Bytes of a written value; default: a few."),
  })
  .refine((value) => value.pause === undefined || value.every === undefined, {
    error: "expected at most one of pause and every",
  })
  .meta({ not: { required: ["pause", "every"] } });

const scope = exactlyOne({
  member: name.describe("A member.").optional(),
  members: z.array(name).min(1).describe("Several members at once.").optional(),
  centre: name.describe("All members of a centre.").optional(),
  leader: trueOnly.describe("The leader at that time. If there is none, the event waits for one.").optional(),
  leaderCentre: trueOnly.describe("The centre of the leader at that time.").optional(),
  eachMember: trueOnly.describe("Each member by itself.").optional(),
  eachCentre: trueOnly.describe("Each centre by itself.").optional(),
  between: ends.between.optional(),
  link: ends.link.optional(),
});

/** The stored names, which appear in results. Files call `kill` `crash`, for example (see spellings.ts). */
export const EVENT_KINDS = [
  "kill",
  "powerOff",
  "isolate",
  "cut",
  "degrade",
  "slowDisk",
  "start",
  "moveLeader",
  "addMember",
  "promote",
  "removeMember",
  "forceNewCluster",
  "backup",
  "restore",
] as const;

const event = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "A unique name. The default is made of its kind and its target."),
    kind: oneOf(EVENT_KINDS).describe(
      "What happens. Failures: crash (kill -9), power (power loss), isolate (partitions a member from the other members, or a centre from the rest), linkDown (takes a link down), slow (a link, or the disks of members). Operations: start (a stopped process), moveLeader (to the member), addMember, promote, removeMember, forceNewCluster (from the member's data), backup (of its database), restore (into a new cluster of the members).",
    ),
    scope: scope.describe("What it affects."),
    at: optional(
      z.union([duration, z.array(duration).min(1)], { error: "expected a duration, or a list of them" }),
      "When, counted from the run's start.",
    ),
    every: optional(positiveDuration, "Repeats at this interval until the horizon."),
    timeToFailure: optional(
      distribution,
      "Random time until it happens, counted from `start` and from each end.",
    ),
    after: optional(
      z.strictObject({
        event: name.describe("Another event's name."),
        delay: optional(distribution, "This long after it began.", "0s"),
      }),
      "After each occurrence of another event.",
    ),
    start: optional(
      duration,
      "With every: the first time (default: one interval after the warm-up). With timeToFailure: counted from then (default: the warm-up's end).",
    ),
    count: optional(wholeNumber(1), "With every: the maximum number of occurrences."),
    spread: optional(duration, "Maximum random delay of each occurrence, uniformly distributed.", "0s"),
    for: optional(distribution, "How long it lasts. By default it is permanent."),
    direction: optional(
      oneOf(["both", "in", "out"]),
      "With isolate: which traffic is blocked, seen from the isolated side.",
      "both",
    ),
    latency: optional(
      positiveNumber(),
      "With slow: the factor by which the link's delay or the fsync time is multiplied.",
    ),
    oneWay: optional(distribution, "With slow, on a link: the one-way delay, instead of `latency`."),
    loss: optional(
      fraction,
      "With slow, on a link: the fraction of packets that are lost. It replaces the link's own loss.",
    ),
    fsync: optional(distribution, "With slow, on members: the duration of an fsync, instead of `latency`."),
    from: optional(name, "With restore: the event that took the backup."),
  }),
  ["at", "every", "timeToFailure", "after"],
);

const setting = z.record(z.string().min(1), z.unknown());

const axis = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "Its name in results; default: the last part of its path."),
    path: optional(
      z.string({ error: "expected the path of a field below spec" }).min(1),
      "A field below spec, such as etcd.electionTimeout or network.links[0].oneWay.",
    ),
    values: optional(z.array(z.unknown()).min(1), "With path: the field's values."),
    variants: optional(
      z
        .array(
          z.strictObject({
            name: z
              .string({ error: "expected text (quote numbers)" })
              .min(1)
              .describe("Its label in results."),
            set: optional(setting, "Fields below spec, by path, with their values.", {}),
          }),
        )
        .min(1),
      "In place of path and values: each sets several fields.",
    ),
  }),
  ["path", "variants"],
)
  .refine((value) => (value.path === undefined) === (value.values === undefined), {
    error: "expected path and values together",
  })
  .meta({ dependentRequired: { path: ["values"], values: ["path"] } });

/** The fields of `spec` that list the variants. */
export const etcdSweepSchema = z.object({
  ...varyFields,
  sweep: z.array(axis).meta({ description: "Deprecated: use vary.", deprecated: true }).optional(),
});

const objective = withExactlyOneOf(
  z.strictObject({
    metric: z
      .string()
      .min(1)
      .describe("A metric of summary.csv, such as writeOutage, lostWrites or timeToWrite."),
    of: optional(
      z.string().min(1),
      "The subject: group, clients, client/<name> or event/<name>, where * matches any characters. The default is group or clients if the metric has them, and otherwise every client or event.",
    ),
    atLeast: optional(bound, "The objective is missed if the mean is below this."),
    atMost: optional(bound, "The objective is missed if the mean is above this."),
  }),
  ["atLeast", "atMost"],
);

const specFields = {
  question: optional(
    z.string().min(1),
    "The question that the study answers. It is printed above the results.",
  ),
  seed: optional(
    z.union([z.string(), z.int()], { error: "expected text or a whole number" }),
    "The random seed. The same file and seed give identical results.",
    STUDY.seed,
  ),
  replications: optional(wholeNumber(1, 100_000), "Runs of each variant.", STUDY.replications),
  warmUp: optional(
    duration,
    "The initial period, in which the cluster starts. Results exclude it.",
    STUDY.warmUp,
  ),
  horizon: positiveDuration.describe("End of a run, warm-up included."),
  network: network.describe("Centres and the links between them."),
  members: members.describe(
    "etcd members: a list, or how many in each centre (called CENTRE-ORDINAL, from 0).",
  ),
  etcd: optional(etcd, "etcd's own settings."),
  costs: optional(costs, "Processing times at a member."),
  clients: optional(z.array(client), "The clients of etcd.", []),
  events: optional(z.array(event), "Failures and operations.", []),
  objectives: optional(
    z.array(objective),
    "Objectives that every variant must meet; the exit code is 1 otherwise.",
    [],
  ),
  metrics: optional(
    z.strictObject({
      outageGap: optional(
        positiveDuration,
        "A client that gets no response for longer than this counts as having an outage.",
        STUDY.outageGap,
      ),
    }),
    "How results are measured.",
  ),
};

/** The spec of one variant, with its values applied. */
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
      .describe(`${SCENARIO_API_VERSION}.`),
    kind: z.literal("EtcdStudy", { error: "expected EtcdStudy" }).describe("EtcdStudy."),
    metadata: z
      .strictObject({ name: name.describe("Names the folder of results.") })
      .describe("Identifies the study."),
    spec: spec.describe("What is simulated."),
  })
  .describe("A study of etcd.");

/** `slow` has two stored names, and the scope decides between them: `degrade` for a link and `slowDisk` for members. */
export function withStoredKinds(variant: EtcdVariantInput): EtcdVariantInput {
  const events = variant.events?.map((input): EtcdEventInput => {
    if (input.kind !== "degrade" && input.kind !== "slowDisk") return input;
    const isLink = input.scope.between !== undefined || input.scope.link !== undefined;
    return { ...input, kind: isLink ? "degrade" : "slowDisk" };
  });
  return events === undefined ? variant : { ...variant, events };
}

export type EtcdStudyInput = z.infer<typeof etcdStudySchema>;
export type EtcdVariantInput = z.infer<typeof etcdVariantSchema>;
export type EtcdClientInput = z.infer<typeof client>;
export type EtcdEventInput = z.infer<typeof event>;
export type EtcdScopeInput = z.infer<typeof scope>;
export type EtcdMemberInput = z.infer<typeof member>;
export type EtcdAxisInput = z.infer<typeof axis>;
