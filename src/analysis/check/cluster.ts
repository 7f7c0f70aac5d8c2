/** Reads and compiles the whole input once, to learn what the trials must know about it. */
import type { Assumption } from "../../base/assumption.js";
import type { Unchecked } from "../../base/check/result.js";
import type { Model } from "../../cluster/model/model.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { Field } from "../../kube/read/field.js";
import type { PodConfiguration } from "../../kube/read/pod-configuration.js";
import { formatProblem, type Problem, Problems } from "../../kube/read/problems.js";
import { topologyOf } from "../../kube/read/snapshot.js";
import { completeSnapshot } from "../../kube/rules/snapshot/complete.js";
import { missingControllers } from "../../kube/rules/snapshot/controllers.js";
import { topControllers, topLevelObjects } from "../../kube/rules/snapshot/workloads.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import { rulesFor, rulesForReducedCopy } from "../../scenario/applications/derived-rules.js";
import { stepsOf } from "../../scenario/assumptions.js";
import { readWithGroups } from "../../scenario/init/manifests.js";
import { type ClusterFacts, combined, type Fields, isFields } from "../../scenario/init/part.js";
import { applicationsPart } from "../../scenario/init/parts/applications.js";
import { entryPointsPart } from "../../scenario/init/parts/entry-points.js";
import { zonesOfGroups } from "../../scenario/init/parts/node-groups.js";
import { trafficPart } from "../../scenario/init/parts/traffic.js";
import { CLUSTER_PARTS, compileStarter } from "../../scenario/init/starter.js";
import type { ApplicationsInput } from "../../scenario/schema/applications.js";
import { BadInput, stopOnErrors } from "../input/bad-input.js";
import { estimatedNodes, spareNodeDocuments, withSpareNodes } from "./nodes.js";
import type { CheckInput, CheckSettings } from "./types.js";

export const SETTINGS_FILE = "seatrial.yaml";

export interface CheckedCluster {
  readonly facts: ClusterFacts;
  /** The manifest of each given object. */
  readonly fields: ReadonlyMap<KubernetesObject, Field>;
  /** The fields of `spec` that the user has set. */
  readonly own: Fields;
  readonly model: Model;
  /** The rules that give the same applications without detection, and without commands, variables and files. */
  readonly applicationRules: readonly Fields[];
  readonly isSnapshot: boolean;
  readonly knowsNodes: boolean;
  readonly assumptions: readonly Assumption[];
  /** What the compilation found to be not simulated. */
  readonly omissions: readonly Unchecked[];
}

export function describeCluster(input: CheckInput, changed: readonly string[]): CheckedCluster {
  const { settings } = input;
  const { spareNodesPerZone: spares = 0 } = settings;
  let read = readObjects(input.documents);
  const spareNodes = spareNodeDocuments(read.fields, spares);
  if (spareNodes.length > 0) read = readObjects([...input.documents, ...spareNodes]);
  const { fields, configuration } = read;
  const given = withoutChangedPods(read.objects, new Set(changed));
  const { objects } = completeSnapshot(given);
  const nodes = objects.filter((object) => object.kind === "Node");
  const own = withSpareNodes(settings.cluster, spareNodes.length > 0 ? 0 : spares);
  const hasGroups = nodes.length === 0 && own.topology === undefined && read.nodeGroups.length > 0;
  const knowsNodes = nodes.length > 0 || own.topology !== undefined || hasGroups;
  const nodeGroups = read.nodeGroups.map((group, index) =>
    index === 0
      ? { ...group, count: group.count + spares * (group.zones.length || zonesOfGroups([group]).length) }
      : group,
  );
  const layout = knowsNodes ? undefined : estimatedNodes(topLevelObjects(objects));
  const facts: ClusterFacts = {
    objects,
    given,
    configuration,
    nodes,
    ...(hasGroups && { nodeGroups }),
    ...(layout && { layout }),
    zones:
      layout?.zones ??
      (hasGroups ? zonesOfGroups(nodeGroups) : topologyOf(nodes).regions.flatMap(({ zones }) => zones)),
    warmUpUs: 0,
  };
  const { model, assumptions, omissions } = compileWhole(input, facts, own);
  return {
    facts: {
      ...facts,
      zones: [
        ...new Set(model.topology.nodes.flatMap(({ centre }) => model.topology.centres[centre]?.name ?? [])),
      ],
    },
    fields,
    own,
    model,
    applicationRules: applicationRules(own, objects, configuration),
    isSnapshot:
      nodes.length > 0 && read.objects.some((pod) => pod.kind === "Pod" && pod.status.phase === "Running"),
    knowsNodes,
    assumptions,
    omissions,
  };
}

/** Removes the pods and ReplicaSets of these workloads, so that they are scheduled anew. */
function withoutChangedPods(
  objects: readonly KubernetesObject[],
  changed: ReadonlySet<string>,
): readonly KubernetesObject[] {
  if (changed.size === 0) return objects;
  const ownerOf = ownerFinder(objects);
  return objects.filter((object) => ownerOf(object) === subjectOf(object) || !changed.has(ownerOf(object)));
}

