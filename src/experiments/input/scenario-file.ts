/** Turns a scenario that a plan simulated into a file of its results folder, which `seatrial run` accepts. */

import type { TopologyTerms } from "../../base/topology-terms.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { formatDuration } from "../../base/units/time.ts";
import { readDocuments } from "../../kube/read/json-documents.ts";
import { Problems } from "../../kube/read/problems.ts";
import { generatedDocument } from "../../kube/read/yaml-document.ts";
import { hasOwnObjects } from "../../scenario/compile/cluster-specs.ts";
import { withExplicitLoad } from "../../scenario/compile/compile.ts";
import { DEFAULT_POLICY } from "../../scenario/compile/policies.ts";
import { hiddenSettingsToCopy } from "../../scenario/evidence/hidden-settings.ts";
import { type InferredCall, inferCalls } from "../../scenario/evidence/infer-calls.ts";
import { waitsIn } from "../../scenario/evidence/init-waits.ts";
import { type InitWait, withNamedServices } from "../../scenario/evidence/named-services.ts";
import { serviceGraph } from "../../scenario/evidence/service-graph.ts";
import { objectivesWithoutReplacedNames } from "../../scenario/failure-classes.ts";
import { rulesForReducedCopy } from "../../scenario/init/derived-rules.ts";
import { type ClusterFacts, clusterFacts } from "../../scenario/init/facts.ts";
import { reducedManifests } from "../../scenario/init/piped.ts";
import { mapPaths, pathBeside, relativePath } from "../../scenario/paths.ts";
import type { WrittenSource } from "../../scenario/schema/check-sources.ts";
import {
  type Scenario,
  type ScenarioFields,
  type ScenarioSpec,
  scenarioSchema,
} from "../../scenario/schema/scenario.ts";
import { type PortableScenario, portableText } from "../results/portable-scenario.ts";
import { withFields } from "./derived-scenario.ts";
import { markedIfIncomplete, withGapsOf, withoutMarkers } from "./incomplete-copies.ts";
import type { OpenedScenario } from "./open-scenario.ts";
import { inlineCopies, manifestInputs, writtenSnapshot } from "./written-manifests.ts";

/** The paths in the text are relative to `folder`. The file replaces every option but `--horizon` and `--traces`. */
export function scenarioText(
  opened: OpenedScenario,
  folder: string,
  terms: TopologyTerms | undefined,
): string {
  return portableText(markedIfIncomplete(portableScenario(opened, terms), opened), folder);
}

/**
 * It has copies of the charts and overlays that `isCopied` selects, and refers to the others. `original` is the scenario whose gaps
 * it gets, if `opened` has some copies already.
 */
export function portableScenario(
  opened: OpenedScenario,
  terms: TopologyTerms | undefined,
  { isCopied = maySetCredential, original = opened } = {},
): PortableScenario {
  const scenario = withCopiedSources(withExplicitLoad(opened.parsed, opened.from), opened, isCopied);
  const { plan, ...spec } = {
    ...scenario.spec,
    ...objectivesWithoutReplacedNames(opened.parsed),
    ...fieldsOfOptions(opened),
    ...withoutCredentials({ ...opened, parsed: { ...opened.parsed, scenario } }),
  };
  return withGapsOf(original, { file: opened.parsed.file, scenario: { ...scenario, spec }, terms });
}

/** A number below this limit, such as a count of replicas, is too short for a password. */
const HARMLESS_NUMBER_LIMIT = 1000;

/** Which values of a chart are secret cannot be told from their names, so any text in `set` may be. */
function maySetCredential({ set }: WrittenSource): boolean {
  const mayBeSecret = (value: unknown): boolean => {
    if (typeof value === "object" && value !== null) return Object.values(value).some(mayBeSecret);
    if (typeof value === "number") return value >= HARMLESS_NUMBER_LIMIT;
    return Boolean(value) && value !== true;
  };
  return mayBeSecret(set);
}

