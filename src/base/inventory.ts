/**
 * The inventory accounts for the input of an answer: what was simulated, what is harmless for a reason, and what is a gap.
 *
 * A list of what can go wrong is never complete, but a list of what has been read is. Whatever no reader and no table knows is
 * therefore a gap. A gap changes the label only if it can reach an objective (scenario/inventory/path.ts), because a team that
 * always gets a WARN overlooks the real one.
 *
 * For example, an annotation that no product knows is a deciding gap on the database of `web`, which has an objective. On an
 * unrelated Deployment, it is listed as off the path, and the label stays.
 *
 * Shards store it and `--json` prints it, so its keys are a released format. It has keys and places, but never a value.
 */

import type { Omission } from "./problem.ts";

export interface Inventory {
  readonly simulated: SimulatedParts;
  /** Everything that is not simulated. Stores come first. The order of the others is that of {@link STANDINGS}, and then of {@link GAP_CATEGORIES}. */
  readonly entries: readonly InventoryEntry[];
}

export interface SimulatedParts extends SimulatedNodes {
  readonly services: number;
  /** A CronJob and a pod without a controller each count as one. */
  readonly workloads: number;
  /** Set if pods or Jobs arrive during a run, as from a trace. */
  readonly arrivals?: "pods" | "jobs";
  readonly stores: readonly SimulatedStore[];
}

export interface SimulatedNodes {
  /** The nodes that exist from the start. */
  readonly nodes: number;
  /** Set if further nodes can join. */
  readonly hasLaterNodes?: true;
  /** The zones that have nodes at the start. */
  readonly zones: number;
  /** The input's word for a zone, such as `centre`. */
  readonly zoneTerm: string;
  /** Set if there are several. */
  readonly clusters?: number;
  /** Set if Seatrial has estimated the nodes, and the user has not replaced that estimate. */
  readonly isTopologyGuessed?: true;
}

export interface SimulatedStore {
  /** It is absent for the stores whose product is not known, such as those outside the cluster. */
  readonly product?: string;
  readonly count: number;
}

/**
 * - `deciding`: a gap that can reach an objective. It turns a PASS into a WARN.
 * - `assumed`: a store that the manifests do not show, or settings that may name one. It is assumed never to fail, and the label stays.
 * - `accepted`: a gap that the user has accepted by its {@link gapName}.
 * - `tried`: work that could take the capacity of a replacement. The challenge simulates its worse reading.
 * - `offPath`: a gap that can reach no objective.
 * - `harmless`: no gap. It cannot change a result, for the reason that its entry gives.
 */
export const STANDINGS = ["deciding", "assumed", "accepted", "tried", "offPath", "harmless"] as const;
export type Standing = (typeof STANDINGS)[number];

/**
 * What a gap can hide, the most important first.
 *
 * - `database`: a store that can be an application's main one.
 * - `settings`: a Secret or a ConfigMap that may name such a store.
 * - `otherStore`: a cache, a broker, an index or the like.
 * - `proxy`: a proxy or an entry point, through which many Services may be reached.
 * - `pods`: a source, or an object that creates pods.
 */
export const GAP_CATEGORIES = [
  "database",
  "settings",
  "otherStore",
  "proxy",
  "pods",
  "object",
  "field",
] as const;
export type GapCategory = (typeof GAP_CATEGORIES)[number];

export interface InventoryEntry {
  /** The subject of an `address` is a workload, and its key is the setting that leads to a store outside the manifests. */
  readonly part: "source" | "object" | "field" | "address";
  /** `kind/namespace/name` with the kind in lower case, the path of a file or folder, or `cluster`. */
  readonly subject: string;
  /** The kind as it is written in the manifest. */
  readonly kind?: string;
  /** The key of an annotation, or the path of a field without the indexes of lists. */
  readonly key?: string;
  readonly standing: Standing;
  /** A clause about the subject or its field, without a full stop: why it is harmless, or what happens instead. */
  readonly reason: string;
  /** For a gap: one way to settle it, in the imperative and without a full stop. */
  readonly remedy?: string;
  readonly holdsData?: true;
  /** A harmless entry has none. */
  readonly category?: GapCategory;
  /** The product of a store, if its subject is a chart or a workload. */
  readonly product?: string;
  /** For an `address` that is not known: the Service of a simulated store to which it may lead. */
  readonly candidate?: string;
  /** A harmless entry stands for all with its kind or key and its reason. This is their number, if there are several. */
  readonly count?: number;
  /** The name of the file, without its folder. It is absent if no file describes the subject. */
  readonly file?: string;
  readonly line?: number;
}

/**
 * The name to suggest for `ignores`, which accepts a gap by its key or by its subject. A key such as `command` would accept
 * unrelated gaps of other objects too.
 */
export function gapName({ subject, key }: Pick<InventoryEntry, "subject" | "key">): string {
  return key !== undefined && /[./]/.test(key) ? key : subject;
}

export function inventoryEntries(omissions: readonly Omission[]): InventoryEntry[] {
  const groups = Map.groupBy(omissions.map(entryOf), ({ standing, subject, kind, key, reason }) =>
    JSON.stringify([standing === "harmless" ? (key ?? kind ?? subject) : [subject, key], standing, reason]),
  );
  const entries = [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    return first.standing === "harmless" && others.length > 0
      ? { ...first, count: others.length + 1 }
      : first;
  });
  return inInventoryOrder(entries);
}

export function inInventoryOrder(entries: readonly InventoryEntry[]): InventoryEntry[] {
  const storeRank = (entry: InventoryEntry): number =>
    categoryRank(isAboutStore(entry) ? entry.category : "field");
  return entries.toSorted(
    (a, b) =>
      storeRank(a) - storeRank(b) ||
      STANDINGS.indexOf(a.standing) - STANDINGS.indexOf(b.standing) ||
      categoryRank(a.category) - categoryRank(b.category),
  );
}

/** Whether the gap is a store, or may name one. */
export function isAboutStore({ holdsData, category }: InventoryEntry): boolean {
  return holdsData === true || category === "settings";
}

export function categoryRank(category: GapCategory = "object"): number {
  return GAP_CATEGORIES.indexOf(category);
}

export function categoryOf({ category, holdsData, key, type }: Omission): GapCategory {
  if (category !== undefined) return category;
  if (holdsData) return "database";
  if (type === "source") return "pods";
  if (key !== undefined) return "field";
  return type === "workload" ? "pods" : "object";
}

function partOf({ type, key, holdsData }: Omission): InventoryEntry["part"] {
  if (type === "source") return "source";
  if (key === undefined) return "object";
  return holdsData ? "address" : "field";
}

function entryOf(omission: Omission): InventoryEntry {
  const { subject, kind, key, message, remedy, holdsData, product, affectsVerdict, file, line } = omission;
  const standing = affectsVerdict ? "deciding" : (omission.standing ?? "harmless");
  return {
    part: partOf(omission),
    subject,
    ...(kind !== undefined && { kind }),
    ...(key !== undefined && { key }),
    standing,
    reason: message,
    ...(remedy !== undefined && standing !== "harmless" && { remedy }),
    ...(holdsData && { holdsData }),
    ...(standing !== "harmless" && { category: categoryOf(omission) }),
    ...(product !== undefined && { product }),
    ...(omission.candidate !== undefined && { candidate: omission.candidate }),
    ...(file !== "" && { file: file.replace(/^.*[/\\]/, "") }),
    ...(line !== undefined && { line }),
  };
}
