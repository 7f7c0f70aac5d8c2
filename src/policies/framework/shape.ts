import { orEmpty } from "../../base/units/lists.ts";
import { milliValue } from "../../base/units/quantity.ts";
import type { PodAffinityTerm, WeightedPodAffinityTerm } from "../../kube/api/affinity.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { type PodSpec, sidecarsOf } from "../../kube/api/pods.ts";
import { GPU_MILLI } from "../../kube/api/well-known.ts";
import { gpuDemandOf } from "./gpu-cards.ts";
import {
  compilePreferredNodeAffinity,
  compileRequiredNodeAffinity,
  labelKeysReadBy,
  nodeNamesOf,
} from "./node-selector.ts";
import type { AffinityTerm, HostPort, LabelPredicate, PodGroupInfo, PodShape } from "./pod-info.ts";
import { podRequestsOf, type Requests, roundedAmount } from "./pod-requests.ts";
import { compileAffinityTerm, compileSpreadConstraint } from "./pod-terms.ts";
import { hostPortOf } from "./ports.ts";
import { EPHEMERAL_STORAGE } from "./resource-ids.ts";
import { isCountedResource, type ResourceTable } from "./resources.ts";
import { podVolumesOf } from "./volumes.ts";

/** The input from which a pod shape is compiled. */
export interface ShapeInput {
  readonly namespace: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
  /** See {@link PodShape.defaultSpreadSelector}. */
  readonly defaultSpreadSelector?: LabelPredicate;
  readonly podGroup?: PodGroupInfo | undefined;
}

/**
 * Compiles what the scheduler needs to know about the pods of one template in one namespace. The caller
 * assigns `id`, a small integer that caches use as an index. The pod may request a resource that no node has,
 * which then gets a new resource id.
 */
export function compileShape(input: ShapeInput, resources: ResourceTable, id: number): PodShape {
  const { namespace, labels, spec } = input;
  const requests = podRequestsOf(spec);
  const amounts = amountsOf(requests.effective, resources);
  const scoreAmounts = amountsOf(requests.score, resources);
  const affinity = spec.affinity;
  const { gpus, gpuMilli } = gpuDemandOf(roundedAmount(requests.effective, GPU_MILLI));
  return {
    // The fields that are read for every scheduling decision and every pod removal come first, so that they
    // are adjacent in memory.
    id,
    namespace,
    priority: spec.priority ?? 0,
    requests: inOrder(amounts, resources),
    nonZeroCpuMilli: roundedAmount(requests.nonZero, "cpu"),
    nonZeroMemoryBytes: roundedAmount(requests.nonZero, "memory"),
    hostPorts: orEmpty(hostPortsOf(spec)),
    affinityKey: affinityKeyOf(affinity),
    gpus,
    gpuMilli,
    volumes: orEmpty(podVolumesOf(spec)),
    preferredNodeAffinity: orEmpty(compilePreferredNodeAffinity(affinity?.nodeAffinity)),
    labels,
    preemptionPolicy: spec.preemptionPolicy,
    // Volcano's own plugins are not modelled, so the default profile chooses the nodes of its gangs.
    schedulerName: input.podGroup?.gang?.isVolcano === true ? "default-scheduler" : spec.schedulerName,
    schedulingGates: spec.schedulingGates,
    nodeName: spec.nodeName,
    requestOf: (resource) => amounts[resource] ?? 0,
    scoreCpuMilli: roundedAmount(requests.score, "cpu"),
    scoreMemoryBytes: roundedAmount(requests.score, "memory"),
    scoreRequestOf: (resource) => scoreAmounts[resource] ?? 0,
    tolerations: spec.tolerations,
    images: [...spec.initContainers, ...spec.containers].map((container) =>
      normalizedImageName(container.image),
    ),
    volumeImages: orEmpty(spec.volumes.flatMap(({ image }) => (image ? [normalizedImageName(image)] : []))),
    requiredNodeFeatures: orEmpty(spec.requiredNodeFeatures ?? []),
    resourceClaims: orEmpty(spec.resourceClaims ?? []),
    nodeAffinity: compileRequiredNodeAffinity(spec.nodeSelector, affinity?.nodeAffinity),
    nodeAffinityNames: nodeNamesOf(affinity?.nodeAffinity),
    nodeLabelsAsked: nodeLabelsAsked(spec),
    nodeAffinityKey: JSON.stringify([spec.nodeSelector, affinity?.nodeAffinity]),
    requiredAffinity: termsOf(affinity?.podAffinity?.required.map(unweighted), input),
    requiredAntiAffinity: termsOf(affinity?.podAntiAffinity?.required.map(unweighted), input),
    preferredAffinity: termsOf(affinity?.podAffinity?.preferred, input),
    preferredAntiAffinity: termsOf(affinity?.podAntiAffinity?.preferred, input),
    spreadConstraints: spec.topologySpreadConstraints.map((c) => compileSpreadConstraint(c, labels)),
    defaultSpreadSelector: input.defaultSpreadSelector,
    podGroup: input.podGroup,
    predictedCpuMilli: predictedCpuMilli(spec),
  };
}

