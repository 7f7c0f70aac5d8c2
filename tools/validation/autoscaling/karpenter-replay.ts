/**
 * Replays a Karpenter recording: writes the model's decision in the recording's format, and compares it with the
 * closest recorded outcome. Everything is compared except the texts of messages.
 */
import { SECOND } from "../../../src/base/units/time.ts";
import type { StayReason } from "../../../src/cluster/autoscaling/rules/karpenter/candidates.ts";
import { KarpenterCluster } from "../../../src/cluster/autoscaling/rules/karpenter/cluster.ts";
import type { Command } from "../../../src/cluster/autoscaling/rules/karpenter/disrupt.ts";
import {
  cheapestFirst,
  launchesOf,
} from "../../../src/cluster/autoscaling/rules/karpenter/instance-types.ts";
import {
  type DisruptionPass,
  disruptionPass,
} from "../../../src/cluster/autoscaling/rules/karpenter/pass.ts";
import { provision } from "../../../src/cluster/autoscaling/rules/karpenter/provision.ts";
import { narrowed, oneOf, termsOf } from "../../../src/cluster/autoscaling/rules/karpenter/requirements.ts";
import type {
  PlannedClaim,
  PodState,
  Schedule,
} from "../../../src/cluster/autoscaling/rules/karpenter/types.ts";
import { LABEL_CAPACITY_TYPE } from "../../../src/kube/api/karpenter.ts";
import type { Labels } from "../../../src/kube/api/metadata.ts";
import type { Pod } from "../../../src/kube/api/pods.ts";
import { LABEL_INSTANCE_TYPE } from "../../../src/kube/machines/allocatable.ts";
import type { Json } from "../decisions/recording.ts";
import type { Compare } from "./compare.ts";
import { type KarpenterRecording, recordedAmounts, recordedState } from "./karpenter-recording.ts";

/** How a recording writes a budget without a limit. */
const NO_LIMIT = 2_147_483_647;

export function replayKarpenter(recording: KarpenterRecording, compare: Compare): void {
  const { state, unbound } = recordedState(recording);
  const cluster = new KarpenterCluster(state);
  const ours = recording.kind === "provisioning" ? provisioning(cluster, unbound) : disruption(cluster);
  const [closest = []] = recording.outcomes
    .map((outcome) =>
      Object.keys(ours).map((key) => [key, canonical(ours[key]), canonical(outcome[key])] as const),
    )
    .sort((a, b) => differing(a) - differing(b));
  for (const [key, own, recorded] of closest) compare(0, key, own, recorded);
}

function differing(fields: readonly (readonly [string, unknown, unknown])[]): number {
  return fields.filter(([, own, recorded]) => JSON.stringify(own) !== JSON.stringify(recorded)).length;
}

