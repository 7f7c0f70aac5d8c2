/** Tests which failures decide the label, and which states are no harm. */
import { describe, expect, it } from "vitest";
import { uncoveredNotes } from "../../../src/report/uncovered-text.ts";
import { app } from "../../outages/company.ts";
import { resultOf, rto, specOf, spread, ZONE } from "../challenge/support.ts";

const WEB = "deployment/default/web";
const STRICT = spread("web", ZONE, "DoNotSchedule");
const PREFERS_A = {
  preferredDuringSchedulingIgnoredDuringExecution: [
    { weight: 100, preference: { matchExpressions: [{ key: ZONE, operator: "In", values: ["a"] }] } },
  ],
};
const NODES = { a: 1, b: 1, c: 1 };
const CENTRE = { name: "a-lost", kind: "power", scope: { centre: "a" }, at: "3m", separateRuns: true };
const SITE = { ...CENTRE, name: "city-lost", scope: { site: "city" } };

async function answerOf(
  more: object,
  objects: readonly object[] = app("web", 3, { pod: STRICT }),
  eachFailure = false,
) {
  const spec = specOf(objects, { horizon: "20m", objectives: [rto(WEB)], ...more }, {}, NODES);
  return (await resultOf(spec, { replications: 1, challenge: false, eachFailure })).answer;
}

describe("a failure that nothing covers", () => {
  it("keeps its row, and is named by the verdict if the file lists it", async () => {
    const { verdict, opening, recovery } = await answerOf({ failures: [SITE, CENTRE] });
    expect(verdict.status).toBe("pass");
    expect(opening.sentences[1]).toMatch(/"city-lost".* web .*repair/);
    expect(
      recovery?.failures.map(({ failure, result, isUncovered }) => [failure, result, isUncovered]),
    ).toEqual([
      ["a-lost", "met", undefined],
      ["city-lost", "none", true],
    ]);
    expect(uncoveredNotes(recovery)[0]).toMatch(/: city-lost \([^)]*repair\)\.$/);
  });

  it("has only the line below the table if --each-failure added it", async () => {
    const { verdict, recovery } = await answerOf({}, undefined, true);
    expect(verdict.status).toBe("pass");
    expect(verdict.sentences.slice(0, 2).join()).not.toContain("site city");
    expect(uncoveredNotes(recovery)[0]).toContain("site city lost (outage until repair)");
  });

  it("does not warn if it comes too late to be judged", async () => {
    const absent = { ...SITE, at: "1199s", scope: { centre: "b" }, kind: "isolate" };
    expect((await answerOf({ failures: [absent, CENTRE] })).verdict.status).toBe("pass");
  });

  const PENDING = { metric: "podsPendingAtEnd", atMost: 9 };
  it.each([
    ["an objective for all failures", { objectives: [rto(WEB), PENDING] }, "warn"],
    ["an objective with its name", { objectives: [rto(WEB), { ...PENDING, under: ["city-lost"] }] }, "warn"],
    ["a required recovery", { requirements: { recoverFrom: ["anySite"] } }, "fail"],
  ])("is covered by %s", async (_, more, status) => {
    const { verdict, judgement } = await answerOf({ failures: [SITE, CENTRE], ...more });
    expect(verdict.status).toBe(status);
    expect(judgement.reasons[0]?.failure).toBe("city-lost");
  });

  it("does not let its objective bound an outage under another failure", async () => {
    const admin = app("admin", 1, { pod: { affinity: { nodeAffinity: PREFERS_A } } });
    const node = { ...CENTRE, name: "b-node", scope: { node: "b-w-0" } };
    const { opening } = await answerOf(
      {
        failures: [node, { ...node, name: "a-node", scope: { node: "a-w-0" } }],
        objectives: [
          rto(WEB, { under: ["anyNode"] }),
          rto("deployment/default/admin", { under: ["b-node"] }),
        ],
      },
      [...app("web", 3, { pod: STRICT }), ...admin],
    );
    expect(opening.sentences.join(" ")).toMatch(
      /harm that they do not cover\. admin takes \dm.* under a-node/,
    );
  });

  it("is no part of a policy's worst RTO", async () => {
    const more = { horizon: "20m", failures: [SITE, CENTRE], objectives: [rto(WEB)] };
    const spec = specOf(app("web", 3, { pod: STRICT }), more, {}, NODES);
    const { answer } = await resultOf(spec, {
      replications: 1,
      challenge: false,
      policy: ["default", "BestFit"],
    });
    expect(answer.choice?.figures.map(({ slowest }) => slowest?.failure)).toEqual(["a-lost", "a-lost"]);
  });

  it("is covered if nothing is required", async () => {
    const { recovery } = await answerOf({ failures: [SITE, CENTRE], objectives: [] });
    expect(recovery?.failures[0]).toMatchObject({ failure: "city-lost", result: "warn" });
  });
});

