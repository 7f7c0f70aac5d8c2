/** Applies the `replicas` of an entry of `spec.clusters` to the workloads that the cluster has. */
import { namePattern } from "../../base/name-pattern.js";
import type { ClusterModel } from "../../cluster/model/clusters.js";
import type { WorkloadSize } from "../../cluster/model/manual-actions.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { Problems } from "../../kube/read/problems.js";
import { isScalable, scaleTargetOf, subjectOf, withSize } from "../../kube/rules/workload-kinds.js";
import { operatorsOf } from "../applications/compile.js";
import { settingsOf } from "../applications/detect.js";
import { findApplications } from "../applications/find.js";
import { fullReference } from "../scalars.js";
import type { ClusterInput } from "../schema/clusters.js";
import type { ScenarioSpec } from "../schema/scenario.js";
import { addProblem, addUnknown, type Place } from "../shape.js";
import type { ObjectContext, WrittenObjects } from "./objects.js";

type Resize = (replicas: number) => number;

/** `place` is that of the cluster. `fullSizes` has the workloads that have fewer replicas than in the manifests. */
export function withClusterReplicas(
  { replicas }: ClusterInput,
  { applications }: ScenarioSpec,
  written: WrittenObjects,
  place: Place,
  context: ObjectContext,
): { readonly objects: readonly KubernetesObject[]; readonly fullSizes: readonly WorkloadSize[] } {
  if (replicas === undefined) return { objects: written.objects, fullSizes: [] };
  const scalable = written.objects.filter(isScalable);
  const known = scalable.map(subjectOf);
  const resizes = new Map<string | undefined, Resize>();
  if (typeof replicas === "object") {
    for (const [value, size] of Object.entries(replicas)) {
      const pattern = namePattern(value.includes("*") ? value : fullReference(value));
      const matching = known.filter((name) => pattern.test(name));
      if (matching.length === 0 && written.complete)
        addUnknown(
          place,
          ["replicas", value],
          { what: "a workload with replicas", value, known },
          context.problems,
        );
      for (const name of matching) resizes.set(name, resizeTo(size));
    }
  } else {
    const kept = applicationWorkloads(applications, written, context);
    const resize = resizeTo(replicas);
    for (const one of scalable) {
      if (one.kind === "Deployment" && one.metadata.namespace !== "kube-system" && !kept.has(subjectOf(one)))
        resizes.set(subjectOf(one), (full) => Math.min(full, resize(full)));
    }
  }
  const objects = written.objects.map((object): KubernetesObject => {
    const resize = resizes.get(scaleTargetOf(object) ?? subjectOf(object));
    if (resize === undefined) return object;
    if (object.kind !== "HorizontalPodAutoscaler")
      return isScalable(object) ? withSize(object, resize(object.replicas)) : object;
    // An autoscaler leaves a workload without replicas alone, and has its full minimum after a scale-up.
    const minReplicas = Math.min(object.spec.minReplicas, resize(object.spec.minReplicas) || Infinity);
    return { ...object, spec: { ...object.spec, minReplicas } };
  });
  const fullSizes = scalable
    .filter((one) => (resizes.get(subjectOf(one))?.(one.replicas) ?? Infinity) < one.replicas)
    .map(({ kind, metadata: { namespace, name }, replicas }) => ({
      workload: kind,
      namespace,
      name,
      replicas,
    }));
  if (typeof replicas === "number" && fullSizes.length === 0 && written.complete) {
    const message =
      "this has no effect, because no Deployment that it applies to has more replicas; to add replicas, name the workloads";
    addProblem(place, ["replicas"], { message, severity: "warning" }, context.problems);
  }
  return { objects, fullSizes };
}

/** `objects` and `fullSizes` come from {@link withClusterReplicas}. */
export function sizesOf(
  objects: readonly KubernetesObject[],
  fullSizes: readonly WorkloadSize[],
): NonNullable<ClusterModel["sizes"]> {
  const full = new Map(
    fullSizes.map((one) => [`${one.workload}/${one.namespace}/${one.name}`, one.replicas]),
  );
  return new Map(
    objects.filter(isScalable).map((one) => [
      subjectOf(one),
      {
        initial: one.replicas,
        full: full.get(`${one.kind}/${one.metadata.namespace}/${one.metadata.name}`) ?? one.replicas,
      },
    ]),
  );
}

function resizeTo(size: number | string): Resize {
  return (full) => (typeof size === "number" ? size : Math.ceil((full * Number.parseInt(size, 10)) / 100));
}

/** Without these, the cluster's data would not be live. Their errors are reported when the applications are compiled. */
function applicationWorkloads(
  input: ScenarioSpec["applications"],
  written: WrittenObjects,
  context: ObjectContext,
): Set<string> {
  const problems = new Problems();
  const { found, workloads } = findApplications(input, written, { ...context, problems });
  return new Set(
    found.flatMap((one) => [
      ...one.members.map(({ workload }) => workload.subject),
      ...operatorsOf(one, settingsOf(one).settings, workloads, problems),
    ]),
  );
}
