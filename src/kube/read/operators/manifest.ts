/**
 * Builders for the manifests that an operator would create. A manifest is plain data in which any value may be a
 * Field of the custom resource. An absent Field leaves its key out, and an invalid one is reported where the user
 * wrote it (see `Field.derive`).
 */
import { isMapping } from "../../../base/units/plain-data.ts";
import { ANNOTATION_APPLICATION } from "../../api/well-known.ts";
import { Field } from "../field.ts";

export type Mapping = Readonly<Record<string, unknown>>;
export type Labels = Readonly<Record<string, string>>;

export interface Manifest extends Mapping {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels?: unknown; readonly annotations?: Labels };
}

export const HOSTNAME = "kubernetes.io/hostname";
export const ZONE = "topology.kubernetes.io/zone";
/** The bounds of a number of pods or of workloads in a custom resource. */
export const COUNT = { min: 0, max: 10_000 } as const;

export function or(field: Field, fallback: unknown): unknown {
  return field.present ? field : fallback;
}

export function pick(parent: Field, ...keys: readonly string[]): Mapping {
  return Object.fromEntries(keys.map((key) => [key, parent.at(key)]));
}

/** Returns the fields of a pod spec that decide where it runs, for an operator that keeps their names. */
export function placementIn(parent: Field): Mapping {
  return pick(
    parent,
    "affinity",
    "nodeSelector",
    "tolerations",
    "topologySpreadConstraints",
    "priorityClassName",
    "schedulerName",
  );
}

/**
 * Returns the variables of a container that let the application's profile read its timers. They hold the lines of the
 * given configuration that match `timers`, which the operator would write to a file.
 */
export function timerVariables(timers: RegExp, ...configuration: readonly Field[]): Mapping {
  const linesOf = (value: unknown, path: readonly string[]): string[] =>
    isMapping(value)
      ? Object.entries(value).flatMap(([key, member]) => linesOf(member, [...path, key]))
      : `${path.join(".")} ${value}`.split("\n").map((line) => line.replace(/[#%].*/, ""));
  const lines = configuration.flatMap(({ value }) => linesOf(value, [])).filter((line) => timers.test(line));
  return lines.length === 0 ? {} : { env: [{ name: "TIMERS", value: lines.join("\n") }] };
}

/** The lists that a strategic merge patch merges, with the key that identifies an item. */
const MERGE_KEYS: Labels = {
  containers: "name",
  initContainers: "name",
  volumes: "name",
  env: "name",
  topologySpreadConstraints: "topologyKey",
};

/** Applies a patch like a strategic merge patch: mappings and named items are merged, and other values replaced. */
export function patched(base: unknown, patch: unknown, key = ""): unknown {
  if (patch === undefined || (patch instanceof Field && !patch.present)) return base;
  const [before, after] = [opened(base), opened(patch)];
  const mergeKey = Object.hasOwn(MERGE_KEYS, key) ? MERGE_KEYS[key] : undefined;
  if (Array.isArray(before) && Array.isArray(after) && mergeKey !== undefined) {
    const idOf = (item: unknown): unknown => {
      const members = opened(item);
      return isMapping(members) ? opened(members[mergeKey]) : undefined;
    };
    const patchFor = (item: unknown): unknown => after.find((other) => idOf(other) === idOf(item));
    const added = after.filter((item) => before.every((other) => idOf(other) !== idOf(item)));
    return [...before.map((item) => patched(item, patchFor(item))), ...added];
  }
  if (!isMapping(before) || !isMapping(after)) return patch;
  const members = Object.entries(after).map(([name, value]) => [name, patched(before[name], value, name)]);
  return { ...before, ...Object.fromEntries(members) };
}

/** Returns the value of a Field, with a Field for each of its members or items. */
function opened(value: unknown): unknown {
  if (!(value instanceof Field)) return value;
  if (Array.isArray(value.value)) return value.list();
  return isMapping(value.value) ? Object.fromEntries(value.entries()) : value.value;
}

export interface WorkloadParts {
  readonly name: string;
  readonly replicas: number;
  /** The labels that identify this workload's pods, also in a running cluster. */
  readonly selector: Labels;
  /** Further pod labels. Later entries override earlier ones. */
  readonly labels?: readonly unknown[];
  readonly pod?: Mapping;
  /** The user's pod template, which is merged into the operator's. */
  readonly template?: unknown;
  readonly claims?: unknown;
  readonly isOrdered?: boolean;
  /** The settings of the annotation `seatrial.dev/application`. */
  readonly application?: Mapping | undefined;
}

export function statefulSet(parts: WorkloadParts): Manifest {
  return workload("StatefulSet", parts, {
    serviceName: parts.name,
    podManagementPolicy: parts.isOrdered === true ? "OrderedReady" : "Parallel",
    volumeClaimTemplates: parts.claims,
  });
}

export function deployment(parts: WorkloadParts): Manifest {
  return workload("Deployment", parts, {});
}

function workload(kind: string, parts: WorkloadParts, spec: Mapping): Manifest {
  const { name, replicas, selector, labels = [], pod, application } = parts;
  const own = [...labels, selector].reduce((all, more) => patched(all, more), {});
  const template = patched(patched({ spec: pod }, parts.template), { metadata: { labels: own } });
  const hasRule = application !== undefined && replicas > 0;
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, annotations: hasRule ? { [ANNOTATION_APPLICATION]: JSON.stringify(application) } : {} },
    spec: { replicas, selector: { matchLabels: selector }, template, ...spec },
  };
}

export function claim(name: string, size: unknown, storageClassName?: unknown): Mapping {
  const spec = {
    accessModes: ["ReadWriteOnce"],
    storageClassName,
    resources: { requests: { storage: size } },
  };
  return { metadata: { name }, spec };
}

/** Completes a user's claim template, which most operators accept without a name or access modes. */
export function claimFrom(name: string, template: unknown, size = "1Gi"): unknown {
  return patched(claim(name, size), template);
}

export function service(name: string, selector: Labels, port: unknown, spec: Mapping = {}): Manifest {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: patched({ selector, ports: [{ port }] }, spec),
  };
}

/** The spec of a Service through which the members find each other. */
export const FOR_PEERS = { clusterIP: "None", publishNotReadyAddresses: true } as const;

export function budget(name: string, selector: Labels, limit: unknown): Manifest {
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name },
    spec: patched({ selector: { matchLabels: selector } }, limit),
  };
}

/** The Secret from which an operator's clients read its address. It has none of the real Secret's credentials. */
export function addressSecret(name: string, host: string, keys: readonly string[]): Manifest {
  const stringData = Object.fromEntries(keys.map((key) => [key, `//${host}`]));
  return { apiVersion: "v1", kind: "Secret", metadata: { name }, stringData };
}

export function antiAffinity(selector: Labels, topologyKey: unknown, weight: number | "required"): Mapping {
  const term = { labelSelector: { matchLabels: selector }, topologyKey };
  return weight === "required"
    ? { requiredDuringSchedulingIgnoredDuringExecution: [term] }
    : { preferredDuringSchedulingIgnoredDuringExecution: [{ weight, podAffinityTerm: term }] };
}

export function spread(
  selector: Labels,
  topologyKey: unknown,
  whenUnsatisfiable = "ScheduleAnyway",
): Mapping {
  return { maxSkew: 1, topologyKey, whenUnsatisfiable, labelSelector: { matchLabels: selector } };
}