describe("pods that wait for their centre", () => {
  const pinned = (name: string, centre: string) =>
    app(name, 1, { pod: { nodeSelector: { [ZONE]: centre } } });

  it("are an assumption while most of the others run", async () => {
    const { verdict, assumptions } = await answerOf({ failures: [CENTRE] });
    expect(verdict.status).toBe("pass");
    const texts = assumptions.map(({ text }) => text).filter((text) => /66 %|pods of web/.test(text));
    expect(texts).toHaveLength(2);
    expect(texts).toMatchSnapshot();
  });

  it("are harm if their workload has no running pod, even without a Service", async () => {
    const [batch = {}] = pinned("batch", "a");
    const { verdict, judgement } = await answerOf({ failures: [CENTRE] }, [
      ...app("web", 3, { pod: STRICT }),
      batch,
    ]);
    expect(verdict.status).toBe("warn");
    expect(judgement.reasons[0]).toMatchObject({ kind: "noRunningPod", of: "deployment/default/batch" });
  });

  it.each([
    ["default/batch-*", "pass"],
    ["default/other-*", "fail"],
  ])("are no harm if allowPending names them: %s gives %s", async (pattern, status) => {
    const [batch = {}] = pinned("batch", "a");
    const more = { failures: [CENTRE], requirements: { allowPending: ["default/web-*", pattern] } };
    const { verdict } = await answerOf(more, [...app("web", 3, { pod: STRICT }), batch]);
    expect(verdict.status).toBe(status);
  });

  it("are harm if the only pod of a StatefulSet is never replaced", async () => {
    const [queue = {}] = app("queue", 1, { kind: "StatefulSet", pod: { nodeSelector: { [ZONE]: "a" } } });
    const { opening, explanation, judgement } = await answerOf({ failures: [CENTRE] }, [
      ...app("web", 3, { pod: STRICT }),
      queue,
    ]);
    expect(judgement.reasons[0]).toMatchObject({ kind: "noRunningPod", of: "statefulset/default/queue" });
    expect(opening.sentences[1]).toMatchSnapshot();
    expect(explanation.cause.join()).toContain("Terminating");
  });

  it("are no harm if their Service, even one without traffic, has a workload in each centre", async () => {
    const [, service = {}] = app("api", 1);
    const sets = Object.keys(NODES).map((centre) => ({
      ...pinned("api", centre)[0],
      metadata: { name: `api-${centre}` },
    }));
    const workload = {
      defaultTraffic: undefined,
      traffic: [{ service: "default/web", from: { city: "10/s" } }],
    };
    const objects = [...app("web", 3, { pod: STRICT }), ...sets, service];
    const spec = specOf(
      objects,
      { horizon: "20m", failures: [CENTRE], objectives: [rto(WEB)] },
      workload,
      NODES,
    );
    expect((await resultOf(spec, { replications: 1, challenge: false })).answer.verdict.status).toBe("pass");
  });

  const twoLost = [CENTRE, { ...CENTRE, name: "b-lost", scope: { centre: "b" } }].map(
    ({ separateRuns: _, ...failure }) => failure,
  );
  it("leave a Service with less than half of its pods at risk, unless the load is simulated", async () => {
    const objectives = [rto(WEB, { under: undefined })];
    const { verdict, explanation } = await answerOf({ failures: twoLost, objectives });
    expect(verdict.status).toBe("warn");
    expect(explanation.decides).toContain("spec.workload.load");
    expect([verdict.headline, explanation.decides]).toMatchSnapshot();

    const spec = specOf(
      app("web", 3, { pod: STRICT }),
      { horizon: "20m", failures: twoLost, objectives },
      { load: [{ busy: "20%" }] },
      NODES,
    );
    const { answer } = await resultOf(spec, { replications: 1, challenge: false });
    expect(answer.verdict.status).toBe("pass");
    expect(answer.recovery?.failures[0]?.busiest).toEqual({ of: WEB, fraction: 0.6 });
  });
});
