/**
 * Replays a recorded timeline of Kueue's admission. The simulator continues from its own decisions. After each
 * step, the events, the state of every Workload, the usage and the shares are compared.
 */

import { parseQuantity } from "../../../src/base/units/quantity.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { KueueJobs } from "../../../src/policies/kueue/jobs.ts";
import { type CycleResult, Kueue } from "../../../src/policies/kueue/kueue.ts";
import { amountOf } from "../../../src/policies/kueue/quota-tree.ts";
import { settle } from "../../../src/policies/kueue/settle.ts";
import { shareOf } from "../../../src/policies/kueue/shares.ts";
import type { Workload } from "../../../src/policies/kueue/types.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { Differences } from "../decisions/differences.ts";
import { UnreadableRecording } from "../decisions/recording.ts";

type ByName<Value> = Readonly<Record<string, Value>>;
type Usage = ByName<ByName<string | { readonly total: string }>>;

interface Step {
  readonly at: number;
  readonly create?: unknown;
  readonly finish?: string;
  readonly expect: {
    readonly events: readonly unknown[];
    readonly admitted: readonly string[];
    /** An index into the recording's messages, or null for a Workload without a condition. */
    readonly waiting: ByName<number | null>;
    readonly parked: readonly string[];
    readonly usageChanged?: ByName<Usage>;
    readonly shareChanged?: ByName<number | "max">;
  };
}

export interface KueueRecording {
  readonly family: string;
  readonly config: object;
  readonly objects: readonly unknown[];
  readonly steps: readonly Step[];
  readonly messages: readonly unknown[];
}

/** Returns undefined if the data is another kind of recording. Throws {@link UnreadableRecording}. */
export function kueueRecordingOf(data: ByName<unknown>): KueueRecording | undefined {
  const { kueue, family, config = {}, objects, steps, messages = [] } = data;
  if (typeof kueue !== "string") return undefined;
  const hasSteps = Array.isArray(steps) && steps.every((step) => Array.isArray(step?.expect?.events));
  if (!hasSteps || !Array.isArray(objects) || !Array.isArray(messages)) {
    throw new UnreadableRecording(
      "expected lists of objects, messages and steps, each step with expect.events",
    );
  }
  return { family: String(family), config: config ?? {}, objects, steps, messages };
}

export function replayKueue({ config, objects: manifests, steps, messages }: KueueRecording): Differences {
  const configuration = { apiVersion: "config.kueue.x-k8s.io/v1beta2", kind: "Configuration", ...config };
  const objects = read([configuration, ...manifests]);
  const jobs = new KueueJobs(objects);
  const kueue = new Kueue(objects, jobs.settings);
  const workloads = new Map<string, Workload>();
  const usage: Record<string, Usage> = {};
  const shares: Record<string, number | "max"> = {};
  const differences = new Differences();
  for (const [index, { at, create, finish, expect }] of steps.entries()) {
    for (const object of create === undefined ? [] : read([create])) {
      if (object.kind !== "KueueWorkload")
        throw new UnreadableRecording(`step ${index}: expected a Workload`);
      const demand = jobs.demandOf(object.metadata.namespace, object.priority, object.podSets);
      const submission = { ...object.metadata, queueName: object.queueName, demand, queuedUs: at * SECOND };
      workloads.set(submission.name, kueue.submit(submission));
    }
    const finished = workloads.get(finish ?? "");
    if (finished !== undefined) kueue.remove(finished);
    workloads.delete(finish ?? "");
    const events: unknown[] = [];
    settle(kueue, at * SECOND, (cycle, nowUs) => events.push(...eventsOf(cycle, nowUs / SECOND)));
    differences.at(index, "");
    const same = (what: string, ours: unknown, recorded: unknown): void =>
      differences.same(what, withSortedKeys(ours), withSortedKeys(recorded));
    const names = (test: (workload: Workload) => boolean): string[] =>
      [...workloads.values()]
        .filter(test)
        .map(({ name }) => name)
        .sort();
    same("events", events, expect.events);
    same(
      "admitted",
      names(({ admission }) => admission !== undefined),
      expect.admitted.toSorted(),
    );
    same(
      "waiting",
      names(({ admission }) => admission === undefined),
      Object.keys(expect.waiting).sort(),
    );
    same(
      "parked",
      names((workload) => kueue.isParked(workload)),
      expect.parked.toSorted(),
    );
    for (const [name, message] of Object.entries(expect.waiting)) {
      same(
        `message of ${name}`,
        workloads.get(name)?.condition,
        message === null ? undefined : messages[message],
      );
    }
    Object.assign(usage, expect.usageChanged);
    Object.assign(shares, expect.shareChanged);
    compareQuotas(kueue, objects, { usage, shares }, differences);
  }
  return differences;
}

function compareQuotas(
  { tree, state }: Kueue,
  objects: readonly KubernetesObject[],
  recorded: { readonly usage: ByName<Usage>; readonly shares: ByName<number | "max"> },
  differences: Differences,
): void {
  for (const [name, node] of tree.queues) {
    for (const { id, flavor, resource } of tree.pairs.all) {
      const entry = recorded.usage[name]?.[flavor]?.[resource] ?? "0";
      const total = amountOf(resource, parseQuantity(typeof entry === "string" ? entry : entry.total) ?? -1n);
      differences.same(`usage of ${resource} in ${flavor} by ${name}`, node.quota(id).usage, total);
    }
  }
  for (const { kind, metadata } of state.fairSharing.length > 0 ? objects : []) {
    const node = (kind === "Cohort" ? tree.cohorts : kind === "ClusterQueue" ? tree.queues : undefined)?.get(
      metadata.name,
    );
    if (node === undefined) continue;
    const share = Math.ceil(shareOf(node, tree.pairs).weighted);
    differences.same(
      `share of ${node.name}`,
      Number.isFinite(share) ? share : "max",
      recorded.shares[node.name] ?? 0,
    );
  }
}

function eventsOf({ admitted, preempted }: CycleResult, at: number): unknown[] {
  const byName = (a: Workload, b: Workload): number => (a.name < b.name ? -1 : 1);
  const admissions = admitted.toSorted(byName).map(({ name, queue, demand, admission }) => {
    const assigned = demand.podSets.map((podSet, index) => ({ podSet, ...admission?.podSets[index] }));
    const partial = assigned.filter(({ podSet, count }) => count !== podSet.count);
    return {
      at,
      admit: name,
      clusterQueue: queue?.node.name,
      flavors: Object.fromEntries(assigned.map(({ podSet, flavors }) => [podSet.name, flavors])),
      borrows: admission?.borrowingLevel,
      ...(partial.length > 0 && {
        counts: Object.fromEntries(partial.map(({ podSet, count }) => [podSet.name, count])),
      }),
    };
  });
  const preemptions = preempted
    .toSorted((a, b) => byName(a.workload, b.workload))
    .map(({ workload, by, reason }) => ({ at, preempt: workload.name, by: by.name, reason }));
  return [...admissions, ...preemptions];
}

function read(manifests: readonly unknown[]): KubernetesObject[] {
  const problems = new Problems();
  const positionOf = () => ({ line: 1, column: 1 });
  const objects = readManifests(
    manifests.map((data) => ({ file: "", data, positionOf })),
    problems,
    { products: KNOWN_PRODUCTS },
  );
  const error = problems.list().find(({ severity }) => severity === "error");
  if (error !== undefined) throw new UnreadableRecording(`${error.path}: ${error.message}`);
  return objects;
}

function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries.map(([key, member]) => [key, withSortedKeys(member)]));
}
