/**
 * The path of an objective is its subject, with what that calls and needs: its Services and routes, volumes, namespace, the other
 * members of its application, and what the whole cluster needs, such as ingress controllers, webhooks and the cluster DNS.
 *
 * Each object lists what it needs, and the path is all that can be reached from the subjects of the objectives. A call that the
 * input only suggests counts too. Without objectives, or with requirements, every workload and Service is a subject.
 *
 * For example, `web` has an objective and calls `db`. The path has both, the claims of `db` and their StorageClass. It does
 * not have `reports`, although that calls `db` too.
 */

import { isOneCluster, parseSubject } from "../../base/metrics/subject.ts";
import { boundedBy } from "../../base/objective-subjects.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import type { ClaimSpec } from "../../kube/api/storage.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { calledWebhooks } from "../../kube/rules/pod-webhooks.ts";
import { topControllers } from "../../kube/rules/snapshot/workloads.ts";
import { podSpecOf, scaleTargetOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../evidence/compiled-input.ts";
import { hostReferencesIn } from "../evidence/host-references.ts";
import { inferCalls } from "../evidence/infer-calls.ts";
import { waitsIn } from "../evidence/init-waits.ts";
import { statesAllCalls } from "../evidence/listed-calls.ts";
import { suspectedCalls } from "../evidence/suspected-calls.ts";
import type { Objective } from "../objectives.ts";
import { membersIn } from "./leaves.ts";
import { CLUSTER, namespaceSubject } from "./unread-part.ts";

/** The first subject needs the second. */
export type Need = readonly [subject: string, needed: string];

/** Returns a test of whether a subject is on the path of any objective. `origins` lead from objects to the resources that create them. */
export function pathOf(
  objectives: readonly Objective[],
  input: CompiledInput,
  origins: readonly Need[],
): (subject: string) => boolean {
  const needs = Map.groupBy(
    [
      ...origins,
      ...callNeeds(input),
      ...clusterNeeds(input),
      ...objectNeeds(input),
      ...unstatedNamespaceNeeds(input),
    ],
    ([subject]) => subject,
  );
  const isSubject = subjectTest(objectives, input);
  const candidates = [
    ...input.objects
      .filter((object) => object.kind === "Service" || podSpecOf(object) !== undefined)
      .map(subjectOf),
    ...needs.keys().filter((subject) => parseSubject(subject).kind === "external"),
    ...input.objects.filter(({ kind }) => kind === "CronJob").map(subjectOf),
  ];
  const path = new Set([CLUSTER, ...candidates.filter(isSubject)]);
  // The loop also visits the entries that it adds.
  for (const subject of path) for (const [, needed] of needs.get(subject) ?? []) path.add(needed);
  // A Deployment may be one that an unknown operator would create.
  return (subject) => path.has(subject) || (subject.startsWith("deployment/") && isSubject(subject));
}

const SUBJECT_KINDS =
  /^(?:\*|service|external|storageclass|pod|deployment|\w+set|replicationcontroller|(?:cron)?job)$/;

/** An objective on the cluster, a zone, a queue or the like is about all that runs there. */
function subjectTest(
  objectives: readonly Objective[],
  { model }: CompiledInput,
): (subject: string) => boolean {
  const isAboutAll = ({ of }: Objective): boolean =>
    isOneCluster(of) || !SUBJECT_KINDS.test(parseSubject(of).kind);
  if (objectives.length === 0 || model.requirements !== undefined || objectives.some(isAboutAll))
    return () => true;
  const tests = objectives.map(boundedBy);
  return (subject) => tests.some((test) => test(subject));
}

function serviceSubject({
  namespace,
  service,
}: {
  readonly namespace: string;
  readonly service: string;
}): string {
  return `service/${namespace}/${service}`;
}

function callNeeds(input: CompiledInput): Need[] {
  const { model, spec, graph, configuration } = input;
  // A list of calls counts as complete.
  const { calls = [], cyclic = [] } = spec.workload?.calls === undefined ? inferCalls(graph) : {};
  const forFeatures = statesAllCalls(spec) ? [] : inferCalls(graph).forFeatures;
  return [
    ...[...graph.backends].flatMap(([service, workloads]) =>
      workloads.flatMap((workload): Need[] => [
        [subjectOf(service), subjectOf(workload)],
        [subjectOf(workload), subjectOf(service)],
      ]),
    ),
    ...(model.discovery?.calls ?? []).map((call): Need => [call.from, serviceSubject(call)]),
    ...[...calls, ...cyclic, ...forFeatures, ...waitsIn(graph, configuration), ...suspectedCalls(input)].map(
      ({ from, to }): Need => [subjectOf(from), subjectOf(to)],
    ),
    ...(spec.workload?.calls === undefined ? hiddenStoreNeeds(input) : []),
    ...hostReferencesIn(input).flatMap(({ users, host }) =>
      host.kind === "pods"
        ? users.flatMap((user) => host.workloads.map((needed): Need => [user, needed]))
        : [],
    ),
    ...(model.applications ?? []).flatMap((application) =>
      [application.name, ...application.members.map(({ workload }) => workload)].flatMap((member) =>
        subjectsIn(application).map((needed): Need => [member, needed]),
      ),
    ),
  ];
}

/** A workload with settings that the input lacks, as in an external Secret, may call any store of its namespace. */
function hiddenStoreNeeds({ graph, configuration, model, singleStores }: CompiledInput): Need[] {
  const stores = Map.groupBy(
    [...(model.applications ?? []).map(({ name }) => name), ...singleStores.map(({ of }) => of)],
    (store) => parseSubject(store).namespace,
  );
  const hasUnknownSettings = (workload: WorkloadObject): boolean =>
    configuration.missingSourcesOf(workload).length > 0 ||
    configuration.settingsOf(workload).some(({ isUnknown }) => isUnknown);
  return graph.running.flatMap((workload) => {
    const neighbours = stores.get(workload.metadata.namespace) ?? [];
    if (neighbours.length === 0 || !hasUnknownSettings(workload)) return [];
    return neighbours.map((store): Need => [subjectOf(workload), store]);
  });
}

function clusterNeeds({ model, objects, controllerOf }: CompiledInput): Need[] {
  const { server } = model.discovery?.dns ?? {};
  const webhooks = calledWebhooks(objects).filter(({ webhook }) => webhook.failurePolicy === "Fail");
  const needed = [
    ...subjectsIn({ network: model.network, storage: model.storage, from: model.discovery?.usersFrom }),
    ...(controllerOf?.values() ?? []),
    ...(server === undefined ? [] : [serviceSubject(server)]),
    ...webhooks.map(({ service }) => serviceSubject({ namespace: service.namespace, service: service.name })),
  ];
  return needed.map((subject) => [CLUSTER, subject]);
}

/** Returns the workloads that a part of the model names anywhere. */
function subjectsIn(part: object): string[] {
  return Array.from(membersIn(part), ({ value }) => value).filter(
    (value): value is string => typeof value === "string" && /^(?:deployment|\w+set|pod)\//.test(value),
  );
}

function objectNeeds(input: CompiledInput): Need[] {
  const controllerAbove = topControllers(input.objects);
  const workloads = Map.groupBy(input.graph.running, ({ metadata }) => metadata.namespace);
  const defaults = input.objects.filter((object) => object.kind === "StorageClass" && object.isDefault);
  const storageOf = ({ storageClassName, volumeName }: ClaimSpec): string[] => [
    ...(storageClassName === undefined ? defaults.map(subjectOf) : [`storageclass//${storageClassName}`]),
    ...(volumeName === undefined ? [] : [`persistentvolume//${volumeName}`]),
  ];
  return input.objects.flatMap((object): Need[] => {
    const subject = subjectOf(object);
    const { namespace } = object.metadata;
    const needed = object.kind === "PersistentVolumeClaim" ? storageOf(object.spec) : [];
    for (const { claimName, ephemeral, volumeClaimTemplate } of podSpecOf(object)?.volumes ?? []) {
      const template = ephemeral ?? volumeClaimTemplate;
      if (template !== undefined) needed.push(...storageOf(template.spec));
      if (claimName !== undefined) needed.push(`persistentvolumeclaim/${namespace}/${claimName}`);
    }
    if (namespace !== "") needed.push(namespaceSubject(namespace));
    const controller = controllerAbove(object);
    const users =
      controller === undefined ? usersOf(object, input.model, workloads) : [subjectOf(controller)];
    return [...needed.map((name): Need => [subject, name]), ...users.map((user): Need => [user, subject])];
  });
}

/** A manifest without a namespace gets the one that it is installed in. That may be any Namespace which has no workload. */
function unstatedNamespaceNeeds({ objects, graph, configuration }: CompiledInput): Need[] {
  const inUse = new Set(graph.running.map(({ metadata }) => metadata.namespace));
  const empty = objects.filter(({ kind, metadata }) => kind === "Namespace" && !inUse.has(metadata.name));
  return graph.running
    .filter((workload) => empty.length > 0 && configuration.lacksNamespace(workload))
    .flatMap((workload) => empty.map((namespace): Need => [subjectOf(workload), subjectOf(namespace)]));
}

/** Returns the subjects to which an object applies, although they do not name it. */
function usersOf(
  object: KubernetesObject,
  model: Model,
  workloads: ReadonlyMap<string, readonly WorkloadObject[]>,
): string[] {
  if (podSpecOf(object) !== undefined) return [];
  switch (object.kind) {
    case "Ingress":
    case "HTTPRoute":
      return object.rules.flatMap(({ backends }) => backends.map(({ service }) => `service/${service}`));
    case "HorizontalPodAutoscaler":
      return [scaleTargetOf(object) ?? []].flat();
    case "PodDisruptionBudget": {
      const selects = compileLabelSelector(object.selector);
      const neighbours = workloads.get(object.metadata.namespace) ?? [];
      return neighbours.filter(({ template }) => selects(template.labels)).map(subjectOf);
    }
    case "PersistentVolume":
      return [
        object.claimRef === undefined
          ? `storageclass//${object.storageClassName}`
          : `persistentvolumeclaim/${object.claimRef.namespace}/${object.claimRef.name}`,
      ];
    case "NodePool":
    case "NodeClaim":
      return model.autoscaling?.nodes === undefined ? [] : [CLUSTER];
    case "Gateway":
      return [CLUSTER];
    case "CronJob":
    case "Namespace":
    case "PersistentVolumeClaim":
    case "Service":
    case "StorageClass":
      return [];
    default:
      return [object.metadata.namespace === "" ? CLUSTER : namespaceSubject(object.metadata.namespace)];
  }
}
