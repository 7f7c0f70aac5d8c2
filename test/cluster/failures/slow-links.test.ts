/** Tests degraded links, and their effect on the API, etcd and user requests. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

function cluster(failures: string) {
  const compiled = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: slow }
spec:
  horizon: 10m
  topology:
    sites: [{ name: m, centres: [{ name: a }, { name: b }] }]
    links: [{ between: [a, b], oneWay: 2ms, loss: 0.01 }]
  failures: [${failures}]`);
  const { cluster } = clusterOf(compiled);
  const at = (minutes: number) => {
    cluster.sim.run(minutes * MINUTE);
    const { network } = cluster;
    return [network.latencyUs(0, 1), network.latencyUs(1, 0), network.roundTripLoss(0, 1) > 0.1];
  };
  return { at, cluster };
}

describe("a slow link", () => {
  it("multiplies the latency and adds packet loss, in one or both directions, until the repair", () => {
    const one = cluster("{ kind: slow, scope: { link: { from: a, to: b } }, latency: 10, at: 1m, for: 2m }");
    expect([one.at(0.5), one.at(2), one.at(4)]).toEqual([
      [2_000, 2_000, false],
      [20_000, 2_000, false],
      [2_000, 2_000, false],
    ]);
    const both = cluster("{ kind: slow, scope: { between: [a, b] }, loss: 80%, at: 1m, for: 2m }");
    expect([both.at(2), both.at(4)]).toEqual([
      [2_000, 2_000, true],
      [2_000, 2_000, false],
    ]);
  });

  it("combines two overlapping failures, and each repair undoes only its own", () => {
    const slow = (at: string, length: string, latency: number) =>
      `{ kind: slow, scope: { between: [a, b] }, latency: ${latency}, at: ${at}, for: ${length} }`;
    const { at } = cluster([slow("1m", "4m", 3), slow("2m", "1m", 5)].join(", "));
    expect([at(1.5), at(2.5), at(3.5), at(6)].map(([there]) => there)).toEqual([6_000, 30_000, 6_000, 2_000]);
  });

  it("lets the control plane write again after the repair, even if the latency exceeded etcd's timeouts", () => {
    const { cluster: own } = cluster(
      "{ kind: slow, scope: { between: [a, b] }, latency: 400, at: 2m, for: 3m }",
    );
    own.sim.run(3 * MINUTE);
    expect(own.network.latencyUs(0, 1)).toBeGreaterThan(0.5 * SECOND);
    own.sim.run(10 * MINUTE);
    expect([own.api.writable(0), own.api.writable(1)]).toEqual([true, true]);
  });
});

describe("published failure rates", () => {
  it("depend on what fails, and include a default repair time", () => {
    const { model } = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: rates }
spec:
  horizon: 365d
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 1, allocatable: { cpu: "1" } }] }, { name: b }] }] }
  failures:
    - { kind: power, scope: { eachNode: true }, timeToFailure: published }
    - { kind: linkDown, scope: { eachLink: true }, timeToFailure: published, for: 1m }`);
    expect(model.failures.map(({ occurrence, repairUs }) => [occurrence, repairUs?.kind])).toEqual([
      [
        {
          kind: "random",
          timeToFailureUs: { kind: "exponential", mean: 130 * 86_400 * SECOND },
          notBeforeUs: 0,
        },
        "logNormal",
      ],
      [
        {
          kind: "random",
          timeToFailureUs: { kind: "exponential", mean: 1710 * 3600 * SECOND },
          notBeforeUs: 0,
        },
        "constant",
      ],
    ]);
  });
});
