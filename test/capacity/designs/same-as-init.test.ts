/** `init --sites` and `plan --layouts` have one generator, so a design is the same scenario in both. */

import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { basisOf } from "../../../src/capacity/designs/basis.ts";
import { candidatesOf } from "../../../src/capacity/designs/candidates.ts";
import { controlPlanes, modelOfDesign, scenarioOf } from "../../../src/capacity/designs/design-scenario.ts";
import { goalOf, objectivesOf } from "../../../src/capacity/designs/goal.ts";
import { currentCounts } from "../../../src/capacity/pools.ts";
import { clustersOf } from "../../../src/cluster/model/clusters.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import { compileAndValidate, openScenario } from "../../../src/experiments/input/open-scenario.ts";
import { sketchOf } from "../../../src/report/layout-sketch.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { studyOf, THREE_CENTRES, tableWith } from "../../scenario/init/generated-study.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

// The times differ from the placeholders, so that a file which had copied those would differ too.
const { files, text } = studyOf(THREE_CENTRES, tableWith("patroni"));
// The standby has one time of its own, for which a plan takes that of a promotion.
for (const file of files) workspace.write(file.path, file.text.replace("&relax 4m", "&relax 3m"));
workspace.write(
  "scenario.yaml",
  text.replace("after: 25m", "after: 7m").replace("&promote 4m", "&promote 3m"),
);

const open = (file: string) => openScenario(join(workspace.folder, file), {}, "first");

/** The two commands give their runbooks different names, and so a different order. */
function designIn(model: Model) {
  return {
    sketch: sketchOf(model),
    nodes: model.topology.nodes.map(({ name }) => name),
    objects: clustersOf(model).map((cluster) => cluster.model.objects),
    applications: model.applications,
    entryPoints: model.network.entryPoints,
    runbooks: model.actors
      .map(({ name, ...runbook }) => JSON.stringify(runbook))
      .sort()
      .map((runbook) => JSON.parse(runbook)),
  };
}

describe("A design that init writes", () => {
  it.each([
    // Three centres have 2 nodes at 0.2 each, and each cluster has 3 machines at 0.1.
    ["standby.yaml", "warmStandby", 4, 6 * 0.2 + 6 * 0.1],
    // Each centre has 2 more nodes for the three replicas of its cluster.
    ["cluster-per-centre.yaml", "clusterPerCentre", 3, 12 * 0.2 + 9 * 0.1],
  ])(
    "in %s is the plan's %s on the same nodes, and has the same price",
    async (file, layout, replicas, price) => {
      const opened = await open(file);
      const written = (await compileAndValidate(opened)).compiled.model;
      const study = await open("scenario.yaml");
      const { scenario } = study.parsed;
      const spec = { ...scenario.spec, topology: opened.parsed.scenario.spec.topology };
      const basis = await basisOf({ ...study, parsed: { ...study.parsed, scenario: { ...scenario, spec } } });
      const goal = goalOf(basis, await objectivesOf(basis), 1);
      const design = present(
        candidatesOf(basis, goal).designs.find(
          ({ layout: name, stores: [db] }) =>
            name === layout && db?.replication === "nearest" && db.replicas === replicas,
        ),
        "the plan tries the design",
      );
      const standing = currentCounts(opened.parsed.scenario);
      const planned = await modelOfDesign(scenarioOf(design, { standing, added: {} }, basis, goal), basis);
      expect(designIn(written)).toEqual(designIn(planned));
      expect(written.actors.map(({ steps }) => steps.length)).not.toEqual([]);

      const ofNodes = Object.entries(standing).reduce(
        (sum, [pool, count]) => sum + count * present(basis.prices[pool], "a pool has a price"),
        0,
      );
      const ofMachines = controlPlanes(design, basis) * present(basis.controlPlanePrice, "the study has it");
      expect(ofNodes + ofMachines).toBeCloseTo(price);
      expect(sketchOf(written).pricePerHour).toBeCloseTo(price);
    },
  );
});
