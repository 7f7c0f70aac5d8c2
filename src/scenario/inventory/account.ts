/**
 * Makes the inventory of a compiled scenario (base/inventory.ts), and decides which of its gaps turn a PASS into a WARN.
 *
 * A gap is accepted if an assumption `ignores` it, and otherwise decides if it reaches the path of an objective. The warnings
 * follow that decision: a deciding gap has one, and an accepted gap has none. A reader's warning about a gap off the path stays,
 * but only `--strict` counts it.
 */

import { categoryOf, categoryRank, type Inventory, inventoryEntries } from "../../base/inventory.ts";
import { namePattern } from "../../base/name-pattern.ts";
import { newOmission, type Omission, type Problem, unmodelledAmong } from "../../base/problem.ts";
import type { WarningKind } from "../../base/warnings.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { withoutInlineMarker } from "../compile/objects.ts";
import type { CompiledInput } from "../evidence/compiled-input.ts";
import type { Objective } from "../objectives.ts";
import type { FoundGaps } from "./copied-gaps.ts";
import { OriginalGaps } from "./original-gaps.ts";
import { hiddenStoresIn, withoutDescribedStores } from "./outside-stores.ts";
import { pathOf } from "./path.ts";
import { simulatedParts } from "./simulated.ts";
import { UnreadInput } from "./unread.ts";
import { CLUSTER, type UnreadPart } from "./unread-part.ts";

export interface Account {
  readonly inventory: Inventory;
  /** The problems that turn a PASS into a WARN. Those that can hide most come first. */
  readonly unmodelled: readonly Problem[];
  /** What the readers have left out, each with its standing. */
  readonly reported: readonly Omission[];
  /** What no reader has looked at. */
  readonly unreported: readonly Omission[];
  /** Returns the gaps as they were before the objectives decided them, for a copy (copied-gaps.ts). */
  foundGaps(): FoundGaps;
}

/** The other kinds that qualify a verdict are about the scenario, and not about input that it leaves out. */
const GAP_WARNINGS: readonly (WarningKind | undefined)[] = [
  "unsimulatedObject",
  "unsimulatedField",
  "missingSource",
];

/**
 * `ignored` has the names or patterns of the accepted gaps. What the readers have left out is in the warnings of `problems`,
 * which it updates, or in `leftOut`.
 */
export function accountFor(
  input: CompiledInput,
  objectives: readonly Objective[],
  ignored: readonly string[],
  problems: Problems,
  leftOut: readonly Omission[] = [],
): Account {
  const unread = new UnreadInput(input);
  const original = new OriginalGaps(input, unread);
  const decider = deciderFor(unread, input, objectives, ignored);
  const decide = (parts: readonly UnreadPart[]): Omission[] => original.corrected(parts).map(decider);
  const reported = decide(leftOut.map((omission) => unread.completed(omission)));
  for (const warning of problems.list().filter(({ warning }) => GAP_WARNINGS.includes(warning))) {
    const omissions = decide(omissionsOf(warning).map((omission) => unread.completed(omission)));
    problems.replace(warning, decidedWarning(warning, omissions));
    reported.push(...omissions);
  }
  const reportedKeys = Map.groupBy(reported, ({ subject }) => subject);
  const isReported = ({ subject, key = "" }: Omission): boolean =>
    reportedKeys
      .get(subject)
      ?.some((other) => other.key !== undefined && `${key}.`.startsWith(`${other.key}.`)) === true;
  const inManifests = decide(unread.parts().filter((part) => !isReported(part)));
  const withoutWarning = decide(
    problems
      .silentOmissions()
      .map((omission) => ({ ...omission, reaches: omission.affectsVerdict ? [CLUSTER] : [] })),
  );
  const hiddenStores = decide(hiddenStoresIn(input, reported));
  const unreported = withoutDescribedStores(
    [...inManifests, ...hiddenStores, ...original.remaining().map(decider)],
    input,
  );
  for (const warning of warningsOf(unreported)) problems.add(warning);

  const rankOf = ({ omissions: [gap] = [] }: Problem): number => categoryRank(gap && categoryOf(gap));
  const unmodelled = unmodelledAmong(problems.list()).sort((a, b) => rankOf(a) - rankOf(b));
  // The verdict names the first problem, so the inventory starts with the same gap.
  const first = unmodelled.flatMap(({ omissions = [] }) => omissions);
  return {
    inventory: {
      simulated: simulatedParts(input),
      entries: inventoryEntries([...first, ...reported, ...unreported, ...withoutWarning]),
    },
    unmodelled,
    reported,
    unreported,
    foundGaps: () => original.found(),
  };
}

