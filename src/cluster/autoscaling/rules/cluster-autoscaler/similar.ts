/**
 * Finds node groups with the same machine type in different zones, and balances new nodes across them.
 * Follows processors/nodegroupset.
 */
import { milliValue, type Quantity } from "../../../../base/units/quantity.ts";
import { podRequestOf } from "./amounts.ts";
import type { NodeGroup, NodeTemplate } from "./types.ts";

/** Labels that may differ between similar node groups. */
const IGNORED_LABELS: ReadonlySet<string> = new Set([
  "kubernetes.io/hostname",
  "failure-domain.beta.kubernetes.io/zone",
  "failure-domain.beta.kubernetes.io/region",
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
  "beta.kubernetes.io/fluentd-ds-ready",
  "kops.k8s.io/instancegroup",
]);
/**
 * The fractions by which similar groups may differ: the first for memory capacity, the second for allocatable
 * and free resources (--memory-difference-ratio and related flags).
 */
const CAPACITY_MEMORY_DIFFERENCE = 0.015;
const ALLOCATABLE_DIFFERENCE = 0.05;

export function isSimilar(a: NodeTemplate, b: NodeTemplate): boolean {
  return (
    sameKeysAnd(a.capacity, b.capacity, (x, y, name) =>
      name === "memory" ? isWithin(milliValue(x), milliValue(y), CAPACITY_MEMORY_DIFFERENCE) : x === y,
    ) &&
    sameKeysAnd(a.facts.allocatable, b.facts.allocatable, (x, y) =>
      isWithin(milliValue(x), milliValue(y), ALLOCATABLE_DIFFERENCE),
    ) &&
    (["cpu", "memory"] as const).every((name) =>
      isWithin(freeOf(a, name), freeOf(b, name), ALLOCATABLE_DIFFERENCE),
    ) &&
    sameLabels(a.facts.labels, b.facts.labels)
  );
}

function sameKeysAnd(
  a: Readonly<Record<string, Quantity>>,
  b: Readonly<Record<string, Quantity>>,
  same: (x: Quantity, y: Quantity, name: string) => boolean,
): boolean {
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => {
      const x = a[name];
      const y = b[name];
      return x !== undefined && y !== undefined && same(x, y, name);
    })
  );
}

/**
 * Returns a new node's allocatable amount of the resource minus the requests of its DaemonSet and static
 * pods, in milli-units.
 */
function freeOf({ facts, pods }: NodeTemplate, name: "cpu" | "memory"): number {
  const taken = pods.reduce((sum, pod) => sum + podRequestOf(pod, name), 0);
  return milliValue(facts.allocatable[name] ?? 0n) - taken;
}

function isWithin(x: number, y: number, difference: number): boolean {
  const larger = Math.max(x, y);
  return larger - Math.min(x, y) <= larger * difference;
}

function sameLabels(a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean {
  const names = new Set([...Object.keys(a), ...Object.keys(b)]);
  for (const name of names) if (!IGNORED_LABELS.has(name) && a[name] !== b[name]) return false;
  return true;
}

export interface Growth {
  readonly group: NodeGroup;
  readonly from: number;
  readonly to: number;
}

/**
 * Assigns the nodes one at a time to the smallest group that is not full. On a tie, the earlier group in
 * `groups` wins.
 */
export function balance(groups: readonly NodeGroup[], nodeCount: number): Growth[] {
  const growing = groups
    .filter(({ targetSize, maxSize }) => targetSize !== maxSize)
    .map((group) => ({ group, from: group.targetSize, to: group.targetSize }))
    .sort((a, b) => a.from - b.from);
  const headroom = growing.reduce((sum, { group, from }) => sum + Math.max(0, group.maxSize - from), 0);
  let left = Math.min(nodeCount, headroom);
  // The groups before `first` are full, and those from `first` up to `at` have equal sizes.
  let first = 0;
  let at = 0;
  while (left > 0) {
    const current = growing[at] as (typeof growing)[number];
    if (current.to < current.group.maxSize) {
      current.to++;
      left--;
    } else {
      growing[at] = growing[first] as (typeof growing)[number];
      growing[first++] = current;
    }
    const here = growing[at] as (typeof growing)[number];
    const next = growing[at + 1];
    at = next !== undefined && here.to > next.to ? at + 1 : first;
  }
  return growing.filter(({ from, to }) => to !== from);
}
