/**
 * The API server's admission plugins for pods. They add the priority of the PriorityClass, the overhead and node
 * selector of the RuntimeClass, the defaults of LimitRanges and the default tolerations, and they refuse pods that
 * break a limit or a quota. Admission is separate from reading, because the pods of a snapshot have already passed it.
 */

import { type PodRejection, rejectionReason } from "../../base/metrics/pod-rejection.ts";
import { severityFor } from "../../base/problem.ts";
import { closestOf } from "../../base/spelling.ts";
import type { WarningKind } from "../../base/warnings.ts";
import type { Container } from "../api/containers.ts";
import type { PriorityClass } from "../api/disruptions.ts";
import type { Injectors } from "../api/meshes.ts";
import type { ResourceQuota } from "../api/namespaces.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { PodSpec } from "../api/pods.ts";
import { qosClassOf } from "../api/qos.ts";
import { SECURITY_LEVELS, type SecurityLevel, securityViolation } from "../api/security.ts";
import { isTolerated, type TaintEffect, type Toleration } from "../api/tolerations.ts";
import { TAINT_MEMORY_PRESSURE, TAINT_NOT_READY, TAINT_UNREACHABLE } from "../api/well-known.ts";
import type { Problems } from "../read/problems.ts";
import { initialPodCount } from "./desired-pods.ts";
import { LimitRanges } from "./limit-ranges.ts";
import { isManagedByOperator } from "./operator-managed.ts";
import { Quotas } from "./quotas.ts";
import { RuntimeClasses } from "./runtime-classes.ts";
import { isWorkload, managedBy, podSpecOf } from "./workload-kinds.ts";

/** The built-in PriorityClasses (pkg/apis/scheduling/v1/helpers.go). */
export const SYSTEM_PRIORITY_CLASSES: ReadonlyMap<string, number> = new Map([
  ["system-node-critical", 2_000_001_000],
  ["system-cluster-critical", 2_000_000_000],
]);

/**
 * The default of kube-apiserver's --default-not-ready-toleration-seconds and
 * --default-unreachable-toleration-seconds.
 */
const DEFAULT_TOLERATION_SECONDS = 300;

/** The kinds that {@link admitObjects} consults when it admits a pod. */
export const ADMISSION_INPUT_KINDS: readonly KubernetesObject["kind"][] = [
  "PriorityClass",
  "LimitRange",
  "RuntimeClass",
  "Namespace",
];

const NO_EXECUTE: TaintEffect = "NoExecute";

export interface AdmissionOptions {
  /** The settings of the DefaultTolerationSeconds plugin. Undefined disables it. */
  readonly defaultTolerationSeconds?: { readonly notReady: number; readonly unreachable: number } | undefined;
  /** Enables the PodTolerationRestriction plugin, which is off by default (DefaultOffAdmissionPlugins). */
  readonly podTolerationRestriction?: boolean;
  /** Without them, every container counts as the application's. */
  readonly injectors?: Injectors;
  /** The file name to show in errors and warnings, such as the scenario's file. */
  readonly file: string;
}

/** The default settings of kube-apiserver. */
export const DEFAULT_ADMISSION: Pick<AdmissionOptions, "defaultTolerationSeconds"> = {
  defaultTolerationSeconds: { notReady: DEFAULT_TOLERATION_SECONDS, unreachable: DEFAULT_TOLERATION_SECONDS },
};

/**
 * Applies admission to all pods and pod templates, using the PriorityClasses, LimitRanges, RuntimeClasses and
 * Namespaces in `objects`. A missing PriorityClass is an error. A template that Pod Security or its explicit priority
 * rules out gets a `rejection`, and a simulation then creates none of its pods. DaemonSets get no default tolerations,
 * because their controller adds the same tolerations without a time limit before admission sees the pod.
 */
