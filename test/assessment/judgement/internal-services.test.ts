/** What the harm to an internal Service does to the label. The outcomes are hand-made. */
import { describe, expect, it } from "vitest";
import { judge, withReasons } from "../../../src/assessment/judgement/judge.ts";
import type { Reason } from "../../../src/assessment/judgement/reasons.ts";
import type { InternalService } from "../../../src/base/service-roles.ts";
import { decidingStep } from "../../../src/report/summary/deciding-step.ts";
import { reasonSentence } from "../../../src/report/summary/reason-text.ts";
import type { Objective } from "../../../src/scenario/objectives.ts";
import { DB, SERVICE, WEB } from "../../hand-made.ts";

const [SYNC, SYNC_PODS] = ["service/shop/sync", "deployment/shop/sync"];
const RTO: Objective = { metric: "rto", of: SERVICE, atMost: 120 };

const UNKNOWN: InternalService = { of: SYNC, workloads: [SYNC_PODS], neededBy: [] };
const NEEDED: InternalService = { ...UNKNOWN, neededBy: [SERVICE, WEB] };
const AUXILIARY: InternalService = { ...UNKNOWN, isAuxiliary: true };

const OUTAGE: Reason = { kind: "uncoveredOutage", of: SYNC, workloads: [SYNC_PODS] };
const LASTING: Reason = { kind: "lastingOutage", about: "requests", of: SYNC };
const PENDING: Reason = { kind: "badState", of: SYNC_PODS, condition: "unscheduled" };

function judged(service: InternalService, reasons: readonly Reason[], seconds = 50, objectives = [RTO]) {
  const endedOutages = [{ failure: "zone-a", of: SYNC, workloads: [SYNC_PODS], seconds }];
  return judge({ verdicts: [], reasons, endedOutages }, { objectives, internalServices: [service] });
}

function kindsOf(...input: Parameters<typeof judged>): string[] {
  return judged(...input).reasons.map(({ kind }) => kind);
}

describe("an internal Service whose users are unknown", () => {
  it("may be down for as long as the RTO allows", () => {
    expect(judged(UNKNOWN, [OUTAGE]).result).toBe("met");
  });

  it("gives a WARN that names it if it is down for longer", () => {
    const { result, reasons } = judged(UNKNOWN, [OUTAGE], 360);
    expect(result).toBe("warn");
    expect(reasons.map(reasonSentence)).toEqual([expect.stringMatching(/^shop\/sync .* 6m /)]);
    expect(reasons.map((reason) => decidingStep(reason))).toEqual([
      expect.stringContaining("workload.calls"),
    ]);
  });

  it.each<Reason>([LASTING, PENDING, { kind: "openOutage", of: SYNC }, { ...OUTAGE, secondsAnyway: 300 }])(
    "gives a WARN for $kind",
    (reason) => {
      expect(judged(UNKNOWN, [reason])).toMatchObject({
        result: "warn",
        reasons: [{ kind: "internalHarm", reason }],
      });
    },
  );

  it("gives a WARN for any outage if no RTO says what is long", () => {
    const availability = { metric: "availability", of: SERVICE, atLeast: 0.9 };
    expect(kindsOf(UNKNOWN, [OUTAGE], 50, [availability])).toEqual(["internalHarm"]);
  });

  it("ranks after lost data and missing input", () => {
    const judgement = judged(UNKNOWN, [LASTING, { kind: "dataLoss", of: DB }]);
    const { reasons } = withReasons(judgement, [{ kind: "unmodelled", of: "cluster" }]);
    expect(reasons.map(({ kind }) => kind)).toEqual(["dataLoss", "unmodelled", "internalHarm"]);
  });
});

describe("an internal Service that another needs", () => {
  it("is judged by the objective of that one, except for its stuck pods", () => {
    expect(kindsOf(NEEDED, [OUTAGE, LASTING, PENDING], 360)).toEqual(["badState"]);
  });

  it("counts in full if that one has no objective", () => {
    expect(kindsOf(NEEDED, [OUTAGE], 50, [{ ...RTO, of: "service/shop/pay" }])).toEqual(["uncoveredOutage"]);
  });
});

describe("an auxiliary Service", () => {
  it("never changes the label", () => {
    const reasons: Reason[] = [OUTAGE, LASTING, PENDING, { kind: "dataLoss", of: SYNC_PODS }];
    expect(judged(AUXILIARY, reasons, 360).result).toBe("met");
  });

  it("counts in full if it has an objective", () => {
    expect(kindsOf(AUXILIARY, [LASTING], 50, [RTO, { ...RTO, of: SYNC_PODS }])).toEqual(["lastingOutage"]);
  });
});

describe("an auxiliary worker", () => {
  it.each([
    [[RTO], "met"],
    [[RTO, { metric: "fullCapacity", of: SYNC_PODS, atMost: 60 }], "warn"],
  ])("may be left without a pod, unless it has an objective (%#)", (objectives, result) => {
    const reasons: Reason[] = [{ kind: "noRunningPod", of: SYNC_PODS }, PENDING];
    expect(judge({ verdicts: [], reasons }, { objectives, auxiliaryWorkers: [SYNC_PODS] }).result).toBe(
      result,
    );
  });
});
