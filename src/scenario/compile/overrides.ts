/**
 * Applies `workload.overrides`. They change the objects after operators, admission and sidecar injection have acted,
 * so they also reach a workload or a container that no manifest contains.
 */
import { parseQuantity } from "../../base/units/quantity.js";
import type { Container } from "../../kube/api/containers.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { PodSpec } from "../../kube/api/pods.js";
import {
  isWorkload,
  managedBy,
  podSpecOf,
  subjectOf,
  withPodSpec,
  withSize,
  workloadSize,
} from "../../kube/rules/workload-kinds.js";
import { fullReference } from "../scalars.js";
import type { OverrideInput } from "../schema/workload.js";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.js";
import type { ObjectContext, ScenarioObjects } from "./objects.js";

type Resources = Container["resources"];

export function withOverrides(
  input: readonly OverrideInput[],
  { objects, complete }: ScenarioObjects,
  { place, problems }: ObjectContext,
): readonly KubernetesObject[] {
  if (input.length === 0) return objects;
  const result: (KubernetesObject | undefined)[] = [...objects];
  const indices = new Map(objects.map((object, index) => [subjectOf(object), index]));
  for (const [nth, override] of input.entries()) {
    const at = placeBelow(place, "workload", "overrides", nth);
    const index = indices.get(fullReference(override.of)) ?? -1;
    const object = result[index];
    if (object !== undefined) {
      checkFields(override, object, at, problems);
      result[index] = override.remove === true ? undefined : overridden(object, override);
    } else if (complete) {
      const known = [...indices.keys()];
      addUnknown(at, ["of"], { what: "an object in the manifests", value: override.of, known }, problems);
    }
  }
  return result.filter((object) => object !== undefined);
}

function checkFields(
  { of, remove, ...fields }: OverrideInput,
  object: KubernetesObject,
  at: Place,
  problems: ObjectContext["problems"],
): void {
  const expect = (isValid: boolean, what: string): void => {
    if (!isValid) addProblem(at, ["of"], { message: `expected ${what}`, value: of }, problems);
  };
  if (remove === true) expect(object.kind === "ResourceQuota", "a ResourceQuota, because of remove");
  const spec = podSpecOf(object);
  if (Object.keys(fields).length > 0) expect(spec !== undefined, "a workload");
  if (spec === undefined) return;
  const hasSize = isWorkload(object) && workloadSize(object) !== undefined;
  if (fields.replicas !== undefined) expect(hasSize, "a workload with replicas");
  if (fields.completions !== undefined) expect(managedBy("Job", object) !== undefined, "a Job");
  const known = [...spec.initContainers, ...spec.containers].map(({ name }) => name);
  for (const value of Object.keys(fields.containers ?? {}).filter((name) => !known.includes(name)))
    addUnknown(at, ["containers", value], { what: `a container of ${of}`, value, known }, problems);
}

function overridden(object: KubernetesObject, override: OverrideInput): KubernetesObject {
  const { replicas, completions } = override;
  const spec = podSpecOf(object);
  if (spec === undefined) return object;
  const changed = withPodSpec(object, overriddenSpec(spec, override));
  const sized = replicas !== undefined && isWorkload(changed) ? withSize(changed, replicas) : changed;
  const job = managedBy("Job", sized);
  return job !== undefined && completions !== undefined ? { ...job, completions } : sized;
}

function overriddenSpec(spec: PodSpec, { schedulerName, resources, containers }: OverrideInput): PodSpec {
  const byName = new Map(Object.entries(containers ?? {}));
  const resized = <Own extends Container>(container: Own): Own => {
    const own = byName.get(container.name);
    return own === undefined ? container : { ...container, resources: resourcesOf(own) };
  };
  return {
    ...spec,
    ...(schedulerName !== undefined && { schedulerName }),
    ...(resources !== undefined && { resources: resourcesOf(resources) }),
    containers: spec.containers.map(resized),
    initContainers: spec.initContainers.map(resized),
  };
}

function resourcesOf({ requests, limits }: NonNullable<OverrideInput["resources"]>): Resources {
  const amounts = (list: typeof requests = {}): Resources["requests"] =>
    Object.fromEntries(Object.entries(list).map(([name, text]) => [name, parseQuantity(String(text)) ?? 0n]));
  // As in Kubernetes, a limit without a request is also the request.
  return { requests: { ...amounts(limits), ...amounts(requests) }, limits: amounts(limits) };
}
