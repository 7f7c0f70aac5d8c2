/**
 * Validation that needs the compiled model. For example, it checks that the schedulers that pods name exist,
 * and that each objective refers to an existing workload or Service.
 */

import { SUBJECT_FORMS, type SubjectKind } from "../../base/metrics/metric-definition.ts";
import { METRICS, type MetricName } from "../../base/metrics/metric-table.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import { isOneCluster, isPlacedStore, parseSubject, withNamespace } from "../../base/metrics/subject.ts";
import { namePattern } from "../../base/name-pattern.ts";
import { storeRulesOf } from "../../cluster/applications/rules/places.ts";
import type { NodeGroupModel } from "../../cluster/autoscaling/rules/model.ts";
import { AUTOSCALERS } from "../../cluster/autoscaling/rules/model.ts";
import { DOMAINS } from "../../cluster/isolation/rules/dimensions.ts";
import { workloadsOf } from "../../cluster/isolation/rules/workloads.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model, PolicyModel, ScenarioModel } from "../../cluster/model/model.ts";
import { VOLCANO_SCHEDULER } from "../../kube/api/gangs.ts";
import { userOf } from "../../kube/api/workloads.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { incompleteKueueWarnings } from "../../policies/kueue/warnings.ts";
import {
  DEFAULT_SCHEDULER_NAME,
  GKE_SCHEDULER_NAME,
  MISSING_OBJECT_SCHEDULER_NAME,
  profileFor,
} from "../../policies/profiles.ts";
import { addAssumption } from "../assumptions.ts";
import { isRtoOfService } from "../objectives.ts";
import type { ScenarioFile } from "../scenario.ts";
import type { Scenario } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place } from "../shape.ts";
import { ownerOf } from "./data-steps.ts";
import { waitSubjectsOf } from "./wait-subjects.ts";

/**
 * Warns about pods whose `schedulerName` matches no profile. Such a pod stays Pending, as it does in
 * Kubernetes.
 */
export function checkSchedulerNames(
  model: Model | undefined,
  policies: ScenarioModel["policies"],
  place: Place,
  problems: Problems,
): void {
  if (model === undefined) return;
  const firstUserOf = new Map<string, string>();
  for (const object of clustersOf(model).flatMap((one) => one.model.objects)) {
    const spec = podSpecOf(object);
    if (spec === undefined || firstUserOf.has(spec.schedulerName)) continue;
    if (spec.schedulerName === VOLCANO_SCHEDULER && spec.schedulingGroup !== undefined) continue;
    firstUserOf.set(
      spec.schedulerName,
      `${object.kind} ${object.metadata.namespace}/${object.metadata.name}`,
    );
  }
  for (const { name, classes } of model.arrivals) {
    for (const { template } of classes) {
      if (!firstUserOf.has(template.spec.schedulerName))
        firstUserOf.set(template.spec.schedulerName, `arrivals ${name}`);
    }
  }
  for (const [index, policy] of policies.entries()) {
    for (const [schedulerName, user] of firstUserOf) {
      const profile = profileFor(policy.profiles, schedulerName);
      if (schedulerName === GKE_SCHEDULER_NAME && profile?.schedulerName === DEFAULT_SCHEDULER_NAME) {
        const text = `the default profile places the pods of ${schedulerName}, which would pack them more tightly`;
        addAssumption(place, ["controlPlane", "scheduler"], text, problems);
      }
      if (profile !== undefined) continue;
      const message =
        schedulerName === MISSING_OBJECT_SCHEDULER_NAME
          ? `the pods of ${user} never start, because their schedulerName "${schedulerName}" stands for a missing object, such as a ConfigMap`
          : `${user} has the schedulerName "${schedulerName}", but policy ${policy.name} has no such profile, so its pods stay Pending`;
      addProblem(
        place,
        ["policies", index],
        { message, warning: "unschedulablePod", isUnknownScheduler: true },
        problems,
      );
    }
  }
}

/** Warns if the Jobs or queues under a policy rely on Kueue objects that are missing. */
export function checkQueues(
  model: Model | undefined,
  policies: ScenarioModel["policies"],
  place: Place,
  problems: Problems,
): void {
  if (model === undefined) return;
  const arriving = model.arrivals.flatMap(({ classes }) => classes.flatMap(({ job }) => job ?? []));
  const warnings = policies.flatMap(({ kueue = [] }) =>
    incompleteKueueWarnings([...kueue, ...model.objects, ...arriving]),
  );
  for (const message of new Set(warnings))
    addProblem(place, ["workload"], { message, warning: "unschedulablePod" }, problems);
}

/**
 * Checks the `without` list of each policy, which names the autoscalers, workloads or isolation rules to
 * leave out of that policy's runs. Unknown names are reported as errors.
 */
