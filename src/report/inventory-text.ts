/**
 * The words of an inventory (base/inventory.ts): the two lines that accompany every verdict, and the whole list.
 *
 *     Simulated: 17 Services and CloudNativePG, on 9 guessed nodes in 3 zones.
 *     Missing: MariaDB shop/orders; 2 HelmReleases; 4 gaps that cannot reach an objective.
 *
 * `Missing` names the stores, the databases first, and then the gaps that decide the label. It counts the others by their standing, so that a
 * reader can tell a gap that matters from one that does not. A harmless entry is not missing.
 */

import { present } from "../base/assert.ts";
import {
  type Inventory,
  type InventoryEntry,
  isAboutStore,
  type SimulatedNodes,
  type SimulatedParts,
  STANDINGS,
  type Standing,
} from "../base/inventory.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { counted } from "../base/text-table.ts";
import { listText, nameText } from "../base/words.ts";

export interface InventoryLine {
  readonly label: "Simulated" | "Missing";
  /** It ends with a full stop. */
  readonly text: string;
}

/** The entries of one standing. */
export interface InventoryGroup {
  readonly standing: Standing;
  readonly title: string;
  /** Each names the entries that have the same reason, with their places and their remedy. */
  readonly items: readonly string[];
}

export type NamedGap = Pick<InventoryEntry, "subject" | "kind" | "key">;
type GapStanding = Exclude<Standing, "harmless">;

const PRODUCTS_MAX = 3;
const NAMED_STORES_MAX = 3;
/** Stores count towards this too, but the first deciding gap is always named. */
const NAMED_GAPS_MAX = 2;

const TITLES: Readonly<Record<Standing, string>> = {
  deciding: "Missing, and can change the result",
  assumed: "Missing, and assumed never to fail",
  accepted: "Missing, and accepted",
  tried: "Missing, and simulated as the worse case",
  offPath: "Missing, but cannot reach an objective",
  harmless: "Not simulated, and harmless",
};

/** Each follows a number of gaps. */
const QUALIFIERS: Readonly<Record<GapStanding, string>> = {
  deciding: "that can change the result",
  assumed: "assumed never to fail",
  accepted: "that you accepted",
  tried: "whose worse case was simulated",
  offPath: "that cannot reach an objective",
};

/**
 * Returns no lines for the results of a release that had no inventory. A command that chooses the nodes gives its own words
 * for them as `nodes`.
 */
export function inventoryLines(inventory: Inventory | undefined, nodes?: string): InventoryLine[] {
  if (inventory === undefined) return [];
  const { simulated, entries } = inventory;
  const cluster = nodes ?? (simulated.nodes > 0 ? nodesText(simulated) : "");
  return [
    { label: "Simulated", text: `${contentsText(simulated)}${cluster && `, on ${cluster}`}.` },
    { label: "Missing", text: `${missingText(entries)}.` },
  ];
}

/** For a comparison, whose first line also says what is compared. */
export function missingLines(inventory: Inventory | undefined): string[] {
  return inventoryLines(inventory).slice(1).map(inventoryLineText);
}

export function inventoryLineText({ label, text }: InventoryLine): string {
  return `${label}: ${text}`;
}

/** Lists every entry, the gaps that matter most first. */
export function inventoryGroups(inventory: Inventory | undefined): InventoryGroup[] {
  return STANDINGS.flatMap((standing) => {
    const entries = inventory?.entries.filter((entry) => entry.standing === standing) ?? [];
    const byReason = Map.groupBy(entries, reasonText);
    const items = Array.from(byReason, ([reason, alike]) => `${alike.map(placedText).join(", ")}: ${reason}`);
    return items.length === 0 ? [] : { standing, title: TITLES[standing], items };
  });
}

/** For example `MariaDB shop/orders`, `spec.triggers of ScaledObject web` or `deploy/helmfile.yaml`. */
export function gapText({ subject, kind, key }: NamedGap): string {
  const owner = kind === undefined ? subject : `${kind} ${objectName(subject)}`;
  return key === undefined ? owner : `${key} of ${owner === "cluster" ? "the cluster" : owner}`;
}

/** For a verdict, which also names the mechanism that is left out, as in `Queue batch (Volcano's queues)`. */
export function gapWithTopic(gap: NamedGap, topic: string | undefined): string {
  return topic === undefined ? gapText(gap) : `${gapText(gap)} (${topic})`;
}

/** A cluster-scoped object has no namespace, and one with `generateName` has no name. */
export function objectName(subject: string): string {
  return nameText(subject.endsWith("/") ? `${subject}(unnamed)` : subject).replace(
    /^(?:\/|queue |StorageClass \/?)/,
    "",
  );
}

/** For example `9 guessed nodes in 3 zones`. */
export function nodesText(parts: SimulatedNodes): string {
  const { nodes, hasLaterNodes, zones, zoneTerm, clusters, isTopologyGuessed } = parts;
  return [
    counted(nodes, isTopologyGuessed ? "guessed node" : "node"),
    zones > 1 && `in ${counted(zones, zoneTerm)}`,
    clusters !== undefined && `${zones > 1 ? "and" : "in"} ${counted(clusters, "cluster")}`,
    hasLaterNodes && "at the start",
  ]
    .filter(Boolean)
    .join(" ");
}

