/**
 * Compares recorded device allocations with the simulator's. Each pod is evaluated as by `seatrial explain`, in a
 * snapshot that has the recorded nodes and allocations of the earlier pods.
 *
 * kube-scheduler 1.34 visits pools, and the slices of a pool, in a random order. A step therefore agrees if it does
 * for some order.
 */

import { present } from "../../../src/base/assert.ts";
import type { ResourceClaim } from "../../../src/kube/api/devices.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import type { Pod } from "../../../src/kube/api/pods.ts";
import { PlacementCluster, podKey } from "../../../src/placement/cluster.ts";
import { allocate } from "../../../src/policies/devices/allocator.ts";
import type { Pool } from "../../../src/policies/devices/pools.ts";
import type { DryRun } from "../../../src/policies/kubernetes/default-preemption.ts";
import { defaultProfile } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { Explainer, type Explanation } from "../../../src/snapshot/explain.ts";
import { Differences } from "../decisions/differences.ts";
import { watchedPreemption } from "../decisions/dry-runs.ts";
import type { Json } from "../decisions/recording.ts";
import { comparePreemption, compareScores, objectsOf } from "../running-scheduler/replay.ts";
import { withoutTaintNames } from "../running-scheduler/wording.ts";
import type { DeviceRecording, RecordedAttempt, RecordedClaims, RecordedRemoval } from "./recording.ts";

type RecordedAllocation = NonNullable<ResourceClaim["allocation"]>;

export function replayDevices(recording: DeviceRecording): Differences {
  const differences = new Differences();
  const replay = new Replay(recording);
  for (const [index, step] of recording.steps.entries()) {
    if ("outcome" in step) replay.attempt(step, index, differences);
    else replay.removal(step, index, differences);
  }
  return differences;
}

class Replay {
  readonly #recording: DeviceRecording;
  readonly #objects = new Map<string, KubernetesObject>();
  readonly #registry = new Map(registryWith());
  #dryRun: DryRun | undefined;

  constructor(recording: DeviceRecording) {
    this.#recording = recording;
    this.#put(...objectsOf(recording.objects));
    const watched = watchedPreemption((found) => {
      this.#dryRun = found;
    });
    this.#registry.set(watched.name, watched);
  }

  attempt(
    { create = [], pod: written, outcome }: RecordedAttempt,
    index: number,
    differences: Differences,
  ): void {
    this.#put(...objectsOf(create));
    const pod = objectsOf([written])[0] as Pod;
    const objects = [...this.#objects.values(), pod];
    const compare = (ordered: readonly KubernetesObject[], found: Differences): boolean => {
      found.at(index, podKey(pod));
      this.#compare(this.#clusterOf(ordered), pod, outcome, found);
      return found.all.length === 0;
    };
    let agreeing: readonly KubernetesObject[] = objects;
    for (const ordered of sliceOrders(objects)) {
      if (!compare(ordered, new Differences())) continue;
      agreeing = ordered;
      break;
    }
    compare(agreeing, differences);
    for (const victim of outcome.victims ?? [])
      this.#remove(victim.includes("/") ? victim : `${pod.metadata.namespace}/${victim}`);
    if (outcome.node !== undefined) this.#bind(pod, outcome.node, outcome.claims ?? {});
  }

  removal(
    { delete: deleted, finish, claims = {} }: RecordedRemoval,
    index: number,
    differences: Differences,
  ): void {
    const key = deleted ?? finish ?? "";
    differences.at(index, key);
    const allocated = this.#remove(key);
    for (const [entry, { name, allocation }] of Object.entries(claims))
      differences.same(`claim ${entry} stays allocated`, allocated.has(name), allocation !== undefined);
  }

  #compare(
    cluster: PlacementCluster,
    pod: Pod,
    outcome: RecordedAttempt["outcome"],
    differences: Differences,
  ): void {
    this.#dryRun = undefined;
    const explanation = new Explainer(cluster).explain(podKey(pod), { suggestions: false });
    differences.same("message", comparable(explanation.message), comparable(outcome.message));
    if (outcome.reason === "SchedulerError") return;
    if (outcome.refusedByDevices !== undefined)
      differences.same(
        "refusedByDevices",
        refusedByDevices(explanation),
        Object.entries(outcome.refusedByDevices).sort(),
      );
    if (outcome.node === undefined) {
      const victims = outcome.victims
        ?.map((name) => (name.includes("/") ? name : `${pod.metadata.namespace}/${name}`))
        .sort();
      comparePreemption(
        explanation,
        this.#dryRun,
        cluster,
        { ...outcome, ...(victims && { victims }) },
        differences,
      );
      return;
    }
    compareScores(explanation, outcome.node, outcome.scores, differences);
    compareAllocations(cluster, pod, outcome.node, outcome.claims ?? {}, differences);
  }

