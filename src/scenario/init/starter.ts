/**
 * The core of `seatrial init`: Kubernetes objects go in, and a scenario comes out. It reads and writes no
 * files, and the same objects always give the same scenario.
 */

import { formatDuration, MINUTE } from "../../base/units/time.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { NO_FILES, type TextFile, withTexts } from "../../kube/read/texts.ts";
import { initialPodCount } from "../../kube/rules/desired-pods.ts";
import { topControllers, topLevelObjects } from "../../kube/rules/snapshot/workloads.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { type CompileOverrides, loadScenario } from "../compile/compile.ts";
import type { ManifestsEntry } from "../rendered-sources.ts";
import type { OmittedSource } from "../sources/omitted-sources.ts";
import { type ClusterFacts, type ClusterInput, clusterFacts, warmUpFor } from "./facts.ts";
import { compileFields } from "./fields.ts";
import { estimateLayout } from "./nodes.ts";
import { type Contribution, combined, type Guess, type Part } from "./part.ts";
import { trafficWithoutAddOnsPart } from "./parts/add-ons.ts";
import { applicationsPart } from "./parts/applications.ts";
import { controlPlanePart } from "./parts/control-plane.ts";
import { controlPlaneFlagsPart } from "./parts/control-plane-flags.ts";
import { dependenciesWithExternalPart } from "./parts/dependencies.ts";
import { entryPointsPart } from "./parts/entry-points.ts";
import { nodeAutoscalerPart } from "./parts/node-autoscaler.ts";
import { objectivePart, objectiveSubjectsIn } from "./parts/objectives.ts";
import { outagePart, settlingOf } from "./parts/outage.ts";
import { placeholdersPart } from "./parts/placeholders.ts";
import { providerPart } from "./parts/provider.ts";
import { routingPart } from "./parts/routing.ts";
import { survivableClasses } from "./parts/survivable-failures.ts";
import { tablePart } from "./parts/table.ts";
import { timingsPart } from "./parts/timings.ts";
import { topologyPart } from "./parts/topology.ts";
import { transientDataPart } from "./parts/transient-data.ts";
import { versionPart } from "./parts/version.ts";
import { draftOf, type ScenarioDraft, scenarioText } from "./text.ts";
import { runTrial, TRIAL_US } from "./trial.ts";

export const SCENARIO_FILE = "scenario.yaml";

/** The parts that describe the nodes and the control plane. */
export const INFRASTRUCTURE_PARTS = [
  versionPart,
  providerPart,
  topologyPart,
  controlPlanePart,
  controlPlaneFlagsPart,
];
/** The parts that describe the cluster as it is. */
export const CLUSTER_PARTS: readonly Part[] = [
  ...INFRASTRUCTURE_PARTS,
  placeholdersPart,
  nodeAutoscalerPart,
  timingsPart,
  applicationsPart,
  dependenciesWithExternalPart,
  tablePart,
  transientDataPart,
  entryPointsPart,
  routingPart,
];
/** The parts that ask the question: what do clients notice when a zone is lost? */
export const QUESTION_PARTS: readonly Part[] = [trafficWithoutAddOnsPart, outagePart, objectivePart];

export interface StarterOptions extends Omit<ClusterInput, "objects"> {
  readonly name: string;
  /** The value of `workload.manifests`: the paths and sources in which the scenario's file will find the objects. */
  readonly manifests?: readonly ManifestsEntry[];
  /** The assumptions that follow from how the objects were read. */
  readonly assumptions?: readonly Guess[];
  readonly omittedSources?: readonly OmittedSource[];
  /** The default is `CLUSTER_PARTS` followed by `QUESTION_PARTS`. */
  readonly parts?: readonly Part[];
  /** The parts with which the pods' start is simulated. The default is `CLUSTER_PARTS`. */
  readonly trialParts?: readonly Part[];
  /** The zones of the estimated nodes. */
  readonly zones?: readonly string[];
}

export interface StarterScenario extends ScenarioDraft {
  readonly facts: ClusterFacts;
  /** Scenarios that extend this one. */
  readonly alternatives?: readonly TextFile[];
  /** Messages about pods that stay Pending even without a failure. */
  readonly warnings: readonly string[];
}

/** If pods stay Pending for lack of capacity, the node pools grow by this factor, at most `ATTEMPTS_MAX` times. */
const GROWTH = 1.5;
const ATTEMPTS_MAX = 5;
/** The shortest warm-up of a cluster whose pods are not running yet. */
const WARM_UP_MIN_US = 3 * MINUTE;

/**
 * Writes a scenario for the objects. Unless they are a snapshot with running pods, it simulates their start
 * without any failure, to choose the number of nodes and the warm-up.
 */
