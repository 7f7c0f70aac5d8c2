/** Carries the settings of seatrial.yaml into the scenarios of the trials, which are replayed from another folder. */
import { present } from "../base/assert.ts";
import { isMapping } from "../base/units/plain-data.ts";
import { Problems } from "../kube/read/problems.ts";
import type { TextFile } from "../kube/read/texts.ts";
import { readYaml } from "../kube/read/yaml-reader.ts";
import { withoutDetection } from "../scenario/init/derived-rules.ts";
import type { ClusterFacts } from "../scenario/init/facts.ts";
import { mergedFields } from "../scenario/init/part.ts";
import { pathBeside } from "../scenario/paths.ts";
import type { ScenarioFields } from "../scenario/schema/scenario.ts";

export interface OwnFields {
  readonly fields: ScenarioFields;
  /** The files that `fields` refer to, with paths relative to the scenario. */
  readonly files: readonly TextFile[];
}

/** Replays are shared, so they get only those parts of the user's files that the trials read. */
export function ownFieldsOf(facts: ClusterFacts): OwnFields {
  const { cluster, document, from } = facts.own;
  const textOf = (path: string) =>
    present(from?.readFile(pathBeside(document?.file ?? "", path)), "the settings have compiled");
  const fields = structuredClone({ ...cluster, applications: withoutDetection(facts) });
  const { topology, controlPlane: { scheduler } = {}, applications } = fields;
  delete topology?.prices;
  if (scheduler?.configuration !== undefined) {
    const given = scheduler.configuration;
    const data = typeof given === "string" ? readYaml(textOf(given), given, new Problems())[0]?.data : given;
    // Extenders are not simulated, and their settings can hold a private key.
    const { extenders, ...simulated } = isMapping(data) ? data : {};
    if (isMapping(data)) scheduler.configuration = simulated;
    else delete scheduler.configuration;
  }
  const files = (applications.profiles ?? []).map((path, index) => ({
    path: `profiles/${index + 1}.yaml`,
    text: textOf(path),
  }));
  if (files.length > 0) applications.profiles = files.map(({ path }) => path);
  return { fields, files };
}

/** Merges the user's fields into the guessed ones. The user's calls replace the inferred ones. */
export function withOwnFields(guessed: ScenarioFields, own: ScenarioFields): ScenarioFields {
  const timings = [...(guessed.workload?.timings ?? []), ...(own.workload?.timings ?? [])];
  // `nodeAutoscalerPart` has already taken the user's autoscaling into account.
  const { autoscaling: _, ...others } = own;
  const network = own.network && { network: { ...guessed.network, ...own.network } };
  // `controlPlanePart` guesses no place for a control plane that the user has placed.
  const controlPlane =
    own.controlPlane &&
    mergedFields({ controlPlane: guessed.controlPlane ?? {} }, { controlPlane: own.controlPlane });
  const workload = { ...guessed.workload, ...own.workload, timings };
  return { ...guessed, ...others, ...network, ...controlPlane, workload };
}
