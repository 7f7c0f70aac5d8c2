/** Tests which scenarios the search for margins simulates in other states. Nothing is simulated. */
import { describe, expect, it } from "vitest";
import { StateSimulator } from "../../../src/app/experiments/margin-states.ts";
import { load } from "../../../src/assessment/margins/inputs/load.ts";
import { present } from "../../../src/base/assert.ts";
import { isScalable } from "../../../src/kube/rules/workload-kinds.ts";
import { partly } from "../../hand-made.ts";
import { openedOf } from "../challenge/support.ts";
import { shopOf } from "../states/shops.ts";

describe("the states of a scenario with more traffic", () => {
  it("have the pods that the autoscaler has at that traffic", async () => {
    const shape = { daily: { peak: 3, at: "12h" } };
    const failures = [{ kind: "power", scope: { centre: "a" }, at: "3m" }];
    const spec = shopOf([{ name: "web", replicas: 3, cores: 1, shape, autoscaler: {} }], { failures });
    const { opened, version } = await openedOf(spec, false);
    const replicas: number[] = [];
    const subject = { opened, ...version, purpose: "verdict" } as const;
    const states = new StateSimulator(subject, { workers: 0 }, async ({ model }, runs) => {
      replicas.push(present(model.objects.find(isScalable), "there is a workload").replicas);
      return runs.map((replication) => partly({ replication }));
    });
    const input = present(load(partly({ spec: opened.parsed.scenario.spec }))[0], "the load is an input");

    await states.simulate(undefined, [0]);
    expect(Math.max(...replicas)).toBe(4);
    await states.simulate({ input, value: 2, mayLengthen: false }, [0]);
    expect(Math.max(...replicas)).toBe(8);
    const runCount = replicas.length;
    await states.simulate(undefined, [0]);
    expect(replicas).toHaveLength(runCount);
  });
});
