/** The winner of a comparison under other losses. FirstFit puts all pods on the first node of centre a. */

import { describe, expect, it } from "vitest";
import { fails } from "../../../src/assessment/label.ts";
import type { ExperimentInputOptions } from "../../../src/experiments/input/options.ts";
import { lossKindsOf } from "../../../src/outages/loss-kinds.ts";
import { serviceOf, sizedWorkload, workloadOf } from "../../small-scenario.ts";
import { limitSamples } from "./few-samples.ts";
import { openedOf, resultOf, rto, specOf, spread, ZONE } from "./support.ts";

limitSamples(15);

const WEB = [workloadOf("web", 3), serviceOf("web")];
const TWO_IN_EACH = { a: 2, b: 2, c: 2 };
const BY_NODES = { primary: { metric: "nodesUsed", of: "cluster" } };

function lossOf(scope: object, kind = "power") {
  return { failures: [{ kind, scope, at: "3m" }] };
}

async function answerOf(
  objects: readonly object[],
  more: object,
  options: ExperimentInputOptions = {},
  nodes = { a: 2, b: 1, c: 1 },
) {
  const spec = specOf(objects, { horizon: "11m", ...more }, {}, nodes);
  return (await resultOf(spec, { policy: ["default", "FirstFit"], replications: 2, ...options })).answer;
}

describe("the challenge of a winner", () => {
  it("overturns a lucky choice, also if that policy is named first", async () => {
    const policy = ["FirstFit", "default"];
    const { choice, verdict } = await answerOf(WEB, lossOf({ centre: "c" }), { policy });
    expect(choice?.recommended).toEqual(["default"]);
    expect(verdict.text).toMatch(
      /Avoid FirstFit: in the worst of 2 extra runs, web took \dm.* when centre a is lost/,
    );
  });

  it.each([
    [{ centre: "c" }, "power", "centre a is lost"],
    [{ node: "c-w-0" }, "crash", "node a-w-0 is lost"],
  ])(
    "warns of the winner by the user's metric if %j fails, and misses no objective",
    async (scope, kind, text) => {
      const objectives = [rto("deployment/default/web", { under: undefined })];
      const { choice, verdict, judgement } = await answerOf(
        WEB,
        { ...lossOf(scope, kind), objectives },
        BY_NODES,
      );
      expect(choice).toMatchObject({ chosen: ["FirstFit"], recommended: [] });
      expect(verdict.text).toMatch(new RegExp(`^Consider FirstFit.* is less safe: web took .* when ${text}`));
      expect([verdict.status, fails(judgement)]).toEqual(["warn", false]);
    },
  );

  it.each(["a", "c"])(
    "is not misled by a Service that is slow under every policy, if %s fails",
    async (centre) => {
      const pinned = [workloadOf("admin", 1, { nodeSelector: { [ZONE]: "b" } }), serviceOf("admin")];
      const { choice } = await answerOf([...WEB, ...pinned], lossOf({ centre }), BY_NODES);
      expect(choice?.challenge?.weakness?.harm).toMatchObject({ measure: "rto", of: "service/default/web" });
    },
  );

  it("recommends a winner that is as safe, and says how to plan its nodes", async () => {
    const objects = [workloadOf("web", 6, spread("web", ZONE, "DoNotSchedule")), serviceOf("web")];
    const { verdict, planHint } = await answerOf(objects, lossOf({ centre: "c" }), BY_NODES, TWO_IN_EACH);
    expect(verdict.headline).toMatch(
      /^Choose FirstFit: .* before a failure .* from the loss of any centre\.$/,
    );
    expect(planHint?.command).toMatch(/--policy default --policy FirstFit --survive anyCentre$/);
  });

  it("is not misled by a failure that no policy survives", async () => {
    const failures = [{ centre: "a" }, { centre: "b" }, { centre: "c" }, { site: "city" }].map((scope) => ({
      ...lossOf(scope).failures[0],
      separateRuns: true,
    }));
    const { choice } = await answerOf(WEB, { failures }, { ...BY_NODES, replications: 4 });
    expect(choice?.challenge?.weakness?.harm).toMatchObject({ measure: "rto", failure: "power-centre-a" });
  });

  it("warns if a workload without traffic loses all its pods", async () => {
    const { verdict } = await answerOf([workloadOf("web", 3)], lossOf({ centre: "c" }), BY_NODES);
    expect(verdict.text).toMatch(/^Consider FirstFit.* web lost all its 3 pods when centre a is lost/);
  });

  it("counts a placement that the search finds, whichever the few runs had", async () => {
    // BestFit fills two nodes that it picks at random, so one placement in five has both in the same centre.
    const objects = [sizedWorkload("web", 4, 4), serviceOf("web")];
    const { choice } = await answerOf(
      objects,
      lossOf({ centre: "c" }),
      {
        policy: ["default", "BestFit"],
        replications: 1,
      },
      TWO_IN_EACH,
    );
    expect(choice?.steps[0]).toEqual({ merit: "recovery", removed: ["BestFit"] });
    expect(choice?.figures[1]?.slowest).toMatchObject({ isOtherLoss: true, rto: { course: "recovers" } });
  });

  it("is not changed by a failure that no objective covers", async () => {
    // FirstFit is less safe only under the loss of a node, which takes both pods of cart.
    const objects = [
      ...[workloadOf("web", 3, spread("web", ZONE, "DoNotSchedule")), serviceOf("web")],
      ...[workloadOf("cart", 2, { nodeSelector: { [ZONE]: "a" } }), serviceOf("cart")],
    ];
    const own = { name: "own", kind: "power", scope: { centre: "c" }, at: "3m", separateRuns: true };
    const further = { ...own, name: "further", scope: { node: "a-w-0" } };
    const objectives = [rto("deployment/default/web", { under: ["own"] })];
    const options = { ...BY_NODES, replications: 4 };
    const { verdict, choice } = await answerOf(
      objects,
      { failures: [own, further], objectives },
      options,
      TWO_IN_EACH,
    );
    expect([verdict.status, choice?.recommended]).toEqual(["pass", ["FirstFit"]]);
    expect(choice?.challenge?.survivals).toEqual(["anyCentre"]);
  });

  it("moves each failure, but takes a mild or brief one for no loss", async () => {
    const [lost] = lossOf({ centre: "c" }).failures;
    const kindsOf = async (...failures: object[]) => {
      const { version } = await openedOf(specOf(WEB, { failures }), false);
      return lossKindsOf(version.compiled.model, ["anyCentre"]).map((kind) => [
        kind.failures.length,
        kind.isLoss,
      ]);
    };
    expect(await kindsOf({ ...lost, kind: "apiUnreachable" })).toEqual([
      [1, false],
      [0, true],
    ]);
    expect(await kindsOf({ ...lost, name: "blip", for: "2s" }, { ...lost, at: "4m" })).toEqual([
      [1, false],
      [1, true],
    ]);
  });

  it("tries a failure with random times at a fixed one", async () => {
    const failures = [{ kind: "power", scope: { centre: "c" }, timeToFailure: "3m", timeToRepair: "1h" }];
    const { choice } = await answerOf(WEB, { failures }, BY_NODES);
    expect(choice?.challenge?.weakness?.harm.failure).toBe("centre a lost");
  });
});
