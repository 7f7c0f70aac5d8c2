/** The schemas of `spec.applications`, of the annotation `seatrial.dev/application` and of a profile file. */

import { z } from "zod";
import { APPLICATION_DEFAULTS } from "../defaults.ts";
import { flag, oneOf, optional } from "../fields.ts";
import { byteSize, distribution, duration, name, path, positiveNumber, wholeNumber } from "../scalars.ts";
import { cache } from "./data.ts";
import { procedures } from "./procedures.ts";

const pattern = z.string().min(1).refine(isRegularExpression, { error: "expected a regular expression" });
const patterns = z.array(pattern);
const labels = z.array(z.string().regex(/^[^=\s]+=[^=\s]*$/, { error: 'expected "key=value"' })).min(1);
const workloads = z.array(z.string().min(1)).min(1);
const role = oneOf(["member", "controller", "arbiter", "nonVoting", "replica", "proxy"]);
const ROLES_TEXT =
  "`member` votes, holds data and can lead. `controller` votes and can lead, but holds no data. `arbiter` only votes. `nonVoting` holds data and can be promoted. `replica` holds data and is never promoted. `proxy` only passes requests on.";

const replication = z.strictObject({
  mode: oneOf(["async", "sync", "semiSync", "majority"]).describe(
    "When a write is acknowledged. `async`: at once. `sync`: when `replicas` replicas have it, so writes block without them. `semiSync`: like `sync`, but the primary continues alone after `timeout`. `majority`: when a quorum has it.",
  ),
  replicas: optional(
    wholeNumber(1, 100),
    "For `sync` and `semiSync`: how many replicas confirm a write. The nearest ones do.",
    1,
  ),
  lag: optional(
    duration,
    "How far the replicas that do not confirm writes are behind.",
    APPLICATION_DEFAULTS.lag,
  ),
  timeout: optional(
    duration,
    "For `semiSync`: how long writes wait for a replica that was lost. A new primary does not wait.",
    APPLICATION_DEFAULTS.timeout,
  ),
  promoteAsync: optional(
    flag,
    "Whether a replica that may lack acknowledged writes can be promoted automatically. It cannot with `majority`. Default: `true`, except for Patroni with `sync` or `semiSync`.",
  ),
});

const RISK_EVENTS = [
  "podLoss",
  "restart",
  "jointRestart",
  "jointLoss",
  "deletion",
  "partition",
  "nodeLoss",
  "zoneLoss",
] as const;

const risk = z.strictObject({
  setting: z.string().min(1).describe("The setting, such as `fsync=off`."),
  effect: z.string().min(1).describe("Its consequence, as a clause."),
  after: oneOf(RISK_EVENTS).describe(
    "When it does harm. `restart` counts pods over the whole run, `podLoss`, `jointRestart`, `jointLoss` and `deletion` at one time. `jointLoss` needs no restart.",
  ),
  tolerates: optional(wholeNumber(0, 10_000), "How many such pods are harmless.", 0),
  harms: optional(oneOf(["requests", "data"]), "What it harms. Default: both."),
  client: optional(z.string().min(1), "The only workload that it harms, as `kind/namespace/name`."),
});

const topic = z.strictObject({
  name: z.string().min(1).describe("Its name. That of an internal topic begins with `__`."),
  replicas: wholeNumber(1, 1000).describe("Its replication factor."),
  minInSync: optional(wholeNumber(1, 1000), "Its `min.insync.replicas`. Default: that of the brokers."),
});

