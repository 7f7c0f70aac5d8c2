import { describe, expect, it } from "vitest";
import { wholeValue } from "../../src/base/units/quantity.ts";
import { assumedDisks } from "../../src/scenario/compile/assumed-disks.ts";
import { scenarioText } from "../cluster/applications/harness.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { app } from "../outages/company.ts";

const SMALL = { cpu: "4", memory: "8Gi" };
const DISK = { "ephemeral-storage": "1Gi" };
const REQUESTS = { requests: DISK };

/** Returns the sizes of the nodes' disks in GiB, and the number of assumptions about them. */
function disksOf(resources: object, pool: object, topology: object = {}, spec: object = {}) {
  const objects = app("web", 1, { pod: { containers: [{ name: "main", image: "web:1", resources }] } });
  const sites = [{ name: "site", centres: [{ name: "a", nodePools: [{ name: "w", count: 1, ...pool }] }] }];
  const whole = { topology: { sites, ...topology }, controlPlane: { managed: true }, ...spec };
  const { model, assumptions } = compiledOf(scenarioText(objects, whole));
  const sizes = model.topology.nodes.map(
    ({ allocatable }) => wholeValue(allocatable["ephemeral-storage"] ?? 0n) / 2 ** 30,
  );
  return [[...new Set(sizes)], assumedDisks(assumptions).length];
}

describe("the disk of a node pool", () => {
  it.each<[string, object, object, object, number, number]>([
    ["is assumed if a pod requests some", REQUESTS, { allocatable: SMALL }, {}, 100, 1],
    ["is assumed for a limit, which is also a request", { limits: DISK }, { allocatable: SMALL }, {}, 100, 1],
    ["is left out if nothing uses it", {}, { allocatable: SMALL }, {}, 0, 0],
    ["stays as stated", REQUESTS, { allocatable: { ...SMALL, "ephemeral-storage": "0" } }, {}, 0, 0],
    ["stays that of the machine type", REQUESTS, { instanceType: "m6i.large" }, {}, 17, 0],
    [
      "follows its size in topology.disks",
      REQUESTS,
      { allocatable: SMALL },
      { disks: [{ size: "20Gi" }] },
      18,
      1,
    ],
    ["is assumed if it fills up", {}, { allocatable: SMALL }, { disks: [{ used: "50%" }] }, 100, 1],
  ])("%s", (_, resources, pool, topology, size, assumptions) => {
    expect(disksOf(resources, pool, topology)).toEqual([[size], assumptions]);
  });

  it("is also that of the nodes that an autoscaler adds", () => {
    const groups = [{ name: "extra", min: 0, max: 2, template: { allocatable: SMALL } }];
    const spec = { autoscaling: { nodes: { groups } } };
    expect(disksOf(REQUESTS, { allocatable: SMALL, min: 1, max: 3 }, {}, spec)).toEqual([[100], 1]);
  });
});
