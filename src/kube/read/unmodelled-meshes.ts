/** Recognises the pods and custom resources of service meshes that are not simulated. */
import type { ObjectMeta } from "../api/metadata.ts";
import type { PodTemplate } from "../api/pods.ts";
import { itemsOf } from "./api-rules/rule.ts";
import type { Field } from "./field.ts";
import type { KnownMeshes, Note } from "./meshes.ts";

/** Of the Service Mesh Interface and of AWS App Mesh, only the custom resources are recognised. */
const OTHER_DOMAINS = ["smi-spec.io", "appmesh.k8s.aws"];
const OFF = /^(?:false|disabled|none|no|off)$/i;

/** What happens instead of a mesh's custom resource. */
export const MESH_OBJECT_EFFECT = "the mesh routes and retries requests as if this object did not exist";

export function isMeshGroup(group: string, meshes: KnownMeshes): boolean {
  const domains = [...meshes.all.map(({ domain }) => domain), ...OTHER_DOMAINS];
  return domains.some((domain) => group === domain || group.endsWith(`.${domain}`));
}

/** Vault's agent and OpenTelemetry are injected like the proxies. The readiness gate of AWS needs no container. */
const INJECTION = /^(?!.*readiness-gate).*\/.*inject/;

/** Whether a label or annotation asks a webhook that is not simulated for a container that the template lacks. */
export function asksForInjection(
  template: PodTemplate,
  namespace: ObjectMeta | undefined,
  meshes: KnownMeshes,
): boolean {
  const isSimulated = (key: string): boolean =>
    meshes.all.some(({ proxy, domain }) => proxy && key.includes(domain));
  const switches = (on: Pick<ObjectMeta, "labels" | "annotations"> | undefined): boolean[] =>
    Object.entries({ ...on?.labels, ...on?.annotations })
      .filter(([key]) => INJECTION.test(key) && !isSimulated(key))
      .map(([, value]) => !OFF.test(value));
  const { containers, initContainers } = template.spec;
  const proxies = meshes.unsimulated.flatMap(({ proxy, routesOnlyCalls }) =>
    routesOnlyCalls ? [] : (proxy ?? []),
  );
  if ([...containers, ...initContainers].some(({ name }) => proxies.includes(name))) return false;
  const own = switches(template);
  return (own.length > 0 ? own : switches(namespace)).includes(true);
}

/** Returns the meshes that a Namespace, a Pod or a pod template joins although they are not simulated. */
export function otherMeshNotes(object: Field, meshes: KnownMeshes, withoutCalls: boolean): Note[] {
  const metadata = object.at("metadata");
  const containers = ["containers", "initContainers"].flatMap((key) => itemsOf(object.in("spec", key)));
  return meshes.unsimulated.flatMap(({ name, key, proxy, routesOnlyCalls }): Note[] => {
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
