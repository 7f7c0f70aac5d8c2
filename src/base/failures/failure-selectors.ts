/** The ways in which an objective can name the failures that it applies to. */

import { namePattern } from "../name-pattern.ts";
import { type TopologyTerms, termFor } from "../topology-terms.ts";
import { orList } from "../words.ts";

/** The first five are the losses that `--survive` takes. */
export const FAILURE_CLASSES = [
  "anyNode",
  "anyRack",
  "anyCentre",
  "anySite",
  "anyCluster",
  "anyLink",
  "anyIsolation",
  "anyDrain",
] as const;
export type FailureClass = (typeof FAILURE_CLASSES)[number];

/** A class of failures, the loss of one centre, site or cluster, or the failures whose names match a pattern. */
export type FailureSelector =
  FailureClass | CentreOrSiteSelector | { readonly cluster: string } | NamedFailures;

/** It selects standard failures, whatever the file lists. */
export type PlaceSelector = Exclude<FailureSelector, NamedFailures>;

type CentreOrSiteSelector = { readonly centre: string } | { readonly site: string };

export interface NamedFailures {
  readonly name: string;
  /** The keys of these failures. They find them again after a command has replaced the file's failures by its own. */
  readonly keys?: readonly string[];
}

export interface ClassifiedFailure {
  readonly name: string;
  /** Failures of the same kind with the same targets have the same key. A failure with a fixed duration has none. */
  readonly key?: string;
  /** There can be several. For example, the loss of the only centre of a site is also the loss of that site. */
  readonly classes: readonly FailureClass[];
  /** Set if the failure is the loss of exactly this centre. */
  readonly centre?: string;
  /** Set if the failure is the loss of exactly this site. */
  readonly site?: string;
  /** Set if the failure is the loss of this cluster, whose centres keep their power. */
  readonly cluster?: string;
  /** Set if it was added because an objective names it. */
  readonly isAdded?: true;
  /** Set if the failure takes a site of one centre. For a class that it does not test alone, it has the places that would. */
  readonly leavesUntested?: Readonly<Partial<Record<FailureClass, readonly CentreOrSiteSelector[]>>>;
}

/** An objective without `under` applies to every failure, except one that was added for another objective. */
export function appliesTo(
  { under }: { readonly under?: readonly FailureSelector[] | undefined },
  failure: ClassifiedFailure,
): boolean {
  return under === undefined
    ? failure.isAdded !== true
    : under.some((selector) => selects(selector, failure));
}

export function isName(selector: FailureSelector): selector is NamedFailures {
  return typeof selector === "object" && "name" in selector;
}

export function selects(selector: FailureSelector, failure: ClassifiedFailure): boolean {
  if (typeof selector === "string") return failure.classes.includes(selector);
  if ("centre" in selector) return failure.centre === selector.centre;
  if ("site" in selector) return failure.site === selector.site;
  if ("cluster" in selector) return failure.cluster === selector.cluster;
  // An entry with a scope such as `eachNode` becomes the failures `<name>/<target>`.
  const isNamed = [selector.name, `${selector.name}/*`].some((name) => namePattern(name).test(failure.name));
  return isNamed || selector.keys?.some((key) => key === failure.key) === true;
}

/**
 * Returns what the `selectors` ask for and the `failures` have not tested.
 *
 * One failure of a class stands for the others. The loss of a site that has a single centre is in two classes, though, and is
 * typical of neither. With "two sites, three centres", losing each centre in turn must not test `anySite`, because the loss of
 * the site with two centres is the one that takes etcd's quorum. Likewise, losing each site does not test `anyCentre`.
 */
export function untestedSelectors(
  selectors: readonly FailureSelector[],
  failures: readonly ClassifiedFailure[],
): FailureSelector[] {
  return selectors.flatMap((selector): FailureSelector[] => {
    const matching = failures.filter((failure) => selects(selector, failure));
    if (matching.length === 0) return [selector];
    if (typeof selector === "object") return [];
    const untestedByEach = matching.map(({ leavesUntested }) => leavesUntested?.[selector] ?? []);
    if (untestedByEach.some((places) => places.length === 0)) return [];
    const placesByWord = new Map(untestedByEach.flat().map((place) => [selectorWord(place), place]));
    // A place that has a selector of its own is returned for that one.
    for (const other of selectors) placesByWord.delete(selectorWord(other));
    return [...placesByWord.values()];
  });
}

/** The selector as one word, such as `anyNode` or `site=city`. */
export function selectorWord(selector: FailureSelector): string {
  if (typeof selector === "string") return selector;
  if ("centre" in selector) return `centre=${selector.centre}`;
  if ("cluster" in selector) return `cluster=${selector.cluster}`;
  return "site" in selector ? `site=${selector.site}` : selector.name;
}

/** For example `any node, any link or site city`. */
export function selectorsText(
  selectors: readonly FailureSelector[],
  terms?: TopologyTerms,
  isShort = false,
): string {
  const [centre, site] = [termFor("centre", terms), termFor("site", terms)];
  const texts = selectors.map((selector, index) => {
    // The short form is `any node, link or centre`.
    const each = isShort && typeof selectors[index - 1] === "string" ? "" : "any ";
    if (selector === "anyCentre") return each + centre;
    if (selector === "anySite") return each + site;
    if (typeof selector === "string") return selector.replace("any", each).toLowerCase();
    if ("centre" in selector) return `${centre} ${selector.centre}`;
    if ("cluster" in selector) return `cluster ${selector.cluster}`;
    return "site" in selector ? `${site} ${selector.site}` : selector.name;
  });
  return orList(texts);
}