/** Inline objects are created last. Copies of the later entries keep the order, and with it the placements of a seed. */
function withCopiedSources(
  scenario: Scenario,
  { parsed: { file }, from }: OpenedScenario,
  isCopied: (entry: WrittenSource) => boolean,
): Scenario {
  const copying = <Owner extends Pick<ScenarioSpec, "workload">>(owner: Owner): Owner => {
    const { manifests = [], objects = [] } = owner.workload ?? {};
    const first = manifests.findIndex((entry) => typeof entry !== "string" && isCopied(entry));
    if (first < 0) return owner;
    const kept = manifests.slice(0, first);
    const inputs = manifestInputs(manifests, file, from).slice(manifestInputs(kept, file, from).length);
    const documents = inputs.flatMap((input) =>
      typeof input === "string" ? [...readDocuments(input, from, new Problems())] : input.documents,
    );
    const copies = [...inlineCopies(documents), ...objects];
    return {
      ...owner,
      workload: { ...owner.workload, manifests: first > 0 ? kept : undefined, objects: copies },
    };
  };
  const { clusters } = scenario.spec;
  return {
    ...scenario,
    spec: { ...copying(scenario.spec), ...(clusters && { clusters: clusters.map(copying) }) },
  };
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
  const clusters = spec.clusters?.map(({ name }) => name) ?? [undefined];
  const facts = clusters.map((cluster) =>
    clusterFacts(writtenSnapshot(parsed, from, new Problems(), cluster), {
      cluster: spec,
      document: parsed.document,
      from,
    }),
  );
  const derived = facts.flatMap((ofCluster) => rulesForReducedCopy(ofCluster));
  const distinct = new Map(derived.map((rule) => [JSON.stringify(rule), rule]));
  const rules = [...(spec.applications?.rules ?? []), ...distinct.values()];
  const reduced = <Owner extends (typeof owners)[number]>(
    owner: Owner,
    ofOwner: readonly ClusterFacts[],
  ): Owner => {
    const documents = owner.workload?.objects?.map((data) => generatedDocument(parsed.file, data));
    if (documents === undefined) return owner;
    // A list of calls counts as complete.
    const calls = spec.workload?.calls === undefined ? ofOwner.flatMap(suggestedCalls) : [];
    const objects = withNamedServices(reducedManifests(documents), [
      ...calls,
      ...ofOwner.flatMap(initWaitsIn),
      ...ofOwner.flatMap(({ objects, configuration }) => hiddenSettingsToCopy(objects, configuration)),
    ]);
    return { ...owner, workload: { ...owner.workload, objects } };
  };
  const { workload } = reduced(
    spec,
    facts.filter((_, index) => !spec.clusters?.[index] || !hasOwnObjects(spec.clusters[index])),
  );
  return {
    ...(workload && { workload }),
    ...(spec.clusters && {
      clusters: spec.clusters.map((cluster, index) => reduced(cluster, facts.slice(index, index + 1))),
    }),
    ...(derived.length > 0 && { applications: { ...spec.applications, rules } }),
  };
}

function suggestedCalls({ objects, configuration, applications }: ClusterFacts): InferredCall[] {
  if (configuration === undefined) return [];
  const { calls, cyclic, forFeatures } = inferCalls(serviceGraph(objects, configuration, applications));
  return [...calls, ...cyclic, ...forFeatures];
}

function initWaitsIn({ objects, configuration, applications }: ClusterFacts): InitWait[] {
  return configuration ? waitsIn(serviceGraph(objects, configuration, applications), configuration) : [];
}

/** Gives a written scenario the inline objects and the charts of the user's again, from which its doubts are found. */
export function withWholeObjects(written: OpenedScenario, given: OpenedScenario): OpenedScenario {
  const { file, scenario: whole } = given.parsed;
  const { scenario } = written.parsed;
  const copied = { ...given.parsed, scenario: withCopiedSources(whole, given, maySetCredential) };
  const reduced = withoutCredentials({ ...given, parsed: copied }).workload?.objects ?? [];
  const isCopy = isDeepEqual(withoutMarkers(reduced), withoutMarkers(scenario.spec.workload?.objects));
  if (reduced.length === 0 || !isCopy) return written;
  const { workload } = mapPaths(scenarioSchema, whole, (path) =>
    relativePath(written.parsed.file, pathBeside(file, path)),
  ).spec;
  const fields = { workload: { manifests: workload?.manifests, objects: whole.spec.workload?.objects } };
  return {
    ...written,
    from: { ...written.from, renderings: given.from.renderings },
    parsed: { ...written.parsed, scenario: withFields(scenario, fields) },
  };
}
