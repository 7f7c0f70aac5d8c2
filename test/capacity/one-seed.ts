import { beforeAll, vi } from "vitest";
import { LossSimulator } from "../../src/capacity/loss-simulator.ts";

/**
 * Lets the plans of a test file simulate only the scenario's own seed. A plan tries up to 23 others, within a budget of
 * events, and here the first run seems to use that up. proof.test.ts tests the other seeds.
 */
export function simulateOneSeed(): void {
  beforeAll(() => {
    const { findings } = LossSimulator.prototype;
    const spy = vi.spyOn(LossSimulator.prototype, "findings");
    spy.mockImplementation(async function (this: LossSimulator, lossCase) {
      return { ...(await findings.call(this, lossCase)), steps: Number.POSITIVE_INFINITY };
    });
    return () => spy.mockRestore();
  });
}
