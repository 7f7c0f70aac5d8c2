import { beforeAll } from "vitest";
import { HISTORIES } from "../../src/placement/sampling/histories.js";

/**
 * Lets the challenges of a test file, or of a `describe`, sample only the placements of a new cluster. Upgrades and
 * outages take most of the time of a sampling, and challenge.slow.test.ts tests them.
 */
export function sampleNoHistory(): void {
  beforeAll(() => {
    // A spy would keep the cluster of each sample in memory.
    const original = { ...HISTORIES };
    for (const history of Object.keys(original))
      if (history !== "new") Object.assign(HISTORIES, { [history]: () => {} });
    return () => {
      Object.assign(HISTORIES, original);
    };
  });
}
