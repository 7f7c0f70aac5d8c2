/** Reads and compiles the whole input once, to learn what the trials must know about it. */

import { type Assumption, unconditional } from "../base/assumption.ts";
import type { EvidenceByName } from "../base/evidence.ts";
import type { SimulatedStore } from "../base/inventory.ts";
import { newOmission, type Omission, type Problem } from "../base/problem.ts";
import { isMapping, valueAt } from "../base/units/plain-data.ts";
import type { Model } from "../cluster/model/model.ts";
import { BadInput, stopOnErrors } from "../experiments/input/bad-input.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Field } from "../kube/read/field.ts";
import { injectsRegularContainers } from "../kube/read/mesh-proxies.ts";
import { Problems } from "../kube/read/problems.ts";
import { withWrittenAdditions } from "../kube/read/written-additions.ts";
import { addOnsOf } from "../kube/rules/add-ons.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../products/known-products.ts";
import { ownerFinder } from "../remedies/manifests/owners.ts";
import { stepsOf } from "../scenario/assumptions.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import type { RawManifest } from "../scenario/evidence/manifests.ts";
import { type ClusterFacts, clusterFacts, isSnapshot } from "../scenario/init/facts.ts";
import { compileFields } from "../scenario/init/fields.ts";
import { readWithGroups } from "../scenario/init/manifests.ts";
import { combined, type Guess } from "../scenario/init/part.ts";
import { dependenciesPart } from "../scenario/init/parts/dependencies.ts";
import { nodeAutoscalerPart } from "../scenario/init/parts/node-autoscaler.ts";
import { zonesOfGroups } from "../scenario/init/parts/node-groups.ts";
import { lenientPlaceholdersPart } from "../scenario/init/parts/placeholders.ts";
import { trafficPart } from "../scenario/init/parts/traffic.ts";
import { transientDataPart } from "../scenario/init/parts/transient-data.ts";
import { INFRASTRUCTURE_PARTS, objectsOf } from "../scenario/init/starter.ts";
import type { ScenarioFields } from "../scenario/schema/scenario.ts";
import { cloudEntryPointsPart, proxyClassDocuments } from "./entry-points.ts";
import { longLivedClients } from "./long-lived-clients.ts";
import { nodePoolOmissions } from "./node-pools.ts";
import { estimatedNodes, spareNodeDocuments, withSpareNodes } from "./nodes.ts";
import { selfProtectingWorkloads } from "./operator-drains.ts";
import { type OtherSchedulers, otherSchedulersOf } from "./other-schedulers.ts";
import { type OwnFields, ownFieldsOf, withOwnFields } from "./own-fields.ts";
import { poolSizes } from "./providers.ts";
import type { TrialJob } from "./trials/types.ts";
import type { CheckInput } from "./types.ts";

export const SETTINGS_FILE = "seatrial.yaml";

export interface CheckedCluster {
  readonly facts: ClusterFacts;
  /** The manifest of each given object. */
  readonly fields: ReadonlyMap<KubernetesObject, Field>;
  /** The manifests of the kinds that have no reader. */
  readonly otherManifests: readonly RawManifest[];
  readonly compiledInput: CompiledInput;
  /** The names or patterns of the accepted gaps. */
  readonly ignored: readonly string[];
  /** Returns the manifest that the trials get for a given object. */
  readonly manifestOf: (object: KubernetesObject) => unknown;
  readonly own: OwnFields;
  readonly model: Model;
  readonly evidence: EvidenceByName | undefined;
  readonly stores: readonly SimulatedStore[];
  /** The label that marks each add-on of the provider, by its subject. */
  readonly addOns: ReadonlyMap<string, string>;
  readonly otherSchedulers: OtherSchedulers;
  readonly poolSizes: TrialJob["poolSizes"];
  readonly longLived: TrialJob["longLived"];
  readonly selfProtecting: TrialJob["selfProtecting"];
  readonly slowStarts: TrialJob["slowStarts"];
  readonly assumptions: readonly Assumption[];
  /** What the compilation found to be not simulated. */
  readonly omissions: readonly Omission[];
}

export function describeCluster(input: CheckInput, changed: readonly string[]): CheckedCluster {
  const { settings } = input;
  const { spareNodesPerZone: spares = 0 } = settings;
  let read = readObjects(input.documents);
  const spareNodes = spareNodeDocuments(read.fields, spares);
  const added = [...spareNodes, ...proxyClassDocuments(read.objects, settings.cluster)];
  if (added.length > 0) read = readObjects([...input.documents, ...added]);
  const stated = withSpareNodes(settings.cluster, spareNodes.length > 0 ? 0 : spares);
  const cluster = {
    ...stated,
    applications: { detect: true, ...stated.applications },
    // A group does not have the pods, nodes or control plane that show this.
    ...(injectsRegularContainers(read.objects, KNOWN_PRODUCTS.meshes) && {
      workload: { nativeSidecars: false, ...stated.workload },
    }),
  };
  const nodeGroups = read.nodeGroups.map((group, index) =>
    index === 0
      ? { ...group, count: group.count + spares * (group.zones.length || zonesOfGroups([group]).length) }
      : group,
  );
  const facts = clusterFacts(
    { ...read, objects: withoutChangedPods(read.objects, new Set(changed)), nodeGroups },
    { ...settings, cluster, omitsFacts: true },
    estimatedNodes,
  );
  const whole = compileWhole(input.name, facts, read.objects);
  const { nodes, centres } = whole.model.topology;
  const zones = [...new Set(nodes.flatMap(({ centre }) => centres[centre]?.name ?? []))];
  return {
    // A snapshot stays one even if a fix replaces all its pods.
    facts: { ...facts, zones, isSnapshot: isSnapshot(read.objects) },
    fields: read.fields,
    otherManifests: read.otherManifests,
    ignored: settings.ignored ?? [],
    manifestOf: manifestFinder(read.fields, new Set(changed)),
    own: ownFieldsOf(facts),
    addOns: addOnsOf(input.isDeployedByUser ? [] : facts.objects),
    poolSizes: facts.knowsNodes ? poolSizes(whole.model) : {},
    longLived: longLivedClients(whole.model, settings.connections ?? []),
    selfProtecting: selfProtectingWorkloads(whole.model),
    slowStarts: settings.slowStarts ?? [],
    ...whole,
  };
}