export function checkWithout(
  { scenario }: ScenarioFile,
  model: Model | undefined,
  place: Place,
  problems: Problems,
): void {
  if (model === undefined) return;
  const workloads = model.objects.map(subjectOf);
  const optional = clustersOf(model).flatMap(({ model: { descheduler, isolation } }) => [
    ...(descheduler === undefined ? [] : ["descheduler"]),
    ...(isolation === undefined
      ? []
      : ["isolation", ...isolation.rules.map(({ name }) => `isolation/${name}`)]),
  ]);
  const known = [...AUTOSCALERS, ...new Set(optional), ...workloads];
  for (const [index, policy] of (scenario.spec.policies ?? []).entries()) {
    const { without = [] } = typeof policy === "string" ? {} : policy;
    for (const [nth, value] of without.entries()) {
      if (known.includes(value)) continue;
      const what = "an autoscaler, a workload in the manifests or an isolation rule";
      addUnknown(place, ["policies", index, "without", nth], { what, value, known }, problems);
    }
  }
}

/** Warns if a StatefulSet's rollout relies on `maxUnavailable` while the feature gate is off. */
export function checkFeatureGates(model: Model, place: Place, problems: Problems): void {
  if (model.controlPlane.controllerManager.maxUnavailableStatefulSet === true) return;
  for (const { kind, namespace, name, change } of model.rollouts) {
    if (kind !== "StatefulSet" || change.kind !== "template") continue;
    const usesMaxUnavailable = model.objects.some(
      (object) =>
        object.kind === "StatefulSet" &&
        object.metadata.namespace === namespace &&
        object.metadata.name === name &&
        !("absolute" in object.maxUnavailable && object.maxUnavailable.absolute <= 1),
    );
    if (!usesMaxUnavailable) continue;
    const message = `${namespace}/${name} is updated one pod at a time: its maxUnavailable needs controlPlane.featureGates.MaxUnavailableStatefulSet, which is off in Kubernetes 1.36`;
    addProblem(place, ["workload", "rollouts"], { message, warning: "ignoredByCluster" }, problems);
  }
}

/**
 * Checks that the subject of each objective (the workload, Service or other item in its `of` field) exists.
 * It also rejects a cost objective if no node pool has a price.
 */
export function checkObjectives(
  { scenario }: ScenarioFile,
  model: Model | undefined,
  policies: readonly PolicyModel[],
  place: Place,
  problems: Problems,
): void {
  if (model === undefined) return;
  for (const [index, { metric, of = "cluster", except = [] }] of (scenario.spec.objectives ?? []).entries()) {
    if (metric === "cost" && !poolsIn(model).some(({ price }) => price > 0)) {
      const message = "expected a node pool with a price, because the cost is otherwise always 0";
      addProblem(place, ["objectives", index, "metric"], { message }, problems);
    }
    const subjects = [
      { path: ["of"], subject: withStoreName({ metric, of }, model) },
      ...except.map((one, nth) => ({ path: ["except", nth], subject: { metric, of: one } })),
    ];
    for (const { path, subject } of subjects) {
      const unknown = unknownSubject(subject, scenario, model, policies);
      // If a manifest could not be read, no subjects are known, and that error has already been reported.
      if (unknown === undefined || (unknown.known.length === 0 && problems.hasErrors)) continue;
      addUnknown(place, ["objectives", index, ...path], unknown, problems);
    }
  }
}

/** Any workload of an application names its data, as in `spec.data`. The results have the application's name. */
export function withStoreName<Input extends { readonly metric: string; readonly of?: string | undefined }>(
  input: Input,
  model: Model | undefined,
): Input {
  const { metric, of = "" } = input;
  const isOfData = METRICS.Scenario.find(metric)?.subjects.includes("data");
  if (!isOfData || model === undefined || dataSubjects([], model)[0].includes(of)) return input;
  const owner = ownerOf(of, model.applications ?? []);
  return owner?.reportsData ? { ...input, of: owner.name } : input;
}

/** If the scenario lacks the subject, returns those of its kind that it has, and a description of them. */
export function unknownSubject(
  { metric, of }: MetricRef,
  scenario: Scenario,
  model: Model,
  policies: readonly PolicyModel[],
): { readonly what: string; readonly value: string; readonly known: readonly string[] } | undefined {
  const subjects = METRICS.Scenario.find(metric)?.subjects;
  if (of === "cluster" || of === "*" || subjects === undefined) return undefined;
  const [known, what] = subjects.includes("data")
    ? dataSubjects(subjects, model)
    : isOneCluster(of)
      ? clusterSubjects(metric, model)
      : subjectsOf({ metric, of }, scenario, model, policies);
  const pattern = namePattern(of);
  return known.some((name) => pattern.test(name)) ? undefined : { what, value: of, known };
}

/**
 * Returns the valid values for an objective's `of` field that have the same prefix as `of`, such as
 * `service/`. Also returns a description of those values for error messages.
 */
