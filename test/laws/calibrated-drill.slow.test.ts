/** A simulated drill stands in for a real one, so the inputs that its calibration has to find are known. */
import { afterAll } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { Workspace } from "../app/cli/harness.ts";
import { compared, INPUTS, type Inputs, rehearsed, scenarioWith } from "../drill/rehearsal.ts";
import { testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const FIELDS = Object.keys(INPUTS) as (keyof Inputs)[];

testLaw("a drill calibrates exactly the inputs that differ, and the model then reproduces it", {
  seeds: [3, 4, 1799430014],
  decidedFractionMin: 0.9,
  async check(seed) {
    const random = new RandomStreams(`${seed}`).stream("drill");
    const hasDns = seed % 2 === 0;
    const changed = FIELDS.filter(
      (field) => field !== (hasDns ? "entryFailover" : "ttl") && random.below(3) > 0,
    );
    const [assumed, real] = [{ ...INPUTS }, { ...INPUTS }];
    for (const field of changed) (random.below(2) ? real : assumed)[field] += 25 + random.below(60);
    const realFile = scenarioWith(workspace, real, hasDns);
    const sheet = await rehearsed(workspace, realFile, seed);
    const own = await compared(workspace, realFile, sheet, seed);
    const { inputs, unexplained } = await compared(
      workspace,
      scenarioWith(workspace, assumed, hasDns),
      sheet,
      seed,
    );
    // A node fails at an unknown moment of its Lease's period.
    const isWrong = (field: keyof Inputs): boolean =>
      changed.includes(field)
        ? Math.abs((inputs[field] ?? Infinity) - real[field]) > (field === "nodeMonitorGracePeriod" ? 10 : 2)
        : field in inputs;
    const wrong = [...Object.keys(own.inputs), ...own.differing, ...FIELDS.filter(isWrong), ...unexplained];
    return {
      isDecided: changed.length > 0,
      violations: wrong.length > 0 ? [{ wrong, own, assumed, real, inputs }] : [],
    };
  },
});
