/**
 * Recognises service meshes. Their proxies choose the endpoints, retry and eject pods, whereas the simulation routes
 * requests as kube-proxy does. Sources: each mesh's documentation of proxy injection.
 */
import type { ObjectMeta } from "../api/metadata.js";
import type { PodTemplate } from "../api/pods.js";
import { itemsOf } from "./api-rules/rule.js";
import type { Field } from "./field.js";

interface Mesh {
  readonly name: string;
  /** The labels or annotations of a namespace or pod that switch it on or off, the strongest first. */
  readonly switches: readonly string[];
  /** The name of the injected container, which the pods of a snapshot have. */
  readonly proxy: string;
}

const MESHES: readonly Mesh[] = [
  {
    name: "Istio",
    switches: ["sidecar.istio.io/inject", "istio-injection", "istio.io/rev"],
    proxy: "istio-proxy",
  },
  {
    name: "Istio",
    switches: ["istio.io/dataplane-mode"],
    proxy: "istio-proxy",
  },
  { name: "Linkerd", switches: ["linkerd.io/inject"], proxy: "linkerd-proxy" },
  {
    name: "Consul",
    switches: ["consul.hashicorp.com/connect-inject"],
    proxy: "consul-dataplane",
  },
  { name: "Kuma", switches: ["kuma.io/sidecar-injection"], proxy: "kuma-sidecar" },
  { name: "Dapr", switches: ["dapr.io/enabled"], proxy: "daprd" },
];

const MESH_GROUP =
  /(?:^|\.)(?:(?:istio|linkerd|kuma|dapr|smi-spec)\.io|consul\.hashicorp\.com|appmesh\.k8s\.aws)$/;
const OFF = /^(?:false|disabled|none|no|off)$/i;

export const MESH_EFFECT =
  "requests are routed as by kube-proxy, without the mesh's routes, retries and proxies";

export function isMeshGroup(group: string): boolean {
  return MESH_GROUP.test(group);
}

/** Vault's agent and OpenTelemetry are injected like the proxies. The readiness gate of AWS needs no container. */
const INJECTION = /^(?!.*readiness-gate).*\/.*inject|^istio-injection$|^istio\.io\/rev$|^dapr\.io\/enabled$/;

/** Whether a label or annotation asks a webhook for a container that the template does not have yet. */
export function asksForInjection(template: PodTemplate, namespace: ObjectMeta | undefined): boolean {
  const switches = (on: Pick<ObjectMeta, "labels" | "annotations"> | undefined): boolean[] =>
    Object.entries({ ...on?.labels, ...on?.annotations })
      .filter(([key]) => INJECTION.test(key))
      .map(([, value]) => !OFF.test(value));
  const { containers, initContainers } = template.spec;
  if ([...containers, ...initContainers].some(({ name }) => MESHES.some(({ proxy }) => proxy === name)))
    return false;
  const own = switches(template);
  return (own.length > 0 ? own : switches(namespace)).includes(true);
}

/** Returns the meshes that a Namespace, a Pod or a pod template joins, each with the field that shows it. */
export function meshesOf(object: Field): Map<string, Field> {
  const metadata = object.at("metadata");
  const containers = ["containers", "initContainers"].flatMap((key) => itemsOf(object.in("spec", key)));
  const found = new Map<string, Field>();
  for (const { name, switches, proxy } of MESHES) {
    const strongest = switches
      .flatMap((key) => [metadata.in("labels", key), metadata.in("annotations", key)])
      .find(({ present }) => present);
    const evidence =
      strongest !== undefined && !OFF.test(String(strongest.value))
        ? strongest
        : containers.find((container) => container.at("name").value === proxy);
    if (evidence !== undefined) found.set(name, evidence);
  }
  return found;
}
