/**
 * Translates reasons into the form that earlier releases published, and back.
 *
 * Users' scripts read the kinds of reasons, and shards and journals store them, so the released kinds, keys and order of keys
 * cannot change. The code has fewer kinds than the releases. It works with its own, and translates data only as that leaves
 * or enters the process, with `withFormerNames` or `withCurrentNames` and one of the tables at the end of this file.
 *
 * For example, `{ kind: "runTooShort", about: "data", of: "statefulset/shop/db" }` is printed and stored as
 * `{ kind: "openLoss", of: "statefulset/shop/db" }`. The `reasons` of an outcome or a plan have the released key `doubts`,
 * although they can be of any kind.
 */

import { present } from "../base/assert.ts";
import { WITH_ASSUMPTIONS } from "../base/released-assumptions.ts";
import { WITH_UNMODELLED } from "../base/released-problems.ts";
import { Conversion } from "../base/translation.ts";
import { WITH_IMPROVEMENTS, WITH_QUESTIONS } from "../remedies/released-questions.ts";
import {
  missingChallenge,
  type Reason,
  type ReasonKind,
  type UnchallengedCause,
} from "./judgement/reasons.ts";

/** Each released kind that is part of a merged kind. All other kinds are released under their own names. */
const MERGED_KINDS = {
  runTooShort: { kind: "runTooShort", about: "objective" },
  openLoss: { kind: "runTooShort", about: "data" },
  openRequirement: { kind: "runTooShort", about: "requirement" },
  untriedRecovery: { kind: "untriedRequirement", about: "recovery" },
  untriedCapacity: { kind: "untriedRequirement", about: "capacity" },
  lastingOutage: { kind: "lastingOutage", about: "requests" },
  noQuorum: { kind: "lastingOutage", about: "quorum" },
} as const;

type MergedKinds = typeof MERGED_KINDS;
type MergedKind = MergedKinds[keyof MergedKinds]["kind"];

export type ReleasedReasonKind = Exclude<ReasonKind, MergedKind> | keyof MergedKinds;

export type ReleasedReason =
  | Reason<Exclude<ReasonKind, MergedKind | "unchallenged">>
  | { [Kind in keyof MergedKinds]: UnmergedReason<Kind> }[keyof MergedKinds]
  | (Pick<Reason<"unchallenged">, "kind" | "of" | "failure" | "candidate"> & { readonly variant?: number });

type PrintedReason =
  Exclude<ReleasedReason, { readonly kind: "simplification" }> | Omit<Reason<"simplification">, "id">;

type UnmergedReason<Kind extends keyof MergedKinds> = { readonly kind: Kind } & Omit<
  Reason<MergedKinds[Kind]["kind"]> & Pick<MergedKinds[Kind], "about">,
  "kind" | "about"
>;

/** The field `omission` has the cause as its `kind`, and no subject. */
export type ReleasedOmission<Details = UnchallengedCause> = Details extends UnchallengedCause
  ? { readonly kind: Details["cause"] } & Omit<Details, "cause">
  : never;

export function releasedKindOf(reason: Reason): ReleasedReasonKind {
  if (!("about" in reason)) return reason.kind;
  const releasedKinds = Object.keys(MERGED_KINDS) as (keyof MergedKinds)[];
  const released = releasedKinds.find((name) => {
    const { kind, about } = MERGED_KINDS[name];
    return kind === reason.kind && about === reason.about;
  });
  return present(released, "every part of a merged kind has a released name");
}

export function currentKindOf(released: ReleasedReasonKind): ReasonKind {
  return isMerged(released) ? MERGED_KINDS[released].kind : released;
}

function isMerged(released: ReleasedReasonKind): released is keyof MergedKinds {
  return Object.hasOwn(MERGED_KINDS, released);
}

function releasedReason(reason: Reason): ReleasedReason {
  if (reason.kind === "unchallenged") {
    const { cause: _, ...released } = reason;
    return released;
  }
  if (!("about" in reason)) return reason;
  const { about: _, ...details } = reason;
  return { ...details, kind: releasedKindOf(reason) } as ReleasedReason;
}

function currentReason(released: ReleasedReason): Reason {
  if (released.kind === "unchallenged") {
    // A judgement has this reason only with one of these two causes.
    const { kind, of, variant, ...rest } = released;
    return variant === undefined
      ? { kind, of, cause: "stopped", ...rest }
      : { kind, of, cause: "skippedVariant", variant, ...rest };
  }
  const { kind, ...details } = released;
  // `ranked` finds duplicates by their JSON, so the keys must be in the order of a reason that was just made.
  return (isMerged(kind) ? { ...MERGED_KINDS[kind], ...details } : released) as Reason;
}

/** The id of a reliance joins it with the doubts (doubts/findings.ts), which is done before anything is printed. */
function printedReason(reason: Reason): PrintedReason {
  const released = releasedReason(reason);
  if (released.kind !== "simplification") return released;
  const { id: _id, ...printed } = released;
  return printed;
}

function releasedOmission({ kind: _kind, of: _of, cause, ...details }: Reason<"unchallenged">) {
  return { kind: cause, ...details } as ReleasedOmission;
}

function currentOmission({ kind, ...details }: ReleasedOmission): Reason<"unchallenged"> {
  return missingChallenge({ cause: kind, ...details } as UnchallengedCause);
}

// The tables say where data has reasons.

const STORED_REASON = new Conversion(releasedReason, currentReason);
const REASON = new Conversion(printedReason, (): Reason => {
  throw new Error("a printed reason is never read");
});

/** A challenge's record, and a plan. */
export const WITH_OMISSION = { omission: new Conversion(releasedOmission, currentOmission) } as const;

const SCENARIO_RESULTS = { ...WITH_OMISSION, ...WITH_UNMODELLED, ...WITH_ASSUMPTIONS } as const;

/** An answer, a comparison with a drill, and the result of a node count. */
export const WITH_JUDGEMENT = { judgement: { reasons: REASON, uncovered: REASON } } as const;

/** The outcome of a policy, which a study stores in the column `outcomeJson`. */
export const WITH_STORED_REASONS = { reasons: STORED_REASON.underKey("doubts") } as const;

/** The parts of a plan. */
const WITH_REASONS = { reasons: REASON.underKey("doubts") } as const;

/** What plan.json has of a plan of nodes, besides its answer. */
export const PLAN_REPORT = {
  ...WITH_REASONS,
  byMonth: WITH_REASONS,
  monthsByRequests: WITH_REASONS,
  excess: { leftOut: WITH_QUESTIONS },
  withChanges: { changes: WITH_QUESTIONS },
} as const;

/** What the journal of the search for designs stores. */
export const DESIGN_TRIAL = { judged: WITH_STORED_REASONS } as const;

/** What a shard of a scenario or of a comparison of layouts stores besides its runs. */
export const SHARD_SETUP = {
  ...WITH_OMISSION,
  ...WITH_IMPROVEMENTS,
  scenario: { ...WITH_UNMODELLED, ...WITH_ASSUMPTIONS },
  layouts: WITH_UNMODELLED,
  assessed: WITH_OMISSION,
  planned: SCENARIO_RESULTS,
} as const;