export function admitObjects(
  objects: readonly KubernetesObject[],
  options: AdmissionOptions,
  problems: Problems,
): KubernetesObject[] {
  const classes = new PriorityClasses(objects);
  const ranges = new LimitRanges(objects);
  const levels = enforcedLevels(objects);
  const runtimes = new RuntimeClasses(objects, options.file, problems);
  return objects.map((object) => {
    const { namespace } = object.metadata;
    const admit = (spec: PodSpec, path: string): PodSpec => {
      const withRuntime = runtimes.admit(
        spec,
        `${object.kind} ${namespace}/${object.metadata.name}: ${path}`,
      );
      const withRequests = ranges.admit(withRuntime, namespace);
      for (const { message, warning } of limitProblems(ranges, withRequests, object, options)) {
        problems.add({
          file: options.file,
          path: `${object.kind} ${namespace}/${object.metadata.name}: ${path}`,
          message,
          ...severityFor(warning),
        });
      }
      const rejection = rejectionOf(object, withRequests, levels.get(namespace), classes);
      if (rejection !== undefined) {
        const place = `${object.kind} ${namespace}/${object.metadata.name}: ${path}`;
        problems.add({ file: options.file, ...rejectionWarning(rejection, spec, place) });
      }
      // A pod that runs has been admitted already, although its successor would not be.
      const isRunning = object.kind === "Pod" && object.status.phase === "Running";
      const withPriority = classes.admit(
        rejection === undefined || isRunning ? withRequests : { ...withRequests, rejection },
        `${object.kind} ${object.metadata.namespace}/${object.metadata.name}: ${path}`,
        options.file,
        problems,
      );
      if (managedBy("DaemonSet", object) !== undefined) return withPriority;
      const tolerating = withDefaultTolerations(withPriority, options);
      return options.podTolerationRestriction === true
        ? withMemoryPressureToleration(tolerating)
        : tolerating;
    };
    // The API server sets both fields, so such a pod has passed admission under the rules of its day.
    if (object.kind === "Pod" && object.metadata.uid !== "" && object.spec.priority !== undefined)
      return object;
    if (object.kind === "Pod") return { ...object, spec: admit(object.spec, "spec") };
    if (object.kind === "CronJob") {
      const { jobTemplate } = object;
      const spec = admit(jobTemplate.template.spec, "spec.jobTemplate.spec.template.spec");
      return { ...object, jobTemplate: { ...jobTemplate, template: { ...jobTemplate.template, spec } } };
    }
    if (!isWorkload(object)) return object;
    return {
      ...object,
      template: { ...object.template, spec: admit(object.template.spec, "spec.template.spec") },
    };
  });
}

function rejectionOf(
  object: KubernetesObject,
  spec: PodSpec,
  enforced: EnforcedLevel | undefined,
  classes: PriorityClasses,
): PodRejection | undefined {
  const level = enforced?.level;
  // An operator sets a securityContext that its custom resource does not show, so only what the baseline forbids is certain.
  const checkedLevel = level === "restricted" && isManagedByOperator(object) ? "baseline" : level;
  const violation = checkedLevel && securityViolation(spec, checkedLevel, enforced?.minor);
  if (level !== undefined && violation !== undefined) return { by: "podSecurity", level, violation };
  return object.metadata.uid === "" && !classes.computes(spec) ? { by: "priority" } : undefined;
}

function rejectionWarning(rejection: PodRejection, { priority }: PodSpec, path: string) {
  const facts =
    rejection.by === "priority"
      ? {
          path: `${path}.priority`,
          value: priority,
          message: "expected a priorityClassName instead: the API server rejects an explicit priority",
        }
      : { path, message: `the API server would reject this pod, because ${rejectionReason(rejection)}` };
  return { ...facts, ...severityFor("rejectedPod") };
}