/** Sorts the keys, and drops messages and empty values, which the recordings sometimes leave out. */
function canonical(value: unknown): unknown {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(canonical);
  if (typeof value !== "object" || value === null) return value === false ? undefined : (value ?? undefined);
  const entries = Object.entries(value)
    .map(([key, member]) => [key, canonical(key === "requests" ? comparable(member) : member)] as const)
    .filter(([key, member]) => key !== "message" && member !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Converts recorded quantities to the model's amounts. */
function comparable(requests: Json): Json {
  const isRecorded = Object.values(requests).some((amount) => typeof amount === "string");
  const amounts = isRecorded ? recordedAmounts(requests as Labels) : requests;
  return Object.fromEntries(Object.entries(amounts).filter(([, amount]) => amount !== 0));
}

function provisioning(cluster: KarpenterCluster, unbound: readonly Pod[]): Json {
  const { claims, placed, refused } = provision(cluster);
  const ignored = new Map(unbound.map(({ metadata }) => [metadata.name, "not-provisionable"]));
  for (const { name } of cluster.ignored.keys()) ignored.set(name, "invalid");
  for (const { name } of cluster.pending) {
    if (cluster.pools.length === 0) ignored.set(name, "no-ready-nodepool");
    else ignored.delete(name);
  }
  return {
    newNodeClaims: claims
      .toSorted((a, b) => ((a.pods[0]?.name ?? "") < (b.pods[0]?.name ?? "") ? -1 : 1))
      .map((claim) => claimJson(claim, cluster)),
    existingNodes: placedJson(placed),
    refused: Object.fromEntries(
      Array.from(refused, ([{ name }, refusals]) => [
        name,
        { reasons: refusals.map(({ reason }) => reason) },
      ]),
    ),
    ignored: Object.fromEntries(Array.from(ignored, ([name, reason]) => [name, { reason }])),
  };
}

function disruption(cluster: KarpenterCluster): Json {
  const pass = disruptionPass(cluster);
  const gone = new Set(pass.command?.candidates.map(({ node }) => node.name));
  const staying = cluster.state.nodes.filter(({ name }) => !gone.has(name));
  return {
    command: pass.command && commandJson(pass.command, cluster),
    stays: Object.fromEntries(staying.map(({ name }) => [name, { reason: recordedReason(name, pass) }])),
    methods: pass.methods
      .filter(({ candidates }) => candidates.length > 0)
      .map(({ method, allowed, candidates }) => ({
        method,
        budgets: Object.fromEntries(
          Array.from(allowed, ([{ object }, count]) => [object.metadata.name, Math.min(count, NO_LIMIT)]),
        ),
        candidates: candidates.map(({ node, cost }) => ({ node: node.name, cost: Number(cost.toFixed(9)) })),
      })),
    secondsWaited: pass.waitedUs / SECOND,
  };
}

/** Karpenter sends no event for some reasons. The recordings derive those from the methods that ran. */
function recordedReason(name: string, { methods }: DisruptionPass): StayReason | "validation-failed" {
  const stay = methods.findLast(({ stays }) => stays.has(name))?.stays.get(name);
  if (stay !== undefined) return stay.reason === "unknown-price" ? "no-cheaper-node" : stay.reason;
  const isNamed = ({ node }: Command["candidates"][number]): boolean => node.name === name;
  if (methods.some(({ command }) => command?.candidates.some(isNamed))) return "validation-failed";
  const isOverBudget = methods.some(({ method, candidates, allowed }) => {
    const candidate = candidates.find(isNamed);
    if (candidate === undefined || candidate.isEmpty !== (method === "empty")) return false;
    return method === "empty" || allowed.get(candidate.pool) === 0;
  });
  return isOverBudget ? "budget" : "other-command-first";
}

function commandJson(
  { method, candidates, replacement, placed, stillPending }: Command,
  cluster: KarpenterCluster,
): Json {
  return {
    method,
    reason: method === "empty" ? "Empty" : "Underutilized",
    decision: replacement === undefined ? "delete" : "replace",
    nodes: candidates.map(({ node }) => node.name).sort(),
    existingNodes: placedJson(placed),
    replacement: replacement && claimJson(replacement, cluster),
    stillPending: namesOf(stillPending).sort(),
  };
}

/** Writes the NodeClaim as Karpenter creates it (ToNodeClaim), with its instance types and capacity types. */
function claimJson(claim: PlannedClaim, { state }: KarpenterCluster): Json {
  const instanceTypes = cheapestFirst(claim.instanceTypes, claim.requirements).map(({ name }) => name);
  const launches = launchesOf(claim);
  const capacityTypes = oneOf(launches.map(({ offering }) => offering.capacityType));
  const written = narrowed(claim.requirements, [
    [LABEL_INSTANCE_TYPE, oneOf(instanceTypes)],
    ...(launches.length === 0 ? [] : [[LABEL_CAPACITY_TYPE, capacityTypes] as const]),
  ]);
  const custom = [...written].filter(([key, one]) => !state.wellKnownLabels.has(key) && !one.isComplement);
  const [first] = launches;
  const equal = launches.filter(
    ({ type, offering }) =>
      type === first?.type &&
      offering.price === first.offering.price &&
      offering.capacityType === first.offering.capacityType,
  );
  return {
    nodePool: claim.pool.object.metadata.name,
    pods: namesOf(claim.pods),
    requests: claim.requests,
    requirements: [...written]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([key, one]) => termsOf(key, one)),
    instanceTypes,
    labels: {
      ...claim.pool.object.labels,
      ...Object.fromEntries(custom.map(([key, { values }]) => [key, [...values].sort()[0]])),
    },
    minValuesRelaxed: claim.isMinValuesRelaxed,
    cheapestLaunch: first && {
      instanceType: first.type.name,
      capacityType: first.offering.capacityType,
      zones: equal.map(({ offering }) => offering.zone).sort(),
      price: first.offering.price,
    },
  };
}

function placedJson(placed: Schedule["placed"]): Json {
  return Object.fromEntries(Array.from(placed, ([{ name }, pods]) => [name, namesOf(pods)]));
}

function namesOf(pods: readonly PodState[]): string[] {
  return pods.map(({ name }) => name);
}