function subjectsOf(
  { metric, of }: MetricRef,
  { spec }: Scenario,
  model: Model,
  policies: readonly PolicyModel[],
): readonly [names: readonly string[], what: string] {
  const subject = parseSubject(of);
  const { kind } = subject;
  if (kind === "service") {
    const input = (spec.workload?.traffic ?? []).flatMap(({ service = [] }) => service);
    const byHost = model.traffic.map(({ namespace, service }) => `${namespace}/${service}`);
    const services = [...new Set([...input.map(withNamespace), ...byHost])];
    const centres = model.topology.centres.map(({ name }) => name);
    // Results for the clients in one centre are named `service/<namespace>/<name>/<centre>`.
    const perCentre = services.flatMap((service) => centres.map((centre) => `service/${service}/${centre}`));
    const isPerCentre = subject.name.includes("/") && !isRtoOfService({ metric, of });
    return [
      isPerCentre ? perCentre : services.map((service) => `service/${service}`),
      "a Service with traffic",
    ];
  }
  if (isPlacedStore(of))
    return [(model.placedStores ?? []).map(({ name }) => name), "a store outside the cluster"];
  if (kind === "resource") {
    const resources = new Set(model.topology.nodes.flatMap(({ allocatable }) => Object.keys(allocatable)));
    return [[...resources].map((name) => `resource/${name}`), "a resource that the nodes have"];
  }
  if (kind === "driver") {
    const drivers = model.objects.flatMap((object) =>
      object.kind === "ResourceSlice" ? [`driver/${object.driver}`] : [],
    );
    return [[...new Set(drivers)], "a driver of the cluster's devices"];
  }
  if (kind === "pool") {
    return [poolsIn(model).map(({ name }) => `pool/${name}`), "a node pool with a price or with autoscaling"];
  }
  if (kind === "namespace") {
    const classes = model.arrivals.flatMap((stream) => stream.classes);
    const owners = [...model.objects.map(({ metadata }) => metadata), ...classes];
    return [[...new Set(owners.map(({ namespace }) => `namespace/${namespace}`))], "a namespace with jobs"];
  }
  if (kind === "user") {
    const classes = model.arrivals.flatMap((stream) => stream.classes);
    const jobs = [...model.objects, ...classes.flatMap(({ job }) => job ?? [])];
    const users = [
      ...classes.map(({ logged }) => logged?.user),
      ...jobs.map(({ metadata }) => userOf(metadata)),
    ];
    return [
      [...new Set(users)].flatMap((user) => (user === undefined ? [] : `user/${user}`)),
      "a user with jobs",
    ];
  }
  if (kind === "priority") return [waitSubjectsOf(model, policies).priority, "the priority of a pod"];
  if (kind === "queue") return [waitSubjectsOf(model, policies).queue, "a ClusterQueue"];
  if (kind === "arrival") return [model.arrivals.map(({ name }) => `arrival/${name}`), "an arrival stream"];
  if (kind === "isolation") {
    const rules = clustersOf(model).flatMap((cluster) => cluster.model.isolation?.rules ?? []);
    return [rules.map(({ name }) => `isolation/${name}`), "a rule in spec.isolation"];
  }
  if (DOMAINS.some((domain) => domain === kind)) {
    const workloads = workloadsOf(model.objects).filter(({ replicas = 0 }) => replicas > 0);
    return [workloads.map(({ key }) => `${kind}/${key}`), "a workload in the manifests"];
  }
  const names = model.objects.map(subjectOf);
  return [names.filter((name) => parseSubject(name).kind === kind), `a ${kind} in the manifests`];
}

/** The clusters share their users, so these are measured only for all of them together. */
const SHARED_METRICS: readonly string[] = ["availability", "restartsByOverload"] satisfies MetricName[];

function clusterSubjects(
  metric: string,
  { clusters = [] }: Model,
): readonly [names: readonly string[], what: string] {
  if (SHARED_METRICS.includes(metric)) return [["cluster"], "the subject that stands for all clusters"];
  return [
    ["cluster", ...clusters.map(({ name }) => `cluster/${name}`)],
    "one of several clusters, or all of them",
  ];
}

function poolsIn(model: Model): NodeGroupModel[] {
  return clustersOf(model).flatMap((cluster) => cluster.model.autoscaling?.nodes?.groups ?? []);
}

function dataSubjects(
  subjects: readonly SubjectKind[],
  model: Model,
): readonly [names: readonly string[], what: string] {
  const etcdObjects = subjects.includes("etcdObjects") ? [SUBJECT_FORMS.etcdObjects] : [];
  const { data = [], singleStores = [] } = model;
  const own = storeRulesOf(model)
    .filter(({ reportsData }) => reportsData)
    .map(({ name }) => name);
  const onStorage = (model.storage ?? [])
    .flatMap(({ workloads }) => workloads)
    .map((one) => ownerOf(one, model.applications ?? [])?.name ?? one);
  const singles = singleStores.filter(({ reportsData }) => reportsData);
  return [
    [...[...data, ...singles].map(({ of }) => of), ...own, ...onStorage, ...etcdObjects],
    "an item of spec.data",
  ];
}

export function checkPool({ scenario }: ScenarioFile, pool: string, place: Place, problems: Problems): void {
  const known = (scenario.spec.topology?.sites ?? []).flatMap((site) =>
    site.centres.flatMap((centre) => (centre.nodePools ?? []).map(({ name }) => `${centre.name}/${name}`)),
  );
  if (!known.includes(pool)) addUnknown(place, [], { what: "a node pool", value: pool, known }, problems);
}
