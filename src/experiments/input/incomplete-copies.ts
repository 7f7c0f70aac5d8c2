/**
 * Keeps a written scenario from a PASS that its original may not get.
 *
 * A copy of manifests is reduced, because they can hold credentials. It can therefore lack something that the simulation
 * took from a variable or a ConfigMap. Such a copy gets an object that stands for what is missing. That object is not
 * simulated (kube/read/unmodelled.ts), which turns a PASS into a WARN.
 *
 * For example, kubeadm's ConfigMap says that every kubelet uses the API server of one node. A copy lacks that text, and its
 * kubelets would use any API server.
 */

import { isDeepEqual } from "../../base/units/plain-data.ts";
import { Problems } from "../../kube/read/problems.ts";
import { reducedModel } from "../../kube/read/reduce/reduce-model.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { SCENARIO_API_VERSION } from "../../scenario/api-version.ts";
import type { Scenario, ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { PortableScenario } from "../results/portable-scenario.ts";
import { compileOpened, type OpenedScenario } from "./open-scenario.ts";

export const MISSING_SOURCE = placeholderObject("MissingSource", "remote-chart-or-base");
export const MISSING_SETTINGS = placeholderObject("MissingSettings", "variables-or-files");

function placeholderObject(kind: string, name: string) {
  return { apiVersion: SCENARIO_API_VERSION, kind, metadata: { name } };
}

/** Returns the copy of `original`, with {@link MISSING_SETTINGS} unless both are simulated alike. */
export function markedIfIncomplete(copy: PortableScenario, original: OpenedScenario): PortableScenario {
  const inlineObjects = ({ spec }: Scenario) => ownersIn(spec).map(({ workload }) => workload?.objects);
  if (isDeepEqual(inlineObjects(copy.scenario), inlineObjects(original.parsed.scenario))) return copy;
  const isExact = isDeepEqual(modelOfCopy(copy, original), comparableModel(original));
  return isExact ? copy : markedAsIncomplete(copy);
}

export function markedAsIncomplete(copy: PortableScenario): PortableScenario {
  const { spec } = copy.scenario;
  const first = ownersIn(spec).find(({ workload }) => workload?.objects !== undefined);
  const marked = <Owner extends Pick<ScenarioSpec, "workload">>(owner: Owner): Owner => {
    if (owner !== first) return owner;
    const objects = [...withoutMissingSettings(owner.workload?.objects), MISSING_SETTINGS];
    return { ...owner, workload: { ...owner.workload, objects } };
  };
  const clusters = spec.clusters && { clusters: spec.clusters.map(marked) };
  return { ...copy, scenario: { ...copy.scenario, spec: { ...marked(spec), ...clusters } } };
}

export function withoutMissingSettings<Item>(objects: readonly Item[] = []): Item[] {
  return objects.filter((object) => !isDeepEqual(object, MISSING_SETTINGS));
}

function ownersIn(spec: ScenarioSpec): Pick<ScenarioSpec, "workload">[] {
  return [spec, ...(spec.clusters ?? [])];
}

/** Returns the {@link comparableModel} of a copy, with the files and the options of its original. */
export function modelOfCopy({ scenario }: PortableScenario, original: OpenedScenario): unknown {
  return comparableModel({ ...original, parsed: { ...original.parsed, scenario, written: undefined } });
}

/** It includes the evidence, and leaves out the order of the objects and applications, and the text that only a user's own policy can read. */
export function comparableModel(opened: OpenedScenario): unknown {
  const { model, evidence } = compileOpened({ ...opened, policies: [] }, [], new Problems())?.compiled ?? {};
  // A copy states the effect of such a setting in a rule, but not its name.
  const applications = (model?.applications ?? []).map(
    ({ noFailoverSetting: _, ...application }) => application,
  );
  return reducedModel(
    model && {
      ...model,
      evidence,
      objects: Object.fromEntries(Map.groupBy(model.objects, subjectOf)),
      applications: Object.fromEntries(Map.groupBy(applications, ({ name }) => name)),
    },
    KNOWN_PRODUCTS,
  );
}