/** Most workloads are behind a Service, so they are counted only if there are more of them. */
export function contentsText({ services, workloads, arrivals, stores }: SimulatedParts): string {
  const named = stores.filter(({ product }) => product !== undefined).slice(0, PRODUCTS_MAX);
  const unnamed = stores.reduce((sum, store) => sum + (named.includes(store) ? 0 : store.count), 0);
  const parts = [
    ...(services > 0 ? [counted(services, "Service")] : []),
    ...(workloads > services ? [counted(workloads, "workload")] : []),
    ...(arrivals === undefined ? [] : [arrivals === "jobs" ? "arriving Jobs" : "arriving pods"]),
    ...named.map(({ product, count }) => (count > 1 ? `${product} (${count})` : `${product}`)),
    ...(unnamed > 0 ? [counted(unnamed, named.length > 0 ? "other store" : "store")] : []),
  ];
  return parts.length === 0 ? "no workload" : listText(parts, parts.length);
}

function missingText(entries: readonly InventoryEntry[]): string {
  const gaps = entries.filter(({ standing }) => standing !== "harmless");
  if (gaps.length === 0) return "nothing";
  const stores = [...Map.groupBy(gaps.filter(isAboutStore), storeIdentityOf).values()].slice(
    0,
    NAMED_STORES_MAX,
  );
  const deciding = gaps.filter((gap) => gap.standing === "deciding" && !stores.flat().includes(gap));
  const groups = [...Map.groupBy(deciding, likenessOf).values()].slice(
    0,
    Math.max(1, NAMED_GAPS_MAX - stores.length),
  );
  const named = new Set([...stores, ...groups].flat());
  const others = gaps.filter((gap) => !named.has(gap));
  return [...stores.map(storeText), ...groups.map(groupText), ...countTexts(others)].join("; ");
}

/** The same field of several objects has one name on the screen, and so have the objects of one kind. */
function likenessOf({ key, kind, subject }: InventoryEntry): string {
  return key ?? kind ?? subject;
}

/** The workloads that are configured with one product probably share its server. Only a database deserves a name of its own. */
function storeIdentityOf(store: InventoryEntry): unknown {
  if (store.part === "address") return store.product ?? store.category;
  if (store.category === "otherStore" && store.product !== undefined)
    return `${store.product} ${store.standing}`;
  return store.category === "settings" ? store.category : store;
}

function storeText(group: readonly InventoryEntry[]): string {
  const store = present(group[0], "a group has an entry");
  const more = group.length > 1 ? ` and ${group.length - 1} more` : "";
  if (store.category === "settings") return `${gapText(store)}${more}, which may name a database`;
  if (store.part === "address")
    return `${outsideStoreText(store)} (${store.key} of ${parseSubject(store.subject).name}${more})`;
  const isAccepted = store.standing === "accepted";
  if (store.product !== undefined)
    return `${store.product} (${gapText(store)}${more}${isAccepted ? ", accepted" : ""})`;
  return isAccepted ? `${gapText(store)} (accepted)` : gapText(store);
}

function outsideStoreText({ product, category, candidate }: InventoryEntry): string {
  const store = product ?? (category === "database" ? "a database" : "a store");
  return candidate === undefined
    ? `${store} outside the manifests`
    : `${store} at an unknown address, possibly ${nameText(candidate)}`;
}

function groupText(group: readonly InventoryEntry[]): string {
  const [first] = group;
  if (first === undefined) return "";
  const count = new Set(group.map(({ subject }) => subject)).size;
  if (count === 1) return gapText(first);
  return first.key === undefined ? `${count} ${first.kind} objects` : `${first.key} of ${count} objects`;
}

function countTexts(gaps: readonly InventoryEntry[]): string[] {
  const counts = STANDINGS.flatMap((standing) => {
    const count = gaps.filter((gap) => gap.standing === standing).length;
    return standing === "harmless" || count === 0 ? [] : { standing, count };
  });
  return counts.map(({ standing, count }, index) => {
    const noun = standing === "deciding" ? "more gap" : "gap";
    return `${index === 0 ? counted(count, noun) : count} ${QUALIFIERS[standing]}`;
  });
}

function placedText(entry: InventoryEntry): string {
  const { subject, count = 1, file, line } = entry;
  const isOwnPlace = line === undefined && file !== undefined && subject.endsWith(file);
  const place = file === undefined || isOwnPlace ? "" : ` (${file}${line === undefined ? "" : `:${line}`})`;
  return `${gapText(entry)}${place}${count > 1 ? ` and ${count - 1} more` : ""}`;
}

function reasonText({ reason, remedy }: InventoryEntry): string {
  return remedy === undefined ? `${reason}.` : `${reason}; ${remedy}.`;
}