/** It is no error if only the proxy of a mesh breaks a LimitRange, because the mesh may not have its default settings. */
function limitProblems(
  ranges: LimitRanges,
  spec: PodSpec,
  { kind, metadata: { namespace, name } }: KubernetesObject,
  { injectors }: AdmissionOptions,
): { message: string; warning?: WarningKind }[] {
  const reasons = ranges.refusals(spec, namespace);
  const injected = spec.containers.flatMap((container) => injectors?.get(container.name) ?? []);
  // A pod with a proxy and without `meshProxy` is a gateway, whose proxy is the application.
  const injector = spec.meshProxy?.mesh ?? injected.find(({ isMeshProxy }) => !isMeshProxy)?.name;
  if (injector !== undefined && reasons.length > 0) {
    const isOfApplication = (container: Container): boolean => !injectors?.has(container.name);
    const withoutProxy = {
      ...spec,
      containers: spec.containers.filter(isOfApplication),
      initContainers: spec.initContainers.filter(isOfApplication),
    };
    const message = `a LimitRange rejects the pods of ${kind} ${namespace}/${name} with ${injector}'s proxy (${reasons.join("; ")}); they are simulated as if the mesh's settings avoided that`;
    if (ranges.refusals(withoutProxy, namespace).length === 0)
      return [{ message, warning: "unsimulatedField" }];
  }
  return reasons.map((reason) => ({
    message: `expected a pod that the namespace's LimitRange allows: ${reason}`,
  }));
}

interface EnforcedLevel {
  readonly level: SecurityLevel;
  /** Set if the label `enforce-version` pins the standards to those of Kubernetes 1.`minor`. */
  readonly minor?: number;
}

/** Returns the Pod Security level of each namespace that has an `enforce` label. */
export function enforcedLevels(objects: readonly KubernetesObject[]): Map<string, EnforcedLevel> {
  const levels = new Map<string, EnforcedLevel>();
  for (const { kind, metadata } of objects) {
    const label = kind === "Namespace" ? metadata.labels["pod-security.kubernetes.io/enforce"] : undefined;
    const level = SECURITY_LEVELS.find((candidate) => candidate === label);
    if (level === undefined) continue;
    const minor = /^v1\.(\d+)$/.exec(
      metadata.labels["pod-security.kubernetes.io/enforce-version"] ?? "",
    )?.[1];
    levels.set(metadata.name, { level, ...(minor !== undefined && { minor: Number(minor) }) });
  }
  return levels;
}

/**
 * Reports each workload whose pods do not all fit in the ResourceQuotas, and drops the bare pods that do not
 * fit. A workload keeps its replicas, because its controller retries until quota is free.
 * Earlier workloads in `objects` use the quota first. All pods are treated as new, so the usage in a quota's
 * status is ignored.
 */
export function withinQuotas(
  objects: readonly KubernetesObject[],
  onRejected: (message: string, quota: ResourceQuota) => void,
): readonly KubernetesObject[] {
  const unused = objects.flatMap((object) =>
    object.kind === "ResourceQuota" ? [{ ...object, used: {} }] : [],
  );
  if (unused.length === 0) return objects;
  const quotas = new Quotas(unused);
  return objects.flatMap((object): KubernetesObject[] => {
    const { namespace, name, ownerReferences } = object.metadata;
    // An object that a controller owns is already counted through its owner.
    if (ownerReferences.some(({ controller }) => controller)) return [object];
    const spec = podSpecOf(object);
    const wanted = isWorkload(object) ? initialPodCount(object) : 1;
    // Skip objects without pods, and DaemonSets, whose number of pods is not known here. A DaemonSet's pods
    // are checked against the quota when they are created.
    if (spec === undefined || wanted === undefined) return [object];
    const { pods, reason, quota } = quotas.create(spec, namespace, wanted);
    if (quota === undefined) return [object];
    const message = `${object.kind} ${namespace}/${name}: ${pods} of ${wanted} pods are created at first: ${reason}`;
    onRejected(message, quota);
    return isWorkload(object) ? [object] : [];
  });
}

/** The Priority admission plugin (plugin/pkg/admission/priority). */
export class PriorityClasses {
  readonly #classes = new Map<string, Pick<PriorityClass, "value" | "preemptionPolicy">>();
  #default: PriorityClass | undefined;

  constructor(objects: Iterable<KubernetesObject>) {
    for (const [name, value] of SYSTEM_PRIORITY_CLASSES) {
      this.#classes.set(name, { value, preemptionPolicy: "PreemptLowerPriority" });
    }
    for (const object of objects) {
      if (object.kind !== "PriorityClass") continue;
      this.#classes.set(object.metadata.name, object);
      // If there are several global defaults, the one with the lowest value is used.
      const lower = this.#default === undefined || object.value < this.#default.value;
      if (object.globalDefault && lower) this.#default = object;
    }
  }