const settings = z.strictObject({
  serves: optional(
    oneOf(["any", "majority", "quorum", "primary"]),
    "When a pod serves. `any`: while it runs. `majority`: while it reaches an elected leader that reaches a majority. `quorum`: while it reaches `quorum` members, without a leader. `primary`: one pod accepts the writes.",
  ),
  quorum: optional(
    z.union([wholeNumber(1, 1000), z.literal("half")], {
      error: "expected a whole number from 1 to 1000, or half",
    }),
    "The number of voting members that must reach each other, or `half` for at least half of them. Default: more than half.",
  ),
  tolerates: optional(
    wholeNumber(0, 1000),
    "The largest number of voting members that may be lost. It raises the default `quorum` of a large application.",
  ),
  minReplicasToWrite: optional(
    wholeNumber(1, 1000),
    "For the election `members`: how many replicas a primary must reach, as in Redis.",
  ),
  election: optional(
    oneOf(["members", "operator", "lease", "none"]),
    "For `primary`: what replaces a lost primary. `members`: a quorum of the members. `operator`: an operator, once the primary's pod is not Ready in the API. `lease`: the member that gets a lock in the Kubernetes API. `none`: nothing. Redis Cluster takes `members` or `none`.",
    "members",
  ),
  operator: optional(
    workloads,
    "For the election `operator`: the operator's workloads, as `kind/namespace/name`. Without them, the operator is assumed to be always running.",
  ),
  operatorImage: optional(
    pattern,
    "Finds the operator's workloads by a regular expression for their image, if `operator` is not set.",
  ),
  detection: optional(
    distribution,
    "The time until the loss of the leader is acted on. For the election `operator`, it starts when the pod is not Ready.",
    APPLICATION_DEFAULTS.detection,
  ),
  promotion: optional(
    distribution,
    "The time from then until the new leader serves.",
    APPLICATION_DEFAULTS.promotion,
  ),
  stepDown: optional(
    z.union([duration, z.literal("never")], { error: "expected a duration or never" }),
    "For `primary`: how long a primary keeps accepting writes after it has lost its quorum or its lease.",
    APPLICATION_DEFAULTS.stepDown,
  ),
  handover: optional(
    flag,
    "Whether a leader whose pod is deleted hands over, so that no detection time passes.",
    true,
  ),
  failsafe: optional(
    flag,
    "For the election `lease`: whether the primary stays in office without the API while it reaches all members.",
    false,
  ),
  sharded: optional(
    flag,
    "For `majority`: whether every shard has its own leader. The members that reach a majority then keep serving during an election.",
    false,
  ),
  primaryLabel: optional(
    labels,
    "The labels, as `key=value`, that the application puts on its leader. A Service that selects one of them follows the leader.",
  ),
  replicaLabel: optional(labels, "The labels, as `key=value`, that the application puts on its other pods."),
  clients: optional(
    oneOf(["service", "direct"]),
    "How clients find the pods. `service`: through the Service's endpoints. `direct`: they ask the application, as Kafka, MongoDB and Sentinel clients do. Default: `direct` for `primary` if no Service selects `primaryLabel`, otherwise `service`.",
  ),
  primaryIn: optional(
    z.array(name).min(1),
    "The centres in which the leader is preferred, best first. The leader moves there during the warm-up. Default: a random member leads.",
  ),
  replication: optional(replication, "For `primary`: how writes reach the replicas. Default: `async`."),
  unreplicatedWrites: optional(
    duration,
    "For `primary` and Kafka: how much of its last writes a failed leader loses, because some clients wait for no replica, as with `acks=1` or `w=1`. Default: the replicas' `lag` if the manifests have such a client, otherwise `0s`.",
  ),
  readiness: optional(
    oneOf(["alone", "peer", "quorumAtStart", "quorum"]),
    "What a member that has restarted needs to become Ready. `peer`: a member that has started up, or else all that had not stopped before it. `quorumAtStart`: a quorum of running members. `quorum`: the same, and its readiness probe also fails whenever it loses the quorum. Default: what its probes need if its StatefulSet is `OrderedReady`, otherwise `alone`.",
  ),
  cache,
  risks: optional(
    z.array(risk),
    "Settings that are not simulated. A pass that one could change gets a warning. Default: what the manifests say.",
  ),
  corrected: optional(
    z.array(z.string().min(1)),
    "Settings that the manifests still show, but that count as corrected, in the words of the results, such as `a classic queue`. `--try-fixes` writes it for work by hand.",
  ),
  rackLabel: optional(
    z.string().min(1),
    "For Kafka: the node label whose value is a broker's `broker.rack`, such as `topology.kubernetes.io/zone`. Default: what the manifests say.",
  ),
  topics: optional(
    z.array(topic),
    "For Kafka: the topics with settings of their own. Requests use the topic that a failure harms most. One with the brokers' defaults counts too, if `default.replication.factor` is set or all of these are internal. Default: the KafkaTopics, and the internal topics whose settings the manifests state.",
  ),
  configuration: optional(
    z.record(
      z.string(),
      z.union([duration, byteSize, wholeNumber(0, 1000), flag], {
        error: "expected a duration, a size, a whole number up to 1000, true or false",
      }),
    ),
    "The application's own settings, such as Patroni's `ttl: 20s`, from which a built-in profile computes its times. Default: what the manifests say, or else the application's defaults.",
  ),
});

const profileName = optional(name, "The profile that provides the settings which are not given here.");

