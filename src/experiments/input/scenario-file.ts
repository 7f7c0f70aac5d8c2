/** Turns a scenario that a plan simulated into a file of its results folder, which `seatrial run` accepts. */

import type { TopologyTerms } from "../../base/topology-terms.js";
import { isDeepEqual } from "../../base/units/plain-data.js";
import { formatDuration } from "../../base/units/time.js";
import { Problems } from "../../kube/read/problems.js";
import { generatedDocument } from "../../kube/read/yaml-document.js";
import { withExplicitLoad } from "../../scenario/compile/compile.js";
import { DEFAULT_POLICY } from "../../scenario/compile/policies.js";
import { objectivesWithoutReplacedNames } from "../../scenario/failure-classes.js";
import { rulesForReducedCopy } from "../../scenario/init/derived-rules.js";
import { clusterFacts } from "../../scenario/init/facts.js";
import { reducedManifests } from "../../scenario/init/piped.js";
import type { ScenarioFields } from "../../scenario/schema/scenario.js";
import { type PortableScenario, portableText } from "../results/portable-scenario.js";
import { withFields } from "./derived-scenario.js";
import type { OpenedScenario } from "./open-scenario.js";
import { writtenSnapshot } from "./written-manifests.js";

/** The paths in the text are relative to `folder`. The file replaces every option but `--horizon` and `--traces`. */
export function scenarioText(
  opened: OpenedScenario,
  folder: string,
  terms: TopologyTerms | undefined,
): string {
  return portableText(portableScenario(opened, terms), folder);
}

export function portableScenario(opened: OpenedScenario, terms: TopologyTerms | undefined): PortableScenario {
  const scenario = withExplicitLoad(opened.parsed, opened.from);
  const { plan, ...spec } = {
    ...scenario.spec,
    ...objectivesWithoutReplacedNames(opened.parsed),
    ...fieldsOfOptions(opened),
    ...withoutCredentials({ ...opened, parsed: { ...opened.parsed, scenario } }),
  };
  return { file: opened.parsed.file, scenario: { ...scenario, spec }, terms };
}

function fieldsOfOptions({ parsed, options, policies: [chosen] }: OpenedScenario): ScenarioFields {
  const { seed, replications, warmUp, kubernetesVersion } = options;
  const own = parsed.scenario.spec.policies ?? [DEFAULT_POLICY];
  const isChosen = (policy: (typeof own)[number]): boolean =>
    (typeof policy === "string" ? policy : policy.name) === chosen?.name;
  // `seatrial run` uses the first policy. The others stay, because an actor can name them.
  const policies = [chosen?.written ?? own.filter(isChosen), own.filter((one) => !isChosen(one))].flat();
  return {
    ...(seed !== undefined && { seed }),
    ...(replications !== undefined && { replications }),
    ...(warmUp !== undefined && { warmUp: formatDuration(warmUp) }),
    ...(kubernetesVersion !== undefined && { kubernetesVersion }),
    ...(options.policy !== undefined && { policies }),
  };
}

/** The file refers to the manifests, but it has to copy inline objects. They are reduced like every other copy. */
function withoutCredentials({ parsed, from }: OpenedScenario): ScenarioFields {
  const { spec } = parsed.scenario;
  const owners = [spec, ...(spec.clusters ?? [])];
  if (owners.every(({ workload }) => (workload?.objects ?? []).length === 0)) return {};
  const derived = (spec.clusters?.map(({ name }) => name) ?? [undefined]).flatMap((cluster) => {
    const snapshot = writtenSnapshot(parsed, from, new Problems(), cluster);
    return rulesForReducedCopy(clusterFacts(snapshot, { cluster: spec, document: parsed.document, from }));
  });
  const distinct = new Map(derived.map((rule) => [JSON.stringify(rule), rule]));
  const rules = [...(spec.applications?.rules ?? []), ...distinct.values()];
  const reduced = <Owner extends (typeof owners)[number]>(owner: Owner): Owner => {
    const documents = owner.workload?.objects?.map((data) => generatedDocument(parsed.file, data));
    return documents
      ? { ...owner, workload: { ...owner.workload, objects: reducedManifests(documents) } }
      : owner;
  };
  const { workload } = reduced(spec);
  return {
    ...(workload && { workload }),
    ...(spec.clusters && { clusters: spec.clusters.map(reduced) }),
    ...(derived.length > 0 && { applications: { ...spec.applications, rules } }),
  };
}

/** Gives a written scenario the inline objects of the user's again, from which its doubts are found. */
export function withWholeObjects(written: OpenedScenario, { parsed }: OpenedScenario): OpenedScenario {
  const { objects = [] } = parsed.scenario.spec.workload ?? {};
  const { scenario } = written.parsed;
  const reduced = reducedManifests(objects.map((data) => generatedDocument(parsed.file, data)));
  if (objects.length === 0 || !isDeepEqual(reduced, scenario.spec.workload?.objects)) return written;
  return {
    ...written,
    parsed: { ...written.parsed, scenario: withFields(scenario, { workload: { objects } }) },
  };
}
