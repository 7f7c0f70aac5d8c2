/** A healed network partition, compared with measurements of real clusters (docs/validation/control-plane.md). */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, threeCentresScenario } from "../scenarios.ts";

describe("a link that heals after a long partition", () => {
  it("carries traffic again within 30 s, however long the partition lasted (measured: 9 to 16 s after 100 and 150 s)", () => {
    for (const minutes of [2, 20, 60]) {
      const compiled = threeCentresScenario(
        `    - { kind: isolate, scope: { centre: remote-dr }, at: 2m, for: ${minutes}m }`,
        { horizon: `${minutes + 10}m`, nodes: 1, replicas: 1 },
      );
      const { cluster } = clusterOf(compiled, 0, false);
      const healed = (2 + minutes) * MINUTE;
      cluster.sim.run(healed - 1);
      expect(cluster.network.connected(2, 0)).toBe(false);
      cluster.sim.run(healed + 27 * SECOND);
      expect(cluster.network.connected(2, 0), `after ${minutes} min`).toBe(true);
    }
  });
});
