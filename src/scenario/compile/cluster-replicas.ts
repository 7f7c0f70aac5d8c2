/** Applies the `replicas` of an entry of `spec.clusters` to the workloads that the cluster has. */
import { namePattern } from "../../base/name-pattern.ts";
import type { ClusterModel } from "../../cluster/model/clusters.ts";
import type { WorkloadSize } from "../../cluster/model/manual-actions.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { Problems } from "../../kube/read/problems.ts";
import { isScalable, scaleTargetOf, subjectOf, withSize } from "../../kube/rules/workload-kinds.ts";
import { operatorsOf } from "../applications/compile.ts";
import { settingsOf } from "../applications/detect.ts";
import { findApplications } from "../applications/find.ts";
import { fullReference } from "../scalars.ts";
import type { ClusterInput } from "../schema/clusters.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { OverrideInput } from "../schema/workload.ts";
import { addProblem, addUnknown, type Place } from "../shape.ts";
import { hasOwnObjects } from "./cluster-specs.ts";
import type { ObjectContext, WrittenObjects } from "./objects.ts";

type Resize = (replicas: number) => number;

export interface Resized {
  readonly objects: readonly KubernetesObject[];
  /** The workloads that have fewer replicas than in the manifests. */
  readonly fullSizes: readonly WorkloadSize[];
  /** If set, these replace the cluster's `workload.overrides`. */
  readonly overrides?: readonly OverrideInput[];
}

/** `place` is that of the cluster. The replicas in `spec.workload.overrides` count as those of the manifests. */
export function withClusterReplicas(
  input: ClusterInput,
  spec: ScenarioSpec,
  written: WrittenObjects,
  place: Place,
  context: ObjectContext,
): Resized {
  const { replicas } = input;
  if (replicas === undefined) return { objects: written.objects, fullSizes: [] };
  const inherited = hasOwnObjects(input) ? [] : (spec.workload?.overrides ?? []);
  const fullOf = (one: KubernetesObject & { readonly replicas: number }): number =>
    inherited.findLast(({ of, replicas }) => replicas !== undefined && fullReference(of) === subjectOf(one))
      ?.replicas ?? one.replicas;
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
    const kept = applicationWorkloads(spec, written, context);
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
      return isScalable(object) ? withSize(object, resize(fullOf(object))) : object;
    // An autoscaler leaves a workload without replicas alone, and has its full minimum after a scale-up.
    const minReplicas = Math.min(object.spec.minReplicas, resize(object.spec.minReplicas) || Infinity);
    return { ...object, spec: { ...object.spec, minReplicas } };
  });
  const fullSizes = scalable
    .filter((one) => (resizes.get(subjectOf(one))?.(fullOf(one)) ?? Infinity) < fullOf(one))
    .map((one) => {
      const { namespace, name } = one.metadata;
      return { workload: one.kind, namespace, name, replicas: fullOf(one) };
    });
  if (typeof replicas === "number" && fullSizes.length === 0 && written.complete) {
    const message =
      "this has no effect, because no Deployment that it applies to has more replicas; to add replicas, name the workloads";
    addProblem(place, ["replicas"], { message, warning: "noEffect" }, context.problems);
  }
  const kept = inherited.map((one) =>
    resizes.has(fullReference(one.of)) ? { ...one, replicas: undefined } : one,
  );
  return { objects, fullSizes, overrides: [...kept, ...(input.workload?.overrides ?? [])] };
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
  spec: ScenarioSpec,
  written: WrittenObjects,
  context: ObjectContext,
): Set<string> {
  const problems = new Problems();
  const { found, workloads } = findApplications(spec, written, { ...context, problems });
  return new Set(
    found.flatMap((one) => [
      ...one.members.map(({ workload }) => workload.subject),
      ...operatorsOf(one, settingsOf(one).settings, workloads, problems),
    ]),
  );
}