const rule = z.strictObject({
  of: z
    .union([z.string().min(1), workloads], { error: "expected a workload, or a list of them" })
    .describe(
      "The workloads that form one application, as `kind/namespace/name`. `*` matches any characters. Without `profile` and `serves`, the rule changes the settings of the application that was detected or annotated.",
    ),
  profile: profileName,
  roles: optional(
    z.record(z.string(), role),
    `The role of each workload that is not a \`member\`. ${ROLES_TEXT}`,
  ),
  ...settings.shape,
});

export const applications = z.strictObject({
  detect: optional(
    flag,
    "Whether to recognise applications by their images and configuration, and apply their profiles. Unless it is set, a workload with `copies` in `spec.data` is left out.",
    true,
  ),
  without: optional(
    z.array(name),
    "The profiles that are not used, unless an entry of `rules` names them.",
    [],
  ),
  profiles: optional(
    z.array(path),
    "Files of kind ApplicationProfile. They are tried first, and replace built-in profiles of the same name.",
    [],
  ),
  rules: optional(
    z.array(rule),
    "Serving rules for named workloads. They override annotations and detection.",
    [],
  ),
});

export const applicationAnnotation = z.strictObject({
  profile: profileName,
  group: optional(name, "The workloads of a namespace that have the same group form one application."),
  role: optional(role, ROLES_TEXT, "member"),
  ...settings.shape,
});

const profileSpec = z.strictObject({
  title: z.string().min(1).describe("The application's name in messages."),
  sources: z.array(z.string().min(1)).describe("Where the rule and its timers come from."),
  assumes: optional(z.string().min(1), "What the rule takes for granted, as a phrase."),
  asyncOnly: optional(
    flag,
    "Whether the application has no synchronous replication, so that no advice or fix proposes it.",
    false,
  ),
  rewinds: optional(
    flag,
    "Whether a former primary undoes the writes that an automatic failover has lost, instead of copying the whole store.",
    false,
  ),
  procedures: optional(
    procedures,
    "What the steps of runbooks do to the product. A step without a row acts as the serving rule suggests, and a pass that rests on it gets a warning. A profile without the table causes no such warning.",
  ),
  unchecked: optional(
    z.string().min(1),
    "Why `seatrial check` cannot pass the application's Services. Their trials still run.",
  ),
  workloads: z
    .array(
      z.strictObject({
        image: pattern.describe("Matches the image of any container, without its tag."),
        signs: optional(
          patterns,
          "Recognises a StatefulSet or an operator's pod with another image if at least two of these match its configuration: usually the server's command, its port for peers and a setting.",
        ),
        when: optional(patterns, "All of these must match the configuration."),
        unless: optional(patterns, "None of these may match the configuration."),
        role: optional(role, ROLES_TEXT, "member"),
        onlyOne: optional(z.string().min(1), "Why no fix may add a pod with this role, in full sentences."),
        deployment: optional(
          flag,
          "Whether Deployments match too, besides StatefulSets and operators' pods.",
          false,
        ),
      }),
    )
    .min(1)
    .describe("Recognises the application's workloads. The first entry that matches gives the role."),
  groupBy: optional(
    patterns,
    "Workloads of a namespace form one application if these patterns capture the same text in their configuration. By default each workload is an application.",
  ),
  rule: settings
    .required({ serves: true })
    .describe("The serving rule under the application's default configuration."),
  detectionScales: optional(
    z.array(z.strictObject({ setting: pattern, default: positiveNumber() })),
    "Settings to which the detection time is proportional. `setting` captures the configured number.",
  ),
  overrides: optional(
    z.array(z.strictObject({ when: pattern, ...settings.shape })),
    "Changes to the rule that apply if `when` matches the configuration.",
  ),
});

export const applicationProfile = z.strictObject({
  apiVersion: z.literal("seatrial.dev/v1alpha1", { error: "expected seatrial.dev/v1alpha1" }),
  kind: z.literal("ApplicationProfile", { error: "expected ApplicationProfile" }),
  metadata: z.strictObject({ name }),
  spec: profileSpec,
});

export type ApplicationsInput = z.infer<typeof applications>;
export type RiskInput = z.infer<typeof risk>;
export type ApplicationSettings = z.infer<typeof settings>;
export type ApplicationProfile = z.infer<typeof profileSpec> & { readonly name: string };

function isRegularExpression(text: string): boolean {
  try {
    new RegExp(text);
    return true;
  } catch {
    return false;
  }
}
