/**
 * Inspects the first run of the first policy: why pods are Pending at a given time, and how each component
 * sees a node.
 */

import { explainPendingAt, type InspectedRun, nodeViews } from "../../analysis/inspect/run-state.js";
import { SECOND } from "../../base/units/time.js";
import { NO_FILES, withTexts } from "../../kube/read/texts.js";
import { explanationsText } from "../../report/terminal/explanations.js";
import { lanesOfViews } from "./lanes.js";
import type { EngineReply, EngineRequest, Folder, RunChoice } from "./messages.js";
import { compiledStudy, type InvalidInput } from "./run.js";

/** The line width of explanations, in characters. */
const WIDTH = 120;

export function explainAt({
  folder,
  choice,
  atSeconds,
}: EngineRequest & { readonly kind: "explain" }): EngineReply {
  const inspected = inspectedRun(folder, choice);
  if ("kind" in inspected) return inspected;
  const explanations = explainPendingAt(inspected, Math.round(atSeconds * SECOND));
  return { kind: "explained", text: explanationsText(explanations, WIDTH) };
}

export async function inspectNode({
  folder,
  choice,
  node: name,
}: EngineRequest & { readonly kind: "nodeViews" }): Promise<EngineReply> {
  const inspected = inspectedRun(folder, choice);
  if ("kind" in inspected) return inspected;
  return { kind: "lanes", lanes: lanesOfViews(await nodeViews(inspected, name)) };
}

function inspectedRun({ path, files }: Folder, choice: RunChoice): InspectedRun | InvalidInput {
  const compiled = compiledStudy(path, withTexts(NO_FILES, "", files), choice);
  if ("kind" in compiled) return compiled;
  const { model, policies } = compiled.study;
  const [policy] = policies;
  return policy === undefined
    ? { kind: "invalid", lines: ["there is no policy"] }
    : { model, policy, replication: 0 };
}