/**
 * Estimates a pod's CPU usage before it has been measured, as Trimaran does (PredictUtilisation in
 * pkg/trimaran/targetloadpacking). See {@link PodShape.predictedCpuMilli}.
 */
function predictedCpuMilli({ containers, overhead }: PodSpec): number {
  return containers.reduce(
    (sum, { resources: { limits, requests } }) => {
      if (limits.cpu !== undefined) return sum + milliValue(limits.cpu);
      return sum + (requests.cpu === undefined ? 1_000 : Math.round(1.5 * milliValue(requests.cpu)));
    },
    milliValue(overhead.cpu ?? 0n),
  );
}

/**
 * Returns a string that identifies the pod's affinity and anti-affinity terms, or "" if it has neither field.
 */
function affinityKeyOf({ podAffinity, podAntiAffinity }: NonNullable<PodSpec["affinity"]> = {}): string {
  return podAffinity === undefined && podAntiAffinity === undefined
    ? ""
    : JSON.stringify([podAffinity, podAntiAffinity]);
}

/**
 * Returns the node label keys that nodeSelector and node affinity read, or undefined if a term matches on the
 * node's name.
 */
function nodeLabelsAsked({ nodeSelector, affinity }: PodSpec): readonly string[] | undefined {
  const affinityKeys = labelKeysReadBy(affinity?.nodeAffinity);
  return affinityKeys && [...new Set([...Object.keys(nodeSelector), ...affinityKeys])];
}

/** Appends `:latest` unless the last ":" comes after the last "/" (imagelocality.normalizedImageName). */
export function normalizedImageName(name: string): string {
  return name.lastIndexOf(":") <= name.lastIndexOf("/") ? `${name}:latest` : name;
}

function unweighted(podAffinityTerm: PodAffinityTerm): WeightedPodAffinityTerm {
  return { weight: 1, podAffinityTerm };
}

function termsOf(
  terms: readonly WeightedPodAffinityTerm[] | undefined,
  owner: ShapeInput,
): readonly AffinityTerm[] {
  return (terms ?? []).map(({ weight, podAffinityTerm }) =>
    compileAffinityTerm(podAffinityTerm, weight, owner),
  );
}

/** Returns the rounded amounts by resource id. */
function amountsOf(requests: Requests, resources: ResourceTable): readonly number[] {
  const amounts: number[] = [];
  for (const name of requests.keys()) {
    if (!isCountedResource(name)) continue;
    const resource = resources.intern(name);
    while (amounts.length <= resource) amounts.push(0);
    amounts[resource] = roundedAmount(requests, name);
  }
  return amounts;
}

/**
 * Returns the amounts above 0 in a fixed order, which is also the order of rejection reasons: cpu, memory,
 * ephemeral-storage, then scalar resources by name.
 */
function inOrder(amounts: readonly number[], resources: ResourceTable): PodShape["requests"] {
  const entries = amounts
    .map((amount, resource) => ({ resource, amount }))
    .filter(({ amount }) => amount > 0);
  const isScalar = (resource: number) => resource > EPHEMERAL_STORAGE;
  return entries.sort((a, b) => {
    if (!isScalar(a.resource) || !isScalar(b.resource)) return a.resource - b.resource;
    return resources.nameOf(a.resource) < resources.nameOf(b.resource) ? -1 : 1;
  });
}

/** Returns the host ports of the containers and of the restartable init containers. */
export function hostPortsOf(spec: PodSpec): readonly HostPort[] {
  const ports: HostPort[] = [];
  for (const container of [...sidecarsOf(spec), ...spec.containers]) {
    for (const { protocol, hostIP, hostPort } of container.ports) {
      if (hostPort > 0) ports.push(hostPortOf(protocol, hostIP, hostPort));
    }
  }
  return ports;
}
