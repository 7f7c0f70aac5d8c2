/** idle-fast-forward.slow.test.ts compares more scenarios, and those with the members of etcd. */
import { describe, expect, it } from "vitest";
import { expectSameAsReference, smallCluster, traced } from "./idle-scenarios.ts";

describe("idle fast-forward of leader election, monitor passes and pod garbage collection", () => {
  it.each([1, 2, 3, 4, 5])("keeps all other events and their order (seed %i)", (seed) => {
    expect(expectSameAsReference(seed).length).toBeGreaterThan(50);
  });

  const controlPlane = { apiServers: { a: 1, b: 1, c: 1 }, etcd: { external: true } };

  it.each(["60s", "61s", "62s"])(
    "keeps the order of two leaders that lose their leases together after %s",
    (at) => {
      const failures = ["a", "b", "c"].map((centre) => ({
        kind: "crash",
        scope: { apiServer: `kube-apiserver-${centre}-0` },
        at,
        for: "1m",
      }));
      const scenario = smallCluster({ horizon: "5m", controlPlane, failures });
      const [fast, reference] = [traced(scenario, "fast"), traced(scenario, "reference")];
      expect(fast.sequence).toEqual(reference.sequence);
      expect(fast.sequence.filter((event) => event.includes("elector-restart"))).toHaveLength(2);
      expect(fast.run).toEqual(reference.run);
    },
  );

  const from10m = (kind: string, scope: object) => [{ kind, scope, at: "10m" }];
  it.each([
    ["nothing fails", []],
    ["a node stays down", from10m("power", { node: "b-web-0" })],
    ["a node stays NotReady", from10m("notReady", { node: "b-web-0" })],
    ["the leaders' centre stays isolated", from10m("isolate", { centre: "a" })],
    [
      "an unhealthy zone stops evictions",
      [0, 1, 2].flatMap((nth) => from10m("power", { node: `b-web-${nth}` })),
    ],
  ])("handles few timer events in a day in which %s", (_, failures) => {
    // Without fast-forward, a day has about 230,000 timer events.
    expect(traced(smallCluster({ horizon: "1d", controlPlane, failures }), "fast").timerCount).toBeLessThan(
      200,
    );
  });
});
