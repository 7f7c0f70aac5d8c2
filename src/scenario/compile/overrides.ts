/**
 * Applies `workload.overrides`. They change the objects after operators, admission and sidecar injection have acted,
 * so they also reach a workload or a container that no manifest contains.
 */
import { parseQuantity } from "../../base/units/quantity.ts";
import type { TrafficModel } from "../../cluster/model/network.ts";
import type { Container } from "../../kube/api/containers.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import {
  isScalable,
  isWorkload,
  managedBy,
  podSpecOf,
  subjectOf,
  withPodSpec,
  withSize,
  workloadSize,
} from "../../kube/rules/workload-kinds.ts";
import type { Topology } from "../../topology/topology.ts";
import type { FoundApplication } from "../applications/detect.ts";
import type { FoundApplications } from "../applications/find.ts";
import { fullReference } from "../scalars.ts";
import type { OverrideInput } from "../schema/workload.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import type { ObjectContext, ScenarioObjects } from "./objects.ts";
import { spreadOver } from "./zone-spread.ts";

type Resources = Container["resources"];

export function withOverrides(
  input: readonly OverrideInput[],
  { objects, complete }: ScenarioObjects,
  { centres }: Topology,
  { place, problems }: ObjectContext,
): readonly KubernetesObject[] {
  if (input.length === 0) return objects;
  const result: (KubernetesObject | undefined)[] = [...objects];
  const indices = new Map(objects.map((object, index) => [subjectOf(object), index]));
  for (const [nth, override] of input.entries()) {
    const at = placeBelow(place, "workload", "overrides", nth);
    const index = indices.get(fullReference(override.of)) ?? -1;
    const object = result[index];
    const known = centres.map(({ name }) => name);
    for (const [position, value] of (override.centres ?? []).entries())
      if (!known.includes(value))
        addUnknown(at, ["centres", position], { what: "a centre", value, known }, problems);
    if (object !== undefined) {
      checkFields(override, object, at, problems);
      result[index] = override.remove === true ? undefined : overridden(object, override);
    } else if (complete) {
      const unknown = { what: "an object in the manifests", value: override.of, known: [...indices.keys()] };
      addUnknown(at, ["of"], unknown, problems);
    }
  }
  return result.filter((object) => object !== undefined);
}

/** An application's quorum and replication follow from its size, so they must see the overridden replicas. */
export function withOverriddenSizes(
  applications: FoundApplications,
  input: readonly OverrideInput[],
): FoundApplications {
  const sizes = new Map(
    input.flatMap(({ of, replicas }) =>
      replicas === undefined ? [] : [[fullReference(of), replicas] as const],
    ),
  );
  const resized = (application: FoundApplication): FoundApplication => {
    if (!application.members.some(({ workload }) => sizes.has(workload.subject))) return application;
    const members = application.members.map(({ workload, role }) => ({
      role,
      workload: { ...workload, replicas: sizes.get(workload.subject) ?? workload.replicas },
    }));
    return { ...application, members };
  };
  return { ...applications, found: applications.found.map(resized), all: applications.all.map(resized) };
}

export function withOverriddenRates(users: TrafficModel, input: readonly OverrideInput[]): TrafficModel {
  const factor = input
    .filter(
      ({ of, traffic }) =>
        traffic !== undefined && fullReference(of) === `service/${users.namespace}/${users.service}`,
    )
    .reduce((product, { traffic = 1 }) => product * traffic, 1);
  return { ...users, ratePerSecond: users.ratePerSecond.map((rate) => rate * factor) };
}

function checkFields(
  { of, remove, traffic, minReplicas, maxReplicas, ...fields }: OverrideInput,
  object: KubernetesObject,
  at: Place,
  problems: ObjectContext["problems"],
): void {
  const expect = (isValid: boolean, what: string): void => {
    if (!isValid) addProblem(at, ["of"], { message: `expected ${what}`, value: of }, problems);
  };
  if (remove === true) expect(object.kind === "ResourceQuota", "a ResourceQuota, because of remove");
  if (traffic !== undefined) expect(object.kind === "Service", "a Service, because of traffic");
  if (object.kind === "HorizontalPodAutoscaler")
    expect(
      (minReplicas ?? object.spec.minReplicas) <= (maxReplicas ?? object.spec.maxReplicas),
      "a minReplicas of at most maxReplicas",
    );
  else expect((minReplicas ?? maxReplicas) === undefined, "a HorizontalPodAutoscaler");
  const spec = podSpecOf(object);
  if (Object.keys(fields).length > 0) expect(spec !== undefined, "a workload");
  if (spec === undefined) return;
  const hasSize = isWorkload(object) && workloadSize(object) !== undefined;
  if (fields.replicas !== undefined) expect(hasSize, "a workload with replicas");
  if (fields.centres !== undefined)
    expect(isScalable(object), "a workload with replicas, because of centres");
  if (fields.completions !== undefined) expect(managedBy("Job", object) !== undefined, "a Job");
  const known = [...spec.initContainers, ...spec.containers].map(({ name }) => name);
  for (const value of Object.keys(fields.containers ?? {}).filter((name) => !known.includes(name)))
    addUnknown(at, ["containers", value], { what: `a container of ${of}`, value, known }, problems);
}

function overridden(object: KubernetesObject, override: OverrideInput): KubernetesObject {
  const { replicas, completions, centres } = override;
  if (object.kind === "HorizontalPodAutoscaler") {
    const { minReplicas = object.spec.minReplicas, maxReplicas = object.spec.maxReplicas } = override;
    return { ...object, spec: { ...object.spec, minReplicas, maxReplicas } };
  }
  const own = podSpecOf(object);
  if (own === undefined) return object;
  const spec = centres !== undefined && isScalable(object) ? spreadOver(centres, own, object.selector) : own;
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