/** The pods of the `changed` workloads are left out, so their manifests get what admission added to those pods. */
function manifestFinder(
  fields: CheckedCluster["fields"],
  changed: ReadonlySet<string>,
): CheckedCluster["manifestOf"] {
  if (changed.size === 0) return (object) => fields.get(object)?.value;
  const objects = [...fields.keys()];
  const { raw } = withWrittenAdditions(
    {
      objects,
      raw: [...fields.values()].map(({ value }) => (isMapping(value) ? value : {})),
    },
    KNOWN_PRODUCTS,
  );
  const written = new Map(objects.map((object, index) => [object, raw[index]]));
  return (object) => (changed.has(subjectOf(object)) ? written.get(object) : fields.get(object)?.value);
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

export function readObjects(documents: CheckInput["documents"]) {
  const problems = new Problems();
  const fields = new Map<KubernetesObject, Field>();
  const otherManifests: RawManifest[] = [];
  const read = readWithGroups(documents, problems, {
    skipsNodePatches: true,
    claims: (field, kind) => {
      otherManifests.push({ kind, field });
      return false;
    },
    onObject: (object, field) => fields.set(object, field),
  });
  stopOnErrors(problems);
  return { ...read, fields, otherManifests };
}

/** The trials choose their own timings, and the settings already say how to find applications. */
const PARTS = [
  ...INFRASTRUCTURE_PARTS,
  lenientPlaceholdersPart,
  nodeAutoscalerPart,
  dependenciesPart,
  transientDataPart,
  cloudEntryPointsPart,
];

function compileWhole(
  name: string,
  facts: ClusterFacts,
  read: readonly KubernetesObject[],
): Pick<
  CheckedCluster,
  "model" | "compiledInput" | "evidence" | "stores" | "otherSchedulers" | "assumptions" | "omissions"
> {
  const { cluster, document } = facts.own;
  const file = document?.file ?? SETTINGS_FILE;
  const described = combined(PARTS.map((part) => part(facts)));
  // The check states its own estimate of the nodes, and lists what gets no traffic as not checked.
  const stated = described.assumptions.filter(
    ({ field }) =>
      field !== "topology" &&
      field !== "workload.defaultTraffic" &&
      (facts.knowsNodes || !field?.startsWith("autoscaling")),
  );
  const guessed = combined([{ ...described, assumptions: stated }, trafficPart()]);
  const assumptions = guessed.assumptions.filter((guess) => !isReplaced(guess, cluster));
  const spec = { ...withOwnFields(guessed.spec, cluster), horizon: "1m", assumptions };
  const { compiled, input, problems } = compileFields("check", spec, objectsOf(facts), facts.own);
  if (compiled === undefined || input === undefined) {
    // An error that is in none of the user's files names the input.
    const located = ({ line, column, ...rest }: Problem): Problem => ({ ...rest, file: name });
    const isGenerated = (one: Problem) => one.file === "" || (one.file === file && one.path === "");
    const errors = problems.errors();
    throw new BadInput(errors.map((error) => (isGenerated(error) ? located(error) : error)));
  }
  return {
    model: compiled.model,
    compiledInput: input,
    evidence: compiled.evidence,
    stores: compiled.inventory?.simulated.stores ?? [],
    otherSchedulers: otherSchedulersOf(
      compiled.model.objects,
      compiled.policies.flatMap(({ profiles }) => profiles),
      // The profiles of seatrial.yaml get no stand-in beside them.
      cluster.controlPlane?.scheduler?.configuration === undefined ? read : [],
    ),
    omissions: problems
      .list()
      .filter(({ isUnmodelled, path }) => isUnmodelled || path === "spec.storage")
      // The gaps of single objects are listed with those objects.
      .filter(({ omissions = [] }) => omissions.every(({ subject }) => subject === "cluster"))
      // No autoscaler takes part in the trials on estimated nodes.
      .filter(({ path }) => facts.knowsNodes || !path.startsWith("spec.autoscaling.nodes"))
      .map(({ message }) =>
        newOmission({ type: "feature", subject: "cluster", message, affectsVerdict: true }),
      )
      .concat(nodePoolOmissions(facts)),
    // The key assumptions without a field describe the applications.
    assumptions: unconditional(compiled.assumptions).map(({ line: _, ...one }) => ({
      ...one,
      ...(one.isKey && { field: one.field ?? "applications" }),
      file,
    })),
  };
}

/** As in `withOwnFields`, the user's fields replace whole fields of `spec` and of `spec.workload`, and single timers. */
function isReplaced({ field }: Guess, own: ScenarioFields): boolean {
  const steps = stepsOf(field ?? "");
  const depth = { workload: 2, autoscaling: 3, controlPlane: steps.length }[String(steps[0])] ?? 1;
  // `controlPlanePart` guesses only where the user has not placed the control plane.
  return field !== undefined && field !== "controlPlane" && valueAt(own, steps.slice(0, depth)) !== undefined;
}
