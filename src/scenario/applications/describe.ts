/** Puts an application's serving rule into words. */
import { qualifiedName } from "../../base/metrics/subject.ts";
import { durationText } from "../../base/units/duration-text.ts";
import type { Micros } from "../../base/units/time.ts";
import {
  type ApplicationModel,
  type PartitionModel,
  ROLES,
  topicsOf,
} from "../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { mean, type Variate } from "../../engine/variates.ts";
import type { ApplicationProfile } from "../schema/applications.ts";

/**
 * The mean time that the application itself needs to replace a silent leader, or undefined if it has no
 * failover. With an operator, the time until Kubernetes marks the pod not Ready comes on top.
 */
export function meanFailoverUs(model: ApplicationModel): Micros | undefined {
  return model.election === "none" ? undefined : Math.round(leaderLossUs(model, mean));
}

/** Like `meanFailoverUs`, but also undefined if no other member could take over. */
export function possibleFailoverUs(model: ApplicationModel): Micros | undefined {
  return candidateCountOf(model) > (model.shards?.pods.length ?? 1) ? meanFailoverUs(model) : undefined;
}

function candidateCountOf({ members }: ApplicationModel): number {
  return members.reduce((sum, { role, replicas }) => sum + (ROLES[role].canLead ? replicas : 0), 0);
}

/** Adds up the steps from the loss of a silent leader until its clients write again, each as `timeOf` gives it. */
export function leaderLossUs(model: ApplicationModel, timeOf: (step: Variate) => Micros): Micros {
  const { members, detectionUs, promotionUs, removal, rediscoveryUs } = model;
  const leaderHoldsData = members.some(({ role }) => ROLES[role].canLead && ROLES[role].holdsData);
  const steps = [
    detectionUs,
    promotionUs,
    leaderHoldsData ? removal?.afterElectionUs : undefined,
    rediscoveryUs,
  ];
  return steps.reduce((sum, step) => sum + (step === undefined ? 0 : timeOf(step)), 0);
}

/** How long writes wait for a silent follower. It is 0 if they need only a quorum. */
export function removalUs(
  { removal, partitions, detectionUs, promotionUs }: ApplicationModel,
  timeOf: (step: Variate) => Micros,
): Micros {
  if (partitions !== undefined) return timeOf(detectionUs);
  return removal === undefined ? 0 : timeOf(removal.detectionUs ?? detectionUs) + timeOf(promotionUs);
}

/** Returns a phrase such as "coord/keeper is ZooKeeper (needs 2 of 3 members; fails over in 10s)". */
export function describeRule(
  model: ApplicationModel,
  profile: ApplicationProfile | undefined,
  assumes = profile?.assumes,
): string {
  const { name, members, serves, election, operators, replication, shards } = model;
  const voters = members.reduce((sum, { role, replicas }) => sum + (ROLES[role].votes ? replicas : 0), 0);
  const quorum = model.quorum ?? majorityOf(voters);
  const candidates = candidateCountOf(model);
  const meanUs = possibleFailoverUs(model);
  const time = meanUs === undefined ? undefined : durationText(meanUs);
  const facts = [
    serves === "primary" &&
      `one primary, ${replication.confirmations === 0 ? `${durationText(replication.lagUs)} of replication lag` : "synchronous replication"}`,
    shards === undefined
      ? (serves === "quorum" || (election === "members" && quorum > 1)) &&
        `needs ${quorum} of ${voters} members`
      : `${shards.pods.length} shards on ${candidates} pods, needs ${majorityOf(shards.pods.length)} of their masters`,
    (serves === "primary" || shards !== undefined) && time === undefined && "no failover",
    time !== undefined &&
      (election === "operator" ? `fails over ${time} after its pod is not Ready` : `fails over in ${time}`),
    shards !== undefined &&
      time !== undefined &&
      `a master that is cut off loses ${durationText(Math.round(mean(model.stepDownUs)))} of writes`,
    model.removal && `writes wait ${durationText(Math.round(removalUs(model, mean)))} for a lost member`,
    election === "operator" &&
      time !== undefined &&
      operators.length === 0 &&
      "its operator is always running",
    ...model.services.map((one) => one.endpoints === "primaryLabel" && `${one.name} follows the leader`),
    model.unreplicatedUs && `a lost leader loses ${durationText(model.unreplicatedUs)} of writes`,
    model.partitions && partitionsText(model.partitions),
    assumes,
  ].filter((fact) => typeof fact === "string");
  return `${qualifiedName(name)} ${profile === undefined ? "has a serving rule" : `is ${profile.title}`} (${facts.join("; ")})`;
}

function partitionsText(partitions: PartitionModel): string {
  const { rackLabel, assumed } = partitions;
  const topics = topicsOf(partitions).map(
    ({ topic, factor, minInSync }) =>
      `${factor} with ${minInSync} in sync${topic === undefined ? "" : ` for ${topic}`}`,
  );
  const worst = topics.length > 1 ? "; requests use the topic that a failure harms most" : "";
  const racks = rackLabel === undefined ? "no racks" : `racks by ${rackLabel}`;
  const missing =
    assumed.length === 0 ? "" : `, assumed for lack of ${assumed.map(({ setting }) => setting).join(", ")}`;
  return `replication factor ${topics.join(", ")}, and ${racks}${missing}${worst}`;
}
