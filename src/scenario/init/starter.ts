/**
 * The core of `seatrial init`: Kubernetes objects go in, and a scenario comes out. It reads and writes no
 * files, and the same objects always give the same scenario.
 */

import { MINUTE, type Micros } from "../../base/units/time.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { NodeGroup } from "../../kube/read/node-groups.js";
import type { PodConfiguration } from "../../kube/read/pod-configuration.js";
import { topologyOf } from "../../kube/read/snapshot.js";
import { NO_FILES, withTexts } from "../../kube/read/texts.js";
import { initialPodCount } from "../../kube/rules/desired-pods.js";
import { completeSnapshot } from "../../kube/rules/snapshot/complete.js";
import { topControllers, topLevelObjects } from "../../kube/rules/snapshot/workloads.js";
import { isWorkload } from "../../kube/rules/workload-kinds.js";
import { type CompileOverrides, loadScenario } from "../compile/compile.js";
import { estimateLayout } from "./nodes.js";
import { type ClusterFacts, type Contribution, combined, type Part } from "./part.js";
import { applicationsPart } from "./parts/applications.js";
import { controlPlanePart } from "./parts/control-plane.js";
import { controlPlaneFlagsPart } from "./parts/control-plane-flags.js";
import { dependenciesPart } from "./parts/dependencies.js";
import { entryPointsPart } from "./parts/entry-points.js";
import { zonesOfGroups } from "./parts/node-groups.js";
import { outagePart } from "./parts/outage.js";
import { placeholdersPart } from "./parts/placeholders.js";
import { timingsPart } from "./parts/timings.js";
import { topologyPart } from "./parts/topology.js";
import { objectivePart, trafficPart } from "./parts/traffic.js";
import { transientDataPart } from "./parts/transient-data.js";
import { versionPart } from "./parts/version.js";
import { scenarioText } from "./text.js";
import { runTrial, TRIAL_US } from "./trial.js";

export const SCENARIO_FILE = "scenario.yaml";

/** The parts that describe the cluster as it is. */
export const CLUSTER_PARTS: readonly Part[] = [
  versionPart,
  topologyPart,
  controlPlanePart,
  controlPlaneFlagsPart,
  placeholdersPart,
  timingsPart,
  applicationsPart,
  dependenciesPart,
  transientDataPart,
  entryPointsPart,
];
/** The parts that ask the question: what do clients notice when a zone is lost? */
export const QUESTION_PARTS: readonly Part[] = [trafficPart, outagePart, objectivePart];

export interface StarterOptions {
  readonly name: string;
  /** Without it, applications are recognised only by their images and labels. */
  readonly configuration?: PodConfiguration | undefined;
  /** The value of `workload.manifests`: the paths at which the scenario's file will find the objects. */
  readonly manifests?: readonly string[];
  /** True if some of `manifests` are reduced copies. */
  readonly isCopied?: boolean;
  readonly nodeGroups?: readonly NodeGroup[];
  /** The default is `CLUSTER_PARTS` followed by `QUESTION_PARTS`. */
  readonly parts?: readonly Part[];
}

export interface StarterScenario extends Required<Contribution> {
  readonly name: string;
  readonly facts: ClusterFacts;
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
  const { name, manifests = [], parts = [...CLUSTER_PARTS, ...QUESTION_PARTS] } = options;
  const assemble = (facts: ClusterFacts, from: readonly Part[], warnings: readonly string[] = []) => {
    const contributions = [{ spec: { workload: { manifests } } }, ...from.map((part) => part(facts))];
    return { name, facts, warnings, ...combined(contributions) };
  };
  const { objects } = completeSnapshot(given);
  const nodes = objects.filter((object) => object.kind === "Node");
  const factsAt = (scale: number, warmUpUs: Micros): ClusterFacts => {
    const { nodeGroups = [], configuration, isCopied = false } = options;
    const common = { objects, given, configuration, isCopied, nodes, warmUpUs };
    if (nodes.length === 0 && nodeGroups.length > 0)
      return { ...common, nodeGroups, zones: zonesOfGroups(nodeGroups) };
    const layout = nodes.length > 0 ? undefined : estimateLayout(topLevelObjects(objects), scale);
    const zones = layout?.zones ?? topologyOf(nodes).regions.flatMap((region) => region.zones);
    return { ...common, ...(layout && { layout }), zones };
  };
  if (objects.some((pod) => pod.kind === "Pod" && pod.spec.nodeName && pod.status.phase === "Running"))
    return assemble(factsAt(1, hasAllPods(objects) ? 0 : WARM_UP_MIN_US), parts);
  for (let attempt = 1, scale = 1; ; attempt++, scale *= GROWTH) {
    const facts = factsAt(scale, WARM_UP_MIN_US);
    const draft = assemble(facts, [...CLUSTER_PARTS, () => ({ spec: { horizon: "1h" } })]);
    const trial = runTrial(compileStarter(draft, { horizonUs: TRIAL_US, warmUpUs: 0 }).compiled);
    if (trial.lacksCapacity && facts.layout !== undefined && attempt < ATTEMPTS_MAX) continue;
    const warmUpUs = Math.max(WARM_UP_MIN_US, Math.ceil(trial.readyUs / MINUTE) * MINUTE);
    return assemble({ ...facts, warmUpUs }, parts, trial.warnings);
  }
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
  const { given: objects, configuration } = starter.facts;
  return loadScenario(file, files, { objects, ...(configuration && { configuration }), ...overrides });
}

/** Whether every workload that wants pods has some, so that nothing has to start. */
function hasAllPods(objects: readonly KubernetesObject[]): boolean {
  const controllerAbove = topControllers(objects);
  const withPods = new Set(objects.filter(({ kind }) => kind === "Pod").map(controllerAbove));
  return topLevelObjects(objects)
    .filter(isWorkload)
    .every((workload) => withPods.has(workload) || (initialPodCount(workload) ?? 0) === 0);
}
