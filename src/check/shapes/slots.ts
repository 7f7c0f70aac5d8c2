/**
 * The places in a job whose values may be replaced, because the trials only compare them with other values of the same
 * role. A place that is not listed here keeps its value.
 */
import { isMapping } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { TrialJob } from "../trials/types.ts";

/** The values of one label have the role `label KEY`. */
export type Role =
  "name" | "namespace" | "container" | "volume" | "host" | "image" | "port" | `label ${string}`;

export interface Visitor {
  /** Returns the value that takes this one's place. */
  replace(role: Role, value: string | number): string | number;
  /** Is called with every other value that may refer to one in a slot, and with the key under which it stands. */
  mention?(value: string | number, key: string): void;
}

export const POD_KINDS: ReadonlySet<unknown> = new Set(["Deployment", "StatefulSet", "DaemonSet"]);
const OTHER_KINDS: ReadonlySet<unknown> = new Set([
  "Service",
  "PodDisruptionBudget",
  "HorizontalPodAutoscaler",
  "PersistentVolumeClaim",
  "Ingress",
  "LimitRange",
]);

const POD = "spec.template.spec";
const CONTAINER = `${POD}.(containers|initContainers)`;
const BACKEND = "spec.(defaultBackend|rules.http.paths.backend).service";

/** A path starts with the object's kind, and leaves out the indices of lists. `*` stands for any text. */
const paths = (...patterns: string[]): RegExp =>
  new RegExp(`^(?:${patterns.join("|").replaceAll(".", "\\.").replaceAll("*", ".*")})$`);

/** The first entry that matches applies. The values of `opaque` are kept, but refer to nothing that is replaced. */
const SLOTS: readonly (readonly [Role | "opaque", RegExp])[] = [
  ["namespace", paths("Namespace.metadata.name", "\\w+.metadata.namespace")],
  [
    "name",
    paths(
      "\\w+.metadata.name",
      "StatefulSet.spec.serviceName",
      "HorizontalPodAutoscaler.spec.scaleTargetRef.name",
      `Ingress.${BACKEND}.name`,
      `\\w+.${POD}.volumes.persistentVolumeClaim.claimName`,
    ),
  ],
  ["container", paths(`\\w+.${CONTAINER}.name`)],
  ["volume", paths(`\\w+.${POD}.volumes.name`, "StatefulSet.spec.volumeClaimTemplates.metadata.name")],
  ["host", paths("Ingress.spec.rules.host")],
  ["image", paths(`\\w+.${CONTAINER}.image`)],
  [
    "port",
    paths(
      `\\w+.${CONTAINER}.ports.containerPort`,
      `\\w+.${CONTAINER}.\\w+Probe.(httpGet|tcpSocket|grpc).port`,
      "Service.spec.ports.(port|targetPort)",
      `Ingress.${BACKEND}.port.number`,
    ),
  ],
  ["opaque", paths("\\w+.(apiVersion|kind)", "*.ports.name", "Ingress.spec.rules.http.paths.path")],
];

/** The selectors of pods. That of a claim selects volumes, whose labels are kept. */
const SELECTOR = `(?!PersistentVolumeClaim)\\w+.(spec.selector|${POD}.(affinity|topologySpreadConstraints)*.labelSelector)`;
const LABELS = paths(
  "(?!Namespace)\\w+.(spec.template.)?metadata.labels",
  "Service.spec.selector",
  `${SELECTOR}.matchLabels`,
);
const LABEL_EXPRESSION = paths(`${SELECTOR}.matchExpressions`);
/** Other keys with a prefix belong to Kubernetes or to an add-on, which may read their values. Controllers set the rest. */
const OWN_LABEL = /^(?:app\.kubernetes\.io\/|helm\.sh\/|(?!.*(?:\/|-hash$|^job-name$|^controller-uid$)))/;

/** Returns a copy of the job with the values that the visitor gives. The job's name is not visited. */
export function visitJob(job: TrialJob, visitor: Visitor): TrialJob {
  const subject = (text: string): string => {
    const [kind, namespace = "", name = ""] = text.split("/");
    const part = (role: Role, value: string) => (value === "*" ? value : visitor.replace(role, value));
    return `${kind}/${part("namespace", namespace)}/${part("name", name)}`;
  };
  const withSubject = <Entry extends { of: string }>(entry: Entry) => ({ ...entry, of: subject(entry.of) });
  const { timings = [], ...workload } = job.spec.workload ?? {};
  visitValue({ ...job.spec, workload }, undefined, "", visitor);
  return {
    ...job,
    spec: { ...job.spec, workload: { ...job.spec.workload, timings: timings.map(withSubject) } },
    manifests: job.manifests.map((group) => ({
      ...group,
      manifests: group.manifests.map((manifest) => visitManifest(manifest, visitor)),
    })),
    supporting: job.supporting.map(subject),
    unused: job.unused.map(subject),
    selfProtecting: job.selfProtecting.map(subject),
    givenTimings: job.givenTimings.map(withSubject),
    slowStarts: job.slowStarts.map(withSubject),
    longLived: job.longLived.map((one) => ({ ...one, service: subject(one.service) })),
  };
}

function visitManifest(manifest: Mapping, visitor: Visitor): Mapping {
  const { kind } = manifest;
  const hasSlots = POD_KINDS.has(kind) || OTHER_KINDS.has(kind) || kind === "Namespace";
  return visitMapping(manifest, hasSlots ? String(kind) : undefined, visitor);
}

/** `path` is undefined in an object without slots. */
function visitValue(value: unknown, path: string | undefined, key: string, visitor: Visitor): unknown {
  if (Array.isArray(value)) return value.map((item) => visitValue(item, path, key, visitor));
  if (isMapping(value)) {
    // The key of an annotation can hold the name of a Service.
    if (key === "annotations") for (const name of Object.keys(value)) visitor.mention?.(name, key);
    return visitMapping(value, path, visitor);
  }
  if (typeof value !== "string" && typeof value !== "number") return value;
  const role = SLOTS.find(([, pattern]) => pattern.test(path ?? ""))?.[0];
  if (role === undefined) visitor.mention?.(value, key);
  return role === undefined || role === "opaque" ? value : visitor.replace(role, value);
}

function visitMapping(mapping: Mapping, path: string | undefined, visitor: Visitor): Mapping {
  const labelOf = (key: string): unknown => {
    if (LABELS.test(path ?? "")) return key;
    return key === "values" && LABEL_EXPRESSION.test(path ?? "") ? mapping.key : undefined;
  };
  const members = Object.entries(mapping).map(([key, value]) => {
    const label = labelOf(key);
    if (typeof label !== "string" || !OWN_LABEL.test(label))
      return [key, visitValue(value, path && `${path}.${key}`, key, visitor)];
    const replaced = (one: unknown): unknown =>
      typeof one === "string"
        ? visitor.replace(`label ${label}`, one)
        : visitValue(one, undefined, key, visitor);
    return [key, Array.isArray(value) ? value.map(replaced) : replaced(value)];
  });
  return Object.fromEntries(members);
}