/** Returns a function that names an object's topmost controller, even if the input lacks it, or else the object. */
export function ownerFinder(given: readonly KubernetesObject[]): (object: KubernetesObject) => string {
  const { added, adopt } = missingControllers(given);
  const controllerAbove = topControllers([...given, ...added]);
  return (object) => subjectOf(controllerAbove(adopt(object)) ?? object);
}

function readObjects(documents: CheckInput["documents"]) {
  const problems = new Problems();
  const fields = new Map<KubernetesObject, Field>();
  const read = readWithGroups(documents, problems, {
    onObject: (object, field) => fields.set(object, field),
  });
  stopOnErrors(problems);
  return { ...read, fields };
}

/** Merges the user's fields into the guessed ones. The user's calls replace the inferred ones. */
export function withOwnFields(guessed: Fields, own: Fields): Fields {
  const [before, added] = [fieldsAt(guessed, "workload"), fieldsAt(own, "workload")];
  const timings = [...listAt(before, "timings"), ...listAt(added, "timings")];
  const applications = { ...fieldsAt(guessed, "applications"), ...fieldsAt(own, "applications") };
  return { ...guessed, ...own, applications, workload: { ...before, ...added, timings } };
}

export function fieldsAt(fields: Fields, key: string): Fields {
  const value = fields[key];
  return isFields(value) ? value : {};
}

export function listAt(fields: Fields, key: string): Fields[] {
  const value = fields[key];
  return Array.isArray(value) ? value.filter(isFields) : [];
}

function compileWhole(
  { name, settings }: CheckInput,
  facts: ClusterFacts,
  own: Fields,
): Pick<CheckedCluster, "model" | "assumptions" | "omissions"> {
  // The zones of the user's topology are not known yet, and the trials choose their own entry points anyway.
  const parts = [
    ...CLUSTER_PARTS.filter((part) => part !== entryPointsPart && part !== applicationsPart),
    trafficPart,
  ];
  const guessed = combined([
    { spec: { horizon: "1m", applications: { detect: true } } },
    ...parts.map((part) => part(facts)),
  ]);
  const isOwn = (field = ""): boolean =>
    field in own || field.replace(/^workload\./, "") in fieldsAt(own, "workload");
  const declared = guessed.assumptions
    .filter(({ field }) => !isOwn(field) && field !== "topology" && field !== "workload.timings")
    // The check lists the Services and workloads without traffic as not checked.
    .filter(({ field }) => field !== "workload.defaultTraffic")
    .concat(trafficPart().assumptions ?? []);
  const spec = withOwnFields(guessed.spec, own);
  const starter = { name: "check", facts, warnings: [], spec, comments: {}, assumptions: declared };
  const { compiled, problems } = compileStarter(starter, {}, SETTINGS_FILE);
  if (compiled === undefined) {
    const guessedTimings = listAt(fieldsAt(guessed.spec, "workload"), "timings").length;
    const errors = problems.list().filter(({ severity }) => severity === "error");
    throw new BadInput(
      errors.map((problem) => formatProblem(located(problem, name, settings, guessedTimings))),
    );
  }
  const file = settings.document?.file ?? SETTINGS_FILE;
  return {
    model: compiled.model,
    omissions: problems
      .list()
      .filter(({ isUnmodelled, omissions }) => isUnmodelled && omissions === undefined)
      .map(({ message }) => ({ type: "feature", subject: "cluster", reason: message, affectsVerdict: true })),
    // The key assumptions without a field describe the applications.
    assumptions: (compiled.assumptions ?? []).map(({ line: _, ...one }) => ({
      ...one,
      ...(one.isKey && { field: one.field ?? "applications" }),
      file,
    })),
  };
}

/** The compiled scenario is no file, so a message points into the user's settings, or names the input. */
function located(
  problem: Problem,
  name: string,
  { document }: CheckSettings,
  guessedTimings: number,
): Problem {
  if (problem.file !== SETTINGS_FILE) return problem;
  const { line: _, column: __, ...rest } = problem;
  if (document === undefined || problem.path === "") return { ...rest, file: name };
  const path = problem.path.replace(/(?<=^spec\.workload\.timings\[)\d+/, (index) =>
    String(Number(index) - guessedTimings),
  );
  return { ...rest, path, file: document.file, ...document.positionOf(stepsOf(path)) };
}

/** The detected applications come first, because a rule of the user may only adjust one of them. */
function applicationRules(
  own: Fields,
  objects: readonly KubernetesObject[],
  configuration: PodConfiguration | undefined,
): Fields[] {
  // The whole scenario has compiled, so the user's settings are valid.
  const input = { detect: true, ...fieldsAt(own, "applications") } as ApplicationsInput;
  const { rules: ownRules = [] } = input;
  if (configuration === undefined) return ownRules;
  const written = { objects, configuration };
  const annotated = new Set(
    rulesFor({ ...input, detect: false, rules: [] }, written).flatMap(({ of }) => of),
  );
  const detected = rulesFor({ ...input, rules: [] }, written).filter(({ of }) =>
    [of].flat().every((workload) => !annotated.has(workload)),
  );
  const rules = [...detected, ...ownRules];
  return [...rules, ...rulesForReducedCopy({ ...input, detect: false, rules }, written)];
}
