import { describe, expect, it } from "vitest";
import { storedOutcomes } from "../../src/assessment/choice/variants/stored-outcomes.ts";
import { judge } from "../../src/assessment/judgement/judge.ts";
import { REASONS, type Reason, ranked } from "../../src/assessment/judgement/reasons.ts";
import {
  DESIGN_TRIAL,
  type ReleasedOmission,
  type ReleasedReason,
  WITH_JUDGEMENT,
  WITH_OMISSION,
  WITH_STORED_REASONS,
} from "../../src/assessment/released-reasons.ts";
import { withCurrentNames, withFormerNames } from "../../src/base/translation.ts";
import type { Objective } from "../../src/scenario/objectives.ts";
import { partly } from "../hand-made.ts";

/** Every kind that has been released, from the highest rank to the lowest. */
const RELEASED_KINDS = `
  objective requirement missedInDrill refuted infeasible runTooShort openLoss openRequirement sharedRuns interrupted
  unsimulated runError noRun noFailure wasDown didNotOccur lateFailure noSuchFailure untriedRecovery untriedCapacity
  lateHarm earlyRepair unappliedObjectives unmeasured unobservedStage openOutage setAside lateNodes uncountedPods
  minReplicas unmanagedPods blockedDrain outageAsToday inconclusive unpriced differsFromDrill atRisk doubt simplification
  missedRuns untriedPlacement pendingRunbook overload lastingOutage noQuorum dataLoss uncoveredOutage noRunningPod
  untestedStore isolation badState obstacle unchallenged doubtfulChoice unmodelled`
  .trim()
  .split(/\s+/);

const DETAILS: Readonly<Record<string, object>> = {
  runTooShort: { metric: "rto" },
  openRequirement: { harm: { kind: "capacity", of: "cluster", fraction: 0.5, isOpen: true } },
  untriedRecovery: { failures: ["anyRack"] },
  untriedCapacity: { failures: ["anyCentre"] },
  unchallenged: { variant: 3 },
};

const released = (kind: string): ReleasedReason =>
  ({ kind, of: "cluster", ...DETAILS[kind], failure: "west", candidate: "spread" }) as ReleasedReason;

const read = (doubts: readonly ReleasedReason[]): readonly Reason[] =>
  withCurrentNames<{ reasons: readonly Reason[] }, typeof WITH_STORED_REASONS>(
    { doubts },
    WITH_STORED_REASONS,
  ).reasons;

const written = (reasons: readonly Reason[]) => withFormerNames({ reasons }, WITH_STORED_REASONS).doubts;

describe("a released reason", () => {
  it.each(RELEASED_KINDS)("of the kind %s is read, and written again byte for byte", (kind) => {
    const reasons = read([released(kind)]);
    expect(Object.keys(REASONS)).toContain(reasons[0]?.kind);
    expect(JSON.stringify(written(reasons))).toBe(JSON.stringify([released(kind)]));
  });

  it("keeps its rank", () => {
    const reasons = ranked(read(RELEASED_KINDS.toReversed().map(released)));
    expect(written(reasons).map(({ kind }) => kind)).toEqual(RELEASED_KINDS);
  });

  it("is a duplicate of the same reason of a new run", () => {
    const made: Reason = { kind: "runTooShort", about: "data", of: "db" };
    expect(ranked([made, ...read([{ kind: "openLoss", of: "db" }])])).toEqual([made]);
  });

  it("for an interrupted challenge has no cause", () => {
    const stopped: Reason = { kind: "unchallenged", of: "cluster", cause: "stopped" };
    expect(written([stopped])).toEqual([{ kind: "unchallenged", of: "cluster" }]);
    expect(read(written([stopped]))).toEqual([stopped]);
  });
});

it.each<ReleasedOmission>([
  { kind: "declined" },
  { kind: "unsimulated" },
  { kind: "oneReplication" },
  { kind: "witness" },
  { kind: "notStored" },
  { kind: "stopped" },
  { kind: "randomTimes" },
  { kind: "policyError", policy: "mine", error: "Error: no node" },
])("the stored omission $kind is read as a reason, and written again byte for byte", (omission) => {
  const record = withCurrentNames<{ omission: Reason<"unchallenged"> }, typeof WITH_OMISSION>(
    { omission },
    WITH_OMISSION,
  );
  expect(record.omission).toMatchObject({ kind: "unchallenged", cause: omission.kind });
  expect(JSON.stringify(withFormerNames(record, WITH_OMISSION))).toBe(JSON.stringify({ omission }));
});

describe("the released key doubts", () => {
  const stored = { failure: "west", doubts: [{ kind: "noQuorum", of: "etcd" }], harms: [] };
  const reasons = [{ kind: "lastingOutage", about: "quorum", of: "etcd" }];

  it("of a study's run is read as its reasons, which keep it from a PASS", () => {
    const outcomes = storedOutcomes({ outcomeJson: JSON.stringify([stored]) });
    expect(outcomes).toEqual([{ failure: "west", reasons, harms: [], verdicts: [] }]);
    const objectives = [partly<Objective>({ metric: "rto", of: "cluster" })];
    expect(outcomes?.map((outcome) => judge(outcome, { objectives }).result)).toEqual(["warn"]);
  });

  it("of a design's trial is read as its reasons, and written again in its position", () => {
    const journaled = JSON.stringify({ judged: stored });
    const trial: object = withCurrentNames(JSON.parse(journaled), DESIGN_TRIAL);
    expect(trial).toEqual({ judged: { failure: "west", reasons, harms: [] } });
    expect(JSON.stringify(withFormerNames(trial, DESIGN_TRIAL))).toBe(journaled);
  });
});

it("an object that a result has twice stays one object", () => {
  const outcome = { reasons: read([released("openLoss")]) };
  const { best, all } = withFormerNames(
    { best: outcome, all: [outcome] },
    { best: WITH_STORED_REASONS, all: WITH_STORED_REASONS },
  );
  expect(all[0]).toBe(best);
});

it("stores the id of a reliance, but does not print it", () => {
  const printed = {
    kind: "simplification",
    name: "keptLog",
    of: "db",
    text: "",
    metrics: [],
    field: "",
  } as const;
  const reasons: Reason[] = [{ ...printed, id: "db" }];
  expect(read(written(reasons))).toEqual(reasons);
  expect(withFormerNames({ judgement: { reasons } }, WITH_JUDGEMENT).judgement.reasons).toEqual([printed]);
});
