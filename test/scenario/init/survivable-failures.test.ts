/** Tests which failures the objective of a generated scenario covers. */
import { expect, it } from "vitest";
import { LABEL_RACK } from "../../../src/topology/topology.ts";
import { init } from "./fixtures.ts";

/** Each place is `region/zone` or `region/zone/rack`. */
function nodesIn(places: string) {
  return places.split(" ").map((place, index) => {
    const [region, zone, rack] = place.split("/");
    const labels = {
      "topology.kubernetes.io/region": region,
      "topology.kubernetes.io/zone": zone,
      ...(rack && { [LABEL_RACK]: rack }),
    };
    const status = { allocatable: { cpu: "4", memory: "8Gi", pods: "110" } };
    return { apiVersion: "v1", kind: "Node", metadata: { name: `n${index}`, labels }, status };
  });
}

it.each([
  ["eu/a eu/a", "anyNode", "node-lost"],
  ["eu/a/1 eu/a/1 eu/a/2", "anyNode, anyRack", "node-lost rack-lost"],
  ["eu/a eu/b", "anyNode, anyZone", "zone-lost node-lost"],
  ["eu/a eu/b eu/c", "anyNode, anyZone, anyLink", "zone-lost node-lost link-down"],
  ["eu/a eu/b us/c", "anyNode, anyZone, anyRegion, anyLink", "zone-lost node-lost region-eu-lost link-down"],
])("Nodes in %s give an objective under %s, and a failure of each class", (places, under, failures) => {
  const { text = "" } = init(nodesIn(places)).find(({ path }) => path === "scenario.yaml") ?? {};
  expect(text).toContain(`under: [${under}]`);
  expect(text.match(/(?<=name: )[\w-]+(?=, kind: (?:power|linkDown))/g)?.join(" ")).toBe(failures);
});
