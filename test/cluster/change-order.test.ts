/** Tests that changes to one object apply in the order in which they were made, although their API requests race. */
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { SECOND } from "../../src/base/units/time.ts";
import { deployment } from "../app/cli/harness.ts";
import { clusterOf, compiledOf } from "./scenarios.ts";

const REPLICATIONS = [0, 1, 2, 3, 4, 5];

/** Returns the store of each replication after 90 s. */
function storesWith({
  rollouts = [],
  ...spec
}: {
  rollouts?: object[];
  actors?: object[];
  failures?: object[];
}) {
  const nodePools = [{ name: "web", count: 1, allocatable: { cpu: "8", memory: "8Gi" } }];
  const topology = { sites: [{ name: "here", centres: [{ name: "a", nodePools }] }] };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "order" },
    spec: {
      horizon: "90s",
      warmUp: "0s",
      topology,
      workload: { manifests: ["web.yaml"], rollouts },
      ...spec,
    },
  };
  const compiled = compiledOf(stringify(scenario), { "web.yaml": deployment(1) });
  return REPLICATIONS.map((replication) => {
    const { cluster } = clusterOf(compiled, replication, false);
    cluster.sim.run(90 * SECOND);
    return cluster.store;
  });
}

function rollout(replicas: number, at = "30s") {
  return { at, deployment: "default/web", change: { replicas } };
}

function actor(step: object, index: number) {
  return { name: `ops-${index}`, at: "30s", do: [step] };
}

function scaling(replicas: number) {
  return { scale: { of: "deployment/default/web", replicas } };
}

describe("in every run, the last change wins", () => {
  const outage = { kind: "power", scope: { centre: "a" }, at: "25s", for: "15s" };
  it.each([
    ["among rollouts at one time", { rollouts: [rollout(5), rollout(4), rollout(2)] }],
    ["among actors at one time", { actors: [5, 4, 2].map(scaling).map(actor) }],
    ["if an actor follows a rollout", { rollouts: [rollout(5)], actors: [actor(scaling(2), 0)] }],
    [
      "among rollouts that wait for the API",
      { rollouts: [rollout(5, "30.5s"), rollout(2, "31.4s")], failures: [outage] },
    ],
  ])("%s", (_, spec) => {
    expect(storesWith(spec).map((store) => store.deployment(0).replicas)).toEqual(REPLICATIONS.map(() => 2));
  });

  it("among the changes to a node", () => {
    const node = { node: "a-web-0" };
    const stores = storesWith({ actors: [{ cordon: node }, { uncordon: node }].map(actor) });
    expect(stores.map((store) => store.node(0).unschedulable)).toEqual(REPLICATIONS.map(() => false));
  });
});