function deciderFor(
  unread: UnreadInput,
  input: CompiledInput,
  objectives: readonly Objective[],
  ignored: readonly string[],
): (part: UnreadPart) => Omission {
  const isAccepted = acceptanceTest(ignored);
  // Most inputs have no gap, and need no path.
  let path: ReturnType<typeof pathOf> | undefined;
  const isOnPath = (subject: string): boolean => {
    path ??= pathOf(objectives, input, unread.origins);
    return path(subject);
  };
  return ({ reaches, ...part }) => {
    const omission = { ...part, file: withoutInlineMarker(part.file) };
    if (!omission.affectsVerdict && omission.standing !== "tried") return omission;
    if (isAccepted(omission)) return asAccepted(omission);
    if (reaches.includes(CLUSTER) || reaches.some(isOnPath)) return omission;
    const isTried = omission.key === undefined && unread.hasStandIn(omission.subject);
    return { ...omission, affectsVerdict: false, standing: isTried ? "tried" : "offPath" };
  };
}

export function acceptanceTest(ignored: readonly string[]): (gap: Omission) => boolean {
  const patterns = ignored.map(namePattern);
  return (gap) =>
    patterns.some((pattern) => [gap.key ?? gap.subject, gap.subject].some((name) => pattern.test(name)));
}

export function asAccepted(gap: Omission): Omission {
  return { ...gap, affectsVerdict: false, standing: "accepted" };
}

/** A warning that names no part of the manifests is about a setting of the whole cluster. */
function omissionsOf({ omissions = [], file, line, path, message }: Problem): readonly Omission[] {
  if (omissions.length > 0) return omissions;
  const place = { file, ...(line !== undefined && { line }), ...(path !== "" && { key: path }) };
  return [newOmission({ type: "feature", subject: CLUSTER, message, affectsVerdict: true, ...place })];
}

/** A warning stands for all its occurrences, and moves to the first that decides. */
function decidedWarning(warning: Problem, omissions: readonly Omission[]): Problem[] {
  if (omissions.every(({ standing }) => standing === "accepted")) return [];
  const deciding = omissions.filter(({ affectsVerdict }) => affectsVerdict);
  const [first] = deciding;
  if (first === undefined) return [{ ...warning, omissions, isOffPath: true }];
  if (first === omissions[0]) return [{ ...warning, omissions: deciding }];
  const { column: _, line: __, ...rest } = warning;
  return [
    { ...rest, file: first.file, ...(first.line !== undefined && { line: first.line }), omissions: deciding },
  ];
}

/** Returns one warning for each key and reason among the deciding gaps. */
function warningsOf(omissions: readonly Omission[]): Problem[] {
  const deciding = omissions.filter(({ affectsVerdict }) => affectsVerdict);
  return [
    ...Map.groupBy(deciding, ({ subject, key, message }) => `${key ?? subject} ${message}`).values(),
  ].flatMap((group) =>
    group.slice(0, 1).map(({ file, line, type, subject, key, message, topic }): Problem => {
      const countText = group.length === 1 ? "" : ` (${group.length} occurrences, this is the first)`;
      return {
        file,
        ...(line !== undefined && { line }),
        path: "",
        message: `${key === undefined ? subject : `${key} is not simulated`}: ${message}${countText}`,
        ...(topic !== undefined && { topic }),
        severity: "warning",
        warning: type === "source" ? "missingSource" : "unsimulatedField",
        omissions: group,
      };
    }),
  );
}
