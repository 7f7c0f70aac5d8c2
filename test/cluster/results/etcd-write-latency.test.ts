import { describe, expect, it } from "vitest";
import { run } from "../requests/runs.ts";

function latencyMs(members: string, named = "primary: { metric: etcdWriteLatency }"): number | undefined {
  const { metrics } = run({
    nodes: [3, 0, 0],
    horizon: "70s",
    spec: [`controlPlane: { etcd: { members: { ${members} } } }`, named],
  });
  return metrics.find(({ metric }) => metric === "etcdWriteLatency")?.value;
}

describe("the metric etcdWriteLatency", () => {
  it("includes a round trip to another centre only if the majority needs one", () => {
    const [local = 0, spread = 0] = [latencyMs("a: 2, b: 1"), latencyMs("a: 1, b: 1, c: 1")];
    expect(local).toBeGreaterThan(0);
    // The default link within a site takes 1 ms each way.
    expect(spread - local).toBeGreaterThan(1);
    expect(spread - local).toBeLessThan(3);
  });

  it("is measured only if the scenario names it", () => {
    expect(latencyMs("a: 3", "")).toBeUndefined();
    expect(latencyMs("a: 3", "objectives: [{ metric: etcdWriteLatency, atMost: 10ms }]")).toBeLessThan(10);
  });
});
