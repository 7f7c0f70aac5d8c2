/** Small routed networks, which run without nodes and with a managed control plane unless a test adds its own. */
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

export const TRIANGLE = {
  sites: [{ name: "site", centres: [{ name: "a" }, { name: "b" }, { name: "c" }] }],
  links: [
    { between: ["a", "b"], oneWay: "1ms", bandwidth: "10Gbit/s" },
    { between: ["a", "c"], oneWay: "10ms", bandwidth: "1Gbit/s" },
    { between: ["b", "c"], oneWay: "20ms", bandwidth: "100MB/s" },
  ],
};

export function scenarioText(topology: object, failures: readonly object[], more: object = {}): string {
  const spec = { horizon: "1h", warmUp: "0s", controlPlane: { managed: true }, topology, failures, ...more };
  return JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "routed" },
    spec,
  });
}

export function linkDown(between: string, at: string, more: object = {}): object {
  return { kind: "linkDown", scope: { between: [...between] }, at, ...more };
}

export function routed(
  routing: object | undefined,
  failures: readonly object[],
  topology: object = TRIANGLE,
  more = {},
) {
  const compiled = compiledOf(scenarioText({ ...topology, routing }, failures, more));
  const start = (replication = 0) => {
    const { cluster } = clusterOf(compiled, replication);
    const { sim, network } = cluster;
    return {
      cluster,
      network,
      at(seconds: number): typeof network {
        sim.run(seconds * SECOND);
        return network;
      },
      /** Returns the states of the traffic from a to b until this time, each with the second at which it began. */
      course(untilSeconds: number, [from, to] = [0, 1]): [number, string][] {
        const stateOf = (): string => {
          if (network.isCut(from, to)) return "cut";
          return network.carries(from, to) ? `${network.latencyUs(from, to) / MILLISECOND}ms` : "waits";
        };
        const changes: [number, string][] = [];
        let state = stateOf();
        sim.observe(() => {
          const before = state;
          state = stateOf();
          if (state !== before) changes.push([sim.now / SECOND, state]);
        });
        sim.run(untilSeconds * SECOND);
        return changes;
      },
    };
  };
  return { ...start(), start, compiled };
}