  /**
   * Whether the pod's explicit `priority`, if any, is acceptable. It returns false if the pod has no
   * priorityClassName and its priority differs from the default, because the API server rejects such a pod.
   */
  computes({ priority, priorityClassName }: PodSpec): boolean {
    return (
      priority === undefined || priorityClassName !== undefined || priority === (this.#default?.value ?? 0)
    );
  }

  /**
   * Resolves the pod's priority and preemption policy. An explicit priority without a priorityClassName is
   * kept.
   */
  admit(spec: PodSpec, path: string, file: string, problems: Problems): PodSpec {
    const name = spec.priorityClassName;
    if (name === undefined) {
      if (spec.priority !== undefined) return spec;
      const chosen = this.#default;
      if (chosen === undefined) return { ...spec, priority: 0 };
      return { ...spec, ...resolved(chosen, spec), priorityClassName: chosen.metadata.name };
    }
    const found = this.#classes.get(name);
    if (found === undefined) {
      const suggestion = closestOf(name, this.#classes.keys());
      problems.add({
        file,
        path: `${path}.priorityClassName`,
        value: name,
        message: "expected the name of a PriorityClass",
        ...(suggestion === undefined ? {} : { suggestion }),
        severity: "error",
      });
      return { ...spec, priority: spec.priority ?? 0 };
    }
    if (spec.priority !== undefined && spec.priority !== found.value) {
      const message = `expected no priority, or ${found.value} to match the PriorityClass ${name}`;
      problems.add({ file, path: `${path}.priority`, value: spec.priority, message, severity: "error" });
    }
    return { ...spec, ...resolved(found, spec) };
  }
}

function resolved(
  found: Pick<PriorityClass, "value" | "preemptionPolicy">,
  spec: PodSpec,
): Pick<PodSpec, "priority" | "preemptionPolicy"> {
  const never = found.preemptionPolicy === "Never" || spec.preemptionPolicy === "Never";
  return { priority: found.value, preemptionPolicy: never ? "Never" : "PreemptLowerPriority" };
}

/**
 * Adds the not-ready and unreachable tolerations, unless the pod already tolerates the taint
 * (plugin/pkg/admission/defaulttolerationseconds).
 */
function withDefaultTolerations(
  spec: PodSpec,
  { defaultTolerationSeconds: seconds }: Pick<AdmissionOptions, "defaultTolerationSeconds">,
): PodSpec {
  if (seconds === undefined) return spec;
  const added: Toleration[] = [];
  if (!tolerates(spec, TAINT_NOT_READY)) added.push(tolerationFor(TAINT_NOT_READY, seconds.notReady));
  if (!tolerates(spec, TAINT_UNREACHABLE)) added.push(tolerationFor(TAINT_UNREACHABLE, seconds.unreachable));
  return added.length === 0 ? spec : { ...spec, tolerations: [...spec.tolerations, ...added] };
}

/**
 * Lets every pod except a BestEffort one tolerate memory pressure (Admit in
 * plugin/pkg/admission/podtolerationrestriction).
 */
function withMemoryPressureToleration(spec: PodSpec): PodSpec {
  const taint = { key: TAINT_MEMORY_PRESSURE, value: "", effect: "NoSchedule" } as const;
  if (qosClassOf(spec) === "BestEffort" || isTolerated(spec.tolerations, taint)) return spec;
  return { ...spec, tolerations: [...spec.tolerations, { ...taint, operator: "Exists" }] };
}

function tolerates(spec: PodSpec, taint: string): boolean {
  return spec.tolerations.some(
    ({ key, effect }) => (key === taint || key === "") && (effect === NO_EXECUTE || effect === ""),
  );
}

function tolerationFor(key: string, tolerationSeconds: number): Toleration {
  return { key, operator: "Exists", value: "", effect: NO_EXECUTE, tolerationSeconds };
}
