/** Answers questions about one run: why pods are Pending at a given time, and how each component sees a node. */

import { assert, present } from "../../base/assert.ts";
import { SECOND } from "../../base/units/time.ts";
import { explanationsText } from "../../report/terminal/explanations.ts";
import { explainPendingAt, type InspectedRun, nodeViews } from "../../snapshot/queries/run-state.ts";
import { openFolder } from "./experiment.ts";
import type { EngineReply, RunReference } from "./messages.ts";
import { viewLanes } from "./view-lanes.ts";

/** The line width of explanations, in characters. */
const WIDTH = 120;

export async function explainAt(run: RunReference, atSeconds: number): Promise<EngineReply> {
  const explanations = explainPendingAt(await inspectedRun(run), Math.round(atSeconds * SECOND));
  return { kind: "explained", text: explanationsText(explanations, WIDTH) };
}

export async function inspectNode(run: RunReference, node: string): Promise<EngineReply> {
  const inspected = await inspectedRun(run);
  return {
    kind: "lanes",
    lanes: viewLanes(await nodeViews(inspected, node), inspected.model.horizonUs / SECOND),
  };
}

async function inspectedRun({
  folder,
  choice,
  policy: name,
  replication,
}: RunReference): Promise<InspectedRun> {
  const simulation = (await openFolder(folder, choice)).plan.simulation(0);
  assert(simulation.kind === "cluster", "only the runs of a scenario are replayed");
  const policy = simulation.policies.find((one) => one.name === name);
  return { model: simulation.model, policy: present(policy, "the replayed policy has run"), replication };
}
