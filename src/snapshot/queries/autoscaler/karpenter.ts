/** Karpenter's dry run: one provisioning pass, and then one disruption pass. */

import { assumed } from "../../../base/assumption.ts";
import { podName } from "../../../cluster/autoscaling/rules/karpenter/candidates.ts";
import { KarpenterCluster } from "../../../cluster/autoscaling/rules/karpenter/cluster.ts";
import { priceOf } from "../../../cluster/autoscaling/rules/karpenter/consolidate.ts";
import type { Command } from "../../../cluster/autoscaling/rules/karpenter/disrupt.ts";
import { nextDisruption, podVerdicts } from "../../../cluster/autoscaling/rules/karpenter/explain.ts";
import { stateFromObjects } from "../../../cluster/autoscaling/rules/karpenter/from-objects.ts";
import { launchesOf } from "../../../cluster/autoscaling/rules/karpenter/instance-types.ts";
import { podRequirementsOf } from "../../../cluster/autoscaling/rules/karpenter/pods.ts";
import { provision } from "../../../cluster/autoscaling/rules/karpenter/provision.ts";
import { WELL_KNOWN_LABELS } from "../../../cluster/autoscaling/rules/karpenter/requirements.ts";
import {
  type InstanceType,
  KARPENTER_DEFAULTS,
  type KarpenterState,
  type NodeState,
  type PlannedClaim,
  type Schedule,
} from "../../../cluster/autoscaling/rules/karpenter/types.ts";
import { LABEL_NODE_POOL } from "../../../kube/api/karpenter.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { isProviderLabel } from "../../../kube/machines/karpenter-labels.ts";
import type { PriceList } from "../../../kube/machines/prices.ts";
import { firesWithin } from "../../../kube/read/cron-times.ts";
import type { DryRunInput } from "./dry-run.ts";
import { unmodelledCases } from "./karpenter-limits.ts";
import { dryRunTypes } from "./karpenter-types.ts";
import type { AutoscalerDecisions, NewNodes, Removal } from "./types.ts";

export function karpenterDryRun(
  input: DryRunInput,
  prices: PriceList | undefined,
  spotToSpot: boolean,
): AutoscalerDecisions {
  const { objects, cluster, budgets, nowUs = 0 } = input;
  const pools = objects.filter((object) => object.kind === "NodePool");
  const { types, zones, provider } = dryRunTypes(pools, cluster.nodes, prices);
  const described = new Set(types.flatMap(({ requirements }) => [...requirements.keys()]));
  const selected = selectedProviderLabels(objects);
  const hasClaims = objects.some(({ kind }) => kind === "NodeClaim");
  const read = stateFromObjects(objects, {
    nowUs,
    settings: { ...KARPENTER_DEFAULTS, spotToSpotConsolidation: spotToSpot },
    wellKnownLabels: new Set([...WELL_KNOWN_LABELS, ...described, ...selected]),
    firesWithin,
    instanceTypes: types,
    volumes: cluster.cache.volumes,
    isUnschedulable: ({ spec, metadata, status, requestedNode }) =>
      requestedNode === undefined &&
      spec.schedulingGates.length === 0 &&
      metadata.deletionTimestamp === undefined &&
      status.phase === "Pending",
    isUnready: ({ status }) => !status.ready,
    disruptionsAllowed: (budget) => budgets.disruptionsAllowed(budget),
  });
  const state = hasClaims
    ? read
    : { ...read, nodes: read.nodes.map((node) => withClaim(node, types, nowUs)) };
  const before = new KarpenterCluster(state);
  const schedule = provision(before);
  const { command, verdicts } = nextDisruption(new KarpenterCluster(afterProvisioning(state, schedule)));
  const pending = new Set(state.pending);
  const unknown = selected.filter((key) => types.some(({ requirements }) => !requirements.has(key)));
  const isScheduled = pools.some((pool) => pool.budgets.some(({ window }) => window !== undefined));
  const catalogue =
    provider === undefined ? "the snapshot's nodes" : `Seatrial's ${provider.toUpperCase()} catalogue`;
  return {
    by: "karpenter",
    launches: schedule.claims.map((claim) => newNode(claim, prices)),
    fitting: [...schedule.placed.values()].flatMap((pods) =>
      pods.filter((pod) => pending.has(pod)).map(podName),
    ),
    refused: podVerdicts(before, schedule),
    removals: command === undefined ? [] : [removalOf(command, prices)],
    stays: verdicts,
    assumptions: [
      assumed(
        `the instance types of ${catalogue}${prices ? " that have a price" : ""} are available in ${zones.join(", ")}`,
      ),
      prices === undefined &&
        assumed("a smaller type is cheaper, and spot costs half as much (give real prices with --prices)"),
      prices?.prices.every(({ capacityType }) => capacityType !== "spot") === true &&
        assumed("there is no spot capacity, because the price file has no spot prices"),
      unknown.length > 0 && assumed(`every type meets the requirements on ${unknown.join(", ")}`),
      !hasClaims &&
        state.nodes.some(({ claim }) => claim !== undefined) &&
        assumed(
          `nodes labelled ${LABEL_NODE_POOL} are past consolidateAfter, because the snapshot has no NodeClaims`,
        ),
      ...unmodelledCases(objects, state),
      isScheduled && assumed("budget schedules are evaluated at the snapshot's latest timestamp"),
    ].filter((assumption) => assumption !== false),
  };
}

