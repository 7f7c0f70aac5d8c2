/** Closer looks at the first run of the first policy: why pods wait at a moment, and who takes a node for what. */

import { explainPendingAt, type InspectedRun, nodeViews } from "../../analysis/inspect/run-state.js";
import { SECOND } from "../../base/units/time.js";
import { NO_FILES, withTexts } from "../../kube/read/texts.js";
import { explanationsText } from "../../report/terminal/explanations.js";
import { lanesOfSights } from "./beliefs.js";
import type { EngineReply, EngineRequest, Folder, RunChoice } from "./messages.js";
import { compiledStudy, type Mistaken } from "./run.js";

/** Characters of a line, as in a terminal that is not narrow. */
const WIDTH = 120;

export function explainMoment({
  folder,
  choice,
  atSeconds,
}: EngineRequest & { readonly kind: "explain" }): EngineReply {
  const played = playedIn(folder, choice);
  if ("kind" in played) return played;
  const explanations = explainPendingAt(played, Math.round(atSeconds * SECOND));
  return { kind: "explained", text: explanationsText(explanations, WIDTH) };
}

export async function believeNode({
  folder,
  choice,
  node: name,
}: EngineRequest & { readonly kind: "nodeViews" }): Promise<EngineReply> {
  const played = playedIn(folder, choice);
  if ("kind" in played) return played;
  return { kind: "lanes", lanes: lanesOfSights(await nodeViews(played, name)) };
}

function playedIn({ path, files }: Folder, choice: RunChoice): InspectedRun | Mistaken {
  const compiled = compiledStudy(path, withTexts(NO_FILES, "", files), choice);
  if ("kind" in compiled) return compiled;
  const { model, policies } = compiled.study;
  const [policy] = policies;
  return policy === undefined
    ? { kind: "invalid", lines: ["there is no policy"] }
    : { model, policy, replication: 0 };
}
