/** Closer looks at the first run of the first policy: why pods wait at a moment, and who takes a node for what. */

import { PlacementCluster } from "../../analysis/snapshot/cluster.js";
import { Explainer } from "../../analysis/snapshot/explain.js";
import { explanationText } from "../../analysis/snapshot/explanation-text.js";
import { SECOND } from "../../base/units/time.js";
import type { PolicyModel, StudyModel } from "../../cluster/model.js";
import { nodeSights } from "../../cluster/node-views/node-sights.js";
import { objectsAt } from "../../cluster/store/objects-at.js";
import { NO_FILES, withTexts } from "../../kube/read/texts.js";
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
  const { model, policy } = played;
  const objects = objectsAt(model, policy, 0, Math.round(atSeconds * SECOND));
  const cluster = PlacementCluster.of(objects, { profiles: policy.profiles, volumes: true });
  const texts = new Explainer(cluster).explainPending().map((one) => explanationText(one, WIDTH));
  return { kind: "explained", text: texts.length === 0 ? "no pod is pending" : texts.join("\n\n") };
}

export function believeNode({
  folder,
  choice,
  node: name,
}: EngineRequest & { readonly kind: "believe" }): EngineReply {
  const played = playedIn(folder, choice);
  if ("kind" in played) return played;
  const { model, policy } = played;
  const node = model.topology.nodes.findIndex((one) => one.name === name);
  if (node < 0) return { kind: "mistakes", lines: [`there is no node ${name}`] };
  return { kind: "believed", lanes: lanesOfSights(nodeSights(model, policy, node, 0)) };
}

function playedIn(
  { path, files }: Folder,
  choice: RunChoice,
): { readonly model: StudyModel["model"]; readonly policy: PolicyModel } | Mistaken {
  const compiled = compiledStudy(path, withTexts(NO_FILES, "", files), choice);
  if ("kind" in compiled) return compiled;
  const { model, policies } = compiled.study;
  const [policy] = policies;
  return policy === undefined ? { kind: "mistakes", lines: ["there is no policy"] } : { model, policy };
}