  /** Adds the pod and its claims as the API server showed them after the step. */
  #bind(pod: Pod, nodeName: string, claims: RecordedClaims): void {
    const { namespace } = pod.metadata;
    for (const { name: entry, source, sourceName } of pod.spec.resourceClaims ?? []) {
      const { name, allocation } = present(claims[entry], `the recording has the claim ${entry}`);
      const origin = this.#objects.get(`${source}/${namespace}/${sourceName}`);
      if (origin?.kind !== source || allocation === undefined) continue;
      const metadata = { ...origin.metadata, name };
      this.#put({
        kind: "ResourceClaim",
        metadata,
        spec: origin.spec,
        allocation: allocationOf(allocation),
        reservedFor: [],
      });
    }
    const generatedClaims = Object.fromEntries(
      Object.entries(claims).map(([entry, { name }]) => [entry, name]),
    );
    this.#put({ ...pod, spec: { ...pod.spec, nodeName }, status: { ...pod.status, generatedClaims } });
  }

  /** Lets the simulator decide which claims the pod's removal releases, and returns the names of its other claims. */
  #remove(key: string): ReadonlySet<string> {
    const cluster = this.#clusterOf([...this.#objects.values()]);
    const allocated = new Set<string>();
    const { devices } = cluster.cache;
    if (devices === undefined || cluster.find(key) === undefined) return allocated;
    for (const claim of devices.catalog.claimsOf(cluster.removePod(key).info).claims) {
      const { allocation: _, ...object } = present(
        devices.catalog.claims.get(claim.name),
        "a bound pod's claim exists",
      );
      if (devices.allocationOf(claim) === undefined) this.#put(object);
      else allocated.add(object.metadata.name);
    }
    this.#objects.delete(`Pod/${key}`);
    return allocated;
  }

  #put(...objects: readonly KubernetesObject[]): void {
    for (const object of objects) this.#objects.set(`${object.kind}/${podKey(object)}`, object);
  }

  #clusterOf(objects: readonly KubernetesObject[]): PlacementCluster {
    const profiles = [defaultProfile(undefined, this.#recording.kubernetesVersion)];
    return PlacementCluster.of(objects, { profiles, registry: this.#registry });
  }
}

/** Checks the devices, their order and the node selector of each claim that the step allocated. */
function compareAllocations(
  cluster: PlacementCluster,
  pod: Pod,
  node: string,
  recorded: RecordedClaims,
  differences: Differences,
): void {
  const { devices } = cluster.cache;
  if (devices === undefined) return;
  const { claims } = devices.catalog.claimsOf(cluster.pod(podKey(pod)).info);
  const open = devices.unallocated(claims);
  const theirs = open.map((claim) => {
    const allocation = recorded[pod.spec.resourceClaims?.[claims.indexOf(claim)]?.name ?? ""]?.allocation;
    return allocation && allocationText(allocationOf(allocation));
  });
  const inventory = devices.inventoryOf(cluster.cache.node(cluster.nodeId(node)));
  let ours: unknown;
  for (const pools of poolOrders(inventory.pools)) {
    const outcome = allocate(
      open.map(({ spec }) => spec),
      { ...inventory, pools },
      devices.allocatorOptions,
    );
    const found = outcome.kind === "allocated" ? outcome.allocations.map(allocationText) : outcome;
    const agrees = JSON.stringify(found) === JSON.stringify(theirs);
    if (agrees || ours === undefined) ours = found;
    if (agrees) break;
  }
  differences.same("allocation", ours, theirs, node, "DynamicResources");
}

function allocationOf(allocation: Json): RecordedAllocation {
  const written = {
    apiVersion: "resource.k8s.io/v1",
    kind: "ResourceClaim",
    metadata: { name: "claim" },
    status: { allocation },
  };
  return present((objectsOf([written])[0] as ResourceClaim).allocation, "the claim was given an allocation");
}

function allocationText({ devices, nodeName, nodeSelector = [] }: RecordedAllocation): string {
  const results = devices.map(
    ({ request, driver, pool, device, adminAccess }) =>
      `${request}=${driver}/${pool}/${device}${adminAccess ? " (admin)" : ""}`,
  );
  const requirements = nodeSelector
    .flatMap(({ matchExpressions, matchFields }) => [...matchExpressions, ...matchFields])
    .map(({ key, operator, values }) => `${key} ${operator} ${values.join()}`);
  return `${results.join(", ")} on ${nodeName === undefined ? requirements.join(", ") : `metadata.name In ${nodeName}`}`;
}

function refusedByDevices({ nodes }: Explanation): (readonly string[])[] {
  return nodes
    .flatMap((answer) =>
      answer.kind === "refused" && answer.plugin === "DynamicResources"
        ? [[answer.node, ...answer.reasons]]
        : [],
    )
    .sort();
}

/** An error names the pool, device or count of whichever node failed first, so only its kind is compared. */
const ERROR_KINDS =
  /CEL runtime error|asks for all devices|claim constraint would not be satisfied|exceeds the claim limit|is invalid/;

function comparable(message: string | undefined): string | undefined {
  if (message === undefined) return undefined;
  return message.startsWith("running ")
    ? `error: ${ERROR_KINDS.exec(message)?.[0] ?? message}`
    : withoutTaintNames(message);
}

/** Yields the objects with the slices of each pool in every order. Slices are sorted by name, so they are renamed. */
function* sliceOrders(objects: readonly KubernetesObject[]): Iterable<readonly KubernetesObject[]> {
  const others = objects.filter(({ kind }) => kind !== "ResourceSlice");
  const pools = Map.groupBy(
    objects.filter((object) => object.kind === "ResourceSlice"),
    ({ driver, pool }) => `${driver}/${pool.name}`,
  );
  let count = 0;
  for (const ordered of product([...pools.values()].map((slices) => [...permutations(slices)]))) {
    if (count++ === SLICE_ORDERS_MAX) return;
    const renamed = ordered.flatMap((slices) =>
      slices.map((slice, index) => ({
        ...slice,
        metadata: { ...slice.metadata, name: `${index}-${slice.metadata.name}` },
      })),
    );
    yield [...others, ...renamed];
  }
}

/** Keeps the replay of a step that agrees in no order from taking long. */
const SLICE_ORDERS_MAX = 256;

function* poolOrders(pools: readonly Pool[]): Iterable<readonly Pool[]> {
  const variants = pools.map((pool) =>
    Array.from(permutations(pool.slices), (slices) => ({ ...pool, slices })),
  );
  for (const chosen of product(variants)) yield* permutations(chosen);
}

function* permutations<Item>(items: readonly Item[]): Iterable<Item[]> {
  if (items.length === 0) yield [];
  for (const [index, first] of items.entries())
    for (const rest of permutations(items.toSpliced(index, 1))) yield [first, ...rest];
}

function* product<Item>([choices, ...others]: readonly (readonly Item[])[]): Iterable<Item[]> {
  if (choices === undefined) yield [];
  else for (const rest of product(others)) for (const first of choices) yield [first, ...rest];
}
