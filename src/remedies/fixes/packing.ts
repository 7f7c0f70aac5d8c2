/**
 * Lets kube-scheduler prefer the fullest node, as "Resource Bin Packing" in the Kubernetes documentation describes. That
 * changes only a score, so every required rule holds as before.
 */

import { listAt, mappingAt } from "../../base/units/plain-data.ts";
import { DEFAULT_SCHEDULER_NAME } from "../../policies/profiles.ts";
import { EMPTY_CONFIGURATION } from "../../scenario/schema/scheduler.ts";
import { configurationFile } from "../../scenario/tuning-settings.ts";
import { questionFor } from "../safety.ts";
import { itemsAt } from "../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { scenarioOnlyStep } from "./manual-steps.ts";

const [PLUGIN, STRATEGY] = ["NodeResourcesFit", "MostAllocated"];
const SCHEDULER = ["controlPlane", "scheduler"];

export const FIXES = defineFixes({
  packing: { rank: RANK.setting, alternatives: [[proposePacking]] },
});

function proposePacking({ files, model }: Situation): ReturnType<Proposal> {
  const written = files.field([...SCHEDULER, "configuration"]) ?? EMPTY_CONFIGURATION;
  const { parsed, from } = files.opened;
  // A patch cannot reach the file of a configuration, so the scenario gets a changed copy.
  const configuration = mappingAt(
    typeof written === "string" ? configurationFile(parsed, written, from)?.data : written,
  );
  if (typeof written === "string" && listAt(configuration, "extenders").length > 0)
    return { obstacle: "A scheduler configuration with extenders can hold keys, so it is not copied." };

  const listed = itemsAt(configuration, ["profiles"]);
  const profiles = listed.length > 0 ? listed : [{ schedulerName: DEFAULT_SCHEDULER_NAME }];
  const profile = profiles.find(
    ({ schedulerName = DEFAULT_SCHEDULER_NAME }) => schedulerName === DEFAULT_SCHEDULER_NAME,
  );
  const entries = itemsAt(profile, ["pluginConfig"]);
  const entry = entries.find(({ name }) => name === PLUGIN);
  const scoring = mappingAt(entry, "args", "scoringStrategy");
  // Any other strategy is the user's own choice of how to pack.
  if (profile === undefined || (scoring.type ?? "LeastAllocated") !== "LeastAllocated") return undefined;

  const args = { ...mappingAt(entry, "args"), scoringStrategy: { ...scoring, type: STRATEGY } };
  const pluginConfig = [...entries.filter((other) => other !== entry), { name: PLUGIN, args }];
  const packing = profiles.map((other) => (other === profile ? { ...profile, pluginConfig } : other));
  const isManaged = (model.clusters?.map((cluster) => cluster.model) ?? [model]).some(
    ({ controlPlane }) => controlPlane?.isManaged,
  );
  return {
    of: "scheduler/kube-scheduler",
    summary: `scoringStrategy LeastAllocated -> ${STRATEGY}`,
    edits: files.set(SCHEDULER, { configuration: { ...configuration, profiles: packing } }),
    caveats: ["Nodes then fill one after the other, so the loss of one takes more pods."],
    questions: isManaged
      ? [questionFor("Can you configure kube-scheduler?", "The control plane is managed.", true)]
      : [],
    manualSteps: [
      scenarioOnlyStep("Add this profile to the --config of kube-scheduler, and then restart the workloads"),
    ],
  };
}