export function starterScenario(
  given: readonly KubernetesObject[],
  options: StarterOptions,
): StarterScenario {
  const { name, parts = [...CLUSTER_PARTS, ...QUESTION_PARTS] } = options;
  const { trialParts = CLUSTER_PARTS, zones, writtenManifests = [] } = options;
  const contributions = (facts: ClusterFacts, from: readonly Part[]): Contribution[] => [
    sourcesPart(options),
    ...from.map((part) => part(facts)),
  ];
  const compiledOf = (facts: ClusterFacts, from = trialParts) => {
    const spec = { ...combined(contributions(facts, from)).spec, horizon: formatDuration(TRIAL_US) };
    return compileFields(name, spec, objectsOf(facts));
  };
  const withQuestion = (facts: ClusterFacts): ClusterFacts => {
    const model = compiledOf(facts).compiled?.model;
    if (model === undefined) return facts;
    // The rows of a table are all services that the user cares about.
    const { input } = facts.table ? {} : compiledOf(facts, [...trialParts, trafficWithoutAddOnsPart]);
    const objectiveSubjects = input && objectiveSubjectsIn({ ...input, manifests: writtenManifests });
    return {
      ...facts,
      nodeCount: model.topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined).length,
      settlingUs: settlingOf(model),
      survivable: survivableClasses(model, facts.isSnapshot, objectiveSubjects?.services[0]),
      ...(objectiveSubjects && { objectiveSubjects }),
    };
  };
  const starter = (known: ClusterFacts, warnings: readonly string[] = []): StarterScenario => {
    const facts = parts.includes(outagePart) ? withQuestion(known) : known;
    return { ...draftOf(name, contributions(facts, parts)), facts, warnings };
  };
  let facts = clusterFacts({ ...options, objects: given }, undefined, (all) =>
    estimateLayout(all, 1, { zones }),
  );
  const { objects } = facts;
  // A snapshot has no trial, and a start-up can outlast one.
  const slowestUs = Math.max(0, ...(facts.table ?? []).map(({ startupUs = 0 }) => startupUs));
  const leastUs = Math.max(WARM_UP_MIN_US, warmUpFor(slowestUs));
  if (facts.isSnapshot) return starter({ ...facts, warmUpUs: hasAllPods(objects) ? 0 : leastUs });
  for (let attempt = 1, growth = GROWTH; ; attempt++, growth *= GROWTH) {
    const trial = runTrial(compiledOf(facts).compiled);
    if (!trial.lacksCapacity || facts.layout === undefined || attempt === ATTEMPTS_MAX) {
      const warmUpUs = Math.max(leastUs, warmUpFor(trial.readyUs));
      return starter({ ...facts, warmUpUs }, trial.warnings);
    }
    facts = { ...facts, layout: estimateLayout(topLevelObjects(objects), growth, { zones }) };
  }
}

/** What the scenario reads, and what it lacks. */
export function sourcesPart({
  manifests = [],
  assumptions = [],
  omittedSources = [],
}: StarterOptions): Contribution {
  const omitted = omittedSources.length > 0 && { omittedSources: [...omittedSources] };
  const comments = {
    omittedSources: "not simulated; to accept one, name its path under `ignores` in an assumption",
  };
  return { spec: { workload: { manifests: [...manifests] }, ...omitted }, assumptions, comments };
}

/**
 * Compiles a starter scenario with the objects that it was made from, or with `overrides.objects`. `file` is
 * the name that messages and assumptions refer to.
 */
export function compileStarter(
  starter: StarterScenario,
  overrides: CompileOverrides = {},
  file = SCENARIO_FILE,
): ReturnType<typeof loadScenario> {
  const files = withTexts(NO_FILES, "", [{ path: file, text: scenarioText(starter) }]);
  return loadScenario(file, files, { ...objectsOf(starter.facts), ...overrides });
}

/** The overrides that give a scenario the objects of these facts in place of its manifests. */
export function objectsOf({
  given: objects,
  configuration,
  own: { omitsFacts },
}: ClusterFacts): CompileOverrides {
  return { objects, ...(configuration && { configuration }), ...(omitsFacts && { omitsFacts }) };
}

/** Whether every workload that wants pods has some, so that nothing has to start. */
function hasAllPods(objects: readonly KubernetesObject[]): boolean {
  const controllerAbove = topControllers(objects);
  const withPods = new Set(objects.filter(({ kind }) => kind === "Pod").map(controllerAbove));
  return topLevelObjects(objects)
    .filter(isWorkload)
    .every((workload) => withPods.has(workload) || (initialPodCount(workload) ?? 0) === 0);
}
