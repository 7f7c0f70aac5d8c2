/**
 * Recognises what is not simulated of service meshes: every mesh but the sidecars of Istio and Linkerd, and some of
 * their routing. Sources: each mesh's documentation of proxy injection, and Istio's API reference.
 */
import { DAPR } from "../api/meshes.ts";
import type { ObjectMeta } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { PodTemplate } from "../api/pods.ts";
import { itemsOf } from "./api-rules/rule.ts";
import type { Field } from "./field.ts";

interface OtherMesh {
  readonly name: string;
  /** The label or annotation of a namespace or pod that switches it on or off. */
  readonly key: string;
  /** The name of the injected container, which the pods of a snapshot have. */
  readonly proxy?: string;
  /** Set if its sidecar is simulated, and routes only the calls that the pod hands to it. */
  readonly routesOnlyCalls?: true;
}

const OTHER_MESHES: readonly OtherMesh[] = [
  { name: "Istio's ambient mode", key: "istio.io/dataplane-mode" },
  { name: "the Consul mesh", key: "consul.hashicorp.com/connect-inject", proxy: "consul-dataplane" },
  { name: "the Kuma mesh", key: "kuma.io/sidecar-injection", proxy: "kuma-sidecar" },
  { name: "the Dapr mesh", key: DAPR.enabledBy, proxy: DAPR.container, routesOnlyCalls: true },
];

const MESH_GROUP =
  /(?:^|\.)(?:(?:istio|linkerd|kuma|dapr|smi-spec)\.io|consul\.hashicorp\.com|appmesh\.k8s\.aws)$/;
const OFF = /^(?:false|disabled|none|no|off)$/i;

/** What happens instead of a mesh's custom resource. */
export const MESH_OBJECT_EFFECT = "the mesh routes and retries requests as if this object did not exist";

export function isMeshGroup(group: string): boolean {
  return MESH_GROUP.test(group);
}

/** Vault's agent and OpenTelemetry are injected like the proxies. The readiness gate of AWS needs no container. */
const INJECTION = /^(?!.*(?:readiness-gate|istio\.io|linkerd\.io)).*\/.*inject/;

/** Whether a label or annotation asks a webhook that is not simulated for a container that the template lacks. */
export function asksForInjection(template: PodTemplate, namespace: ObjectMeta | undefined): boolean {
  const switches = (on: Pick<ObjectMeta, "labels" | "annotations"> | undefined): boolean[] =>
    Object.entries({ ...on?.labels, ...on?.annotations })
      .filter(([key]) => INJECTION.test(key))
      .map(([, value]) => !OFF.test(value));
  const { containers, initContainers } = template.spec;
  const proxies = OTHER_MESHES.flatMap(({ proxy, routesOnlyCalls }) =>
    routesOnlyCalls ? [] : (proxy ?? []),
  );
  if ([...containers, ...initContainers].some(({ name }) => proxies.includes(name))) return false;
  const own = switches(template);
  return (own.length > 0 ? own : switches(namespace)).includes(true);
}

/** A field with its warning. */
type Note = readonly [field: Field, message: string];

/** Returns the meshes that a Namespace, a Pod or a pod template joins although they are not simulated. */
export function otherMeshNotes(object: Field, withoutCalls = false): Note[] {
  const metadata = object.at("metadata");
  const containers = ["containers", "initContainers"].flatMap((key) => itemsOf(object.in("spec", key)));
  return OTHER_MESHES.flatMap(({ name, key, proxy, routesOnlyCalls }): Note[] => {
    if (routesOnlyCalls && withoutCalls) return [];
    const own = [metadata.in("labels", key), metadata.in("annotations", key)].find(({ present }) => present);
    const evidence =
      own !== undefined && !OFF.test(String(own.value))
        ? own
        : proxy && containers.find((container) => container.at("name").value === proxy);
    const effect = "requests are routed as by kube-proxy, without the mesh's routes, retries and proxies";
    return evidence ? [[evidence, `${name} is not simulated: ${effect}`]] : [];
  });
}

/** By its path: what happens instead of a field, and whether the field can change the verdict of a Service. */
type Fields = Readonly<Record<string, readonly [effect: string, isDecisive: boolean]>>;

const RULE_FIELDS: Fields = {
  fault: ["no request is delayed or aborted", true],
  delegate: ["the rules of the other VirtualService do not apply", true],
  mirror: ["no request is copied", false],
  mirrors: ["no request is copied", false],
};

const EXPORT_FIELDS: Fields = { exportTo: ["the rule applies to the clients of all namespaces", false] };
const SPEC_FIELDS: Fields = { ...EXPORT_FIELDS, workloadSelector: ["the rule applies to all clients", true] };
const NO_LIMIT = ["the proxy rejects no request for the number of others", false] as const;
const POLICY_FIELDS: Fields = {
  "loadBalancer.localityLbSetting": ["requests are spread over all zones", false],
  "loadBalancer.localityLbSetting.distribute": ["clients can use the pods of every zone", true],
  portLevelSettings: ["the other settings apply to all ports", false],
  "connectionPool.tcp.maxConnections": NO_LIMIT,
  "connectionPool.http": NO_LIMIT,
  "outlierDetection.splitExternalLocalOriginErrors": ["failed connections count like 5xx responses", false],
};

const LINKERD_SERVICE_ANNOTATION = /^(?:retry|timeout)\.linkerd\.io\//;

function setFields(parents: readonly Field[], fields: Fields) {
  return parents.flatMap((parent) =>
    Object.entries(fields).flatMap(([path, [effect, isDecisive]]) => {
      const field = parent.in(...path.split("."));
      const isOff =
        field.value === false ||
        field.at("enabled").value === false ||
        itemsOf(field).some(({ value }) => value === "*");
      return field.present && !isOff ? { field, path, effect, isDecisive } : [];
    }),
  );
}

function setPolicyFields(spec: Field) {
  const policies = [spec, ...itemsOf(spec.at("subsets"))].map((parent) => parent.at("trafficPolicy"));
  return [...setFields([spec], SPEC_FIELDS), ...setFields(policies, POLICY_FIELDS)];
}

/** Returns the fields of a VirtualService's rule that are not simulated and can change the verdict of a Service. */
export function unsimulatedInRule(rule: Field): string[] {
  return setFields([rule], RULE_FIELDS).flatMap(({ path, isDecisive }) => (isDecisive ? path : []));
}

/** The same for the `spec` of a DestinationRule. */
export function unsimulatedInPolicies(spec: Field): string[] {
  return setPolicyFields(spec).flatMap(({ path, isDecisive }) => (isDecisive ? path : []));
}

/** Returns the routing settings of a mesh that an object has although they are not simulated. */
export function meshRoutingNotes(kind: KubernetesObject["kind"], object: Field): Note[] {
  const spec = object.at("spec");
  const notes = (found: ReturnType<typeof setFields>): Note[] =>
    found.map(({ field, path, effect }) => [field, `${path} is not simulated: ${effect}`]);
  switch (kind) {
    case "VirtualService":
      return notes([
        ...setFields([spec], EXPORT_FIELDS),
        ...setFields(itemsOf(spec.at("http")), RULE_FIELDS),
      ]);
    case "DestinationRule":
      return notes(setPolicyFields(spec));
    case "Service": {
      const annotations = object.in("metadata", "annotations");
      return Object.keys(annotations.value ?? {})
        .filter((key) => LINKERD_SERVICE_ANNOTATION.test(key))
        .map((key) => [
          annotations.at(key),
          `${key} is not simulated: Linkerd retries no request that was sent`,
        ]);
    }
    default:
      return [];
  }
}