function selectedProviderLabels(objects: readonly KubernetesObject[]): string[] {
  const keys = objects.flatMap((object) => {
    if (object.kind === "NodePool") return object.requirements.map(({ key }) => key);
    return object.kind === "Pod" ? [...podRequirementsOf(object.spec).preferred.keys()] : [];
  });
  return [...new Set(keys)].filter(isProviderLabel).sort();
}

/** Stands in for the NodeClaim of a node in a snapshot that was taken without NodeClaims. */
function withClaim(node: NodeState, types: readonly InstanceType[], nowUs: number): NodeState {
  if (!(LABEL_NODE_POOL in node.labels)) return node;
  const instanceType = types.find(({ name }) => name === node.labels["node.kubernetes.io/instance-type"]);
  const times = { lastPodEventUs: Number.NEGATIVE_INFINITY, nominatedUntilUs: Number.NEGATIVE_INFINITY };
  return {
    ...node,
    claim: { instanceType, createdUs: nowUs, expireAfterUs: undefined, isTerminating: false, ...times },
  };
}

/** Pods with a new NodeClaim no longer wait for one, and the nodes that were chosen for pods are nominated. */
function afterProvisioning(state: KarpenterState, { claims, placed }: Schedule): KarpenterState {
  const served = new Set(claims.flatMap(({ pods }) => pods));
  const nodes = state.nodes.map((node): NodeState => {
    const nominatedUntilUs = Number.POSITIVE_INFINITY;
    const pods = node.pods.filter((pod) => !served.has(pod));
    return {
      ...node,
      pods,
      claim: placed.has(node) && node.claim ? { ...node.claim, nominatedUntilUs } : node.claim,
    };
  });
  return { ...state, nodes, pending: state.pending.filter((pod) => !served.has(pod)) };
}

function newNode(claim: PlannedClaim, prices: PriceList | undefined): NewNodes {
  const launches = launchesOf(claim);
  const common = { group: claim.pool.object.metadata.name, count: 1, pods: claim.pods.map(podName) };
  const [first] = launches;
  if (first === undefined) return common;
  const { capacityType, price } = first.offering;
  const zones = launches
    .filter(
      ({ type, offering }) =>
        type === first.type && offering.capacityType === capacityType && offering.price === price,
    )
    .map(({ offering }) => offering.zone);
  const options = claim.instanceTypes.length;
  return {
    ...common,
    machine: { instanceType: first.type.name, capacityType, zones, price: prices && price, options },
  };
}

function removalOf({ candidates, replacement }: Command, prices: PriceList | undefined): Removal {
  const fresh = replacement && newNode(replacement, prices);
  const saving = candidates.reduce(
    (sum, one) => sum + (priceOf(one) ?? Number.NaN),
    -(fresh?.machine?.price ?? 0),
  );
  return {
    nodes: candidates.map(({ node }) => node.name).sort(),
    replacement: fresh,
    saving: prices === undefined || Number.isNaN(saving) ? undefined : Number(saving.toFixed(6)),
  };
}
