/** Finds the single nodes and proxies on the paths into and within a cluster. */

import { nameText } from "../../base/words.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import { type Exposure, exposures } from "../../kube/rules/exposure.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { NETWORK_AGENTS } from "../balancers/registry.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { externalDnsNames } from "./external-dns.ts";
import { type HostReference, referencesTo } from "./hosts.ts";
import { routingProxies } from "./ingress-controllers.ts";
import { kubeadmEndpoints } from "./kubeadm.ts";
import { manifestsOf, nameIn, textIn } from "./manifests.ts";
import { runs } from "./roles.ts";
import { nameOf } from "./service-graph.ts";

/** The addresses in well-known ConfigMaps. k3s and RKE2 have none, because their agents learn all servers. */
const CONFIGURED = [
  {
    map: "kube-proxy",
    key: "kubeconfig.conf",
    pattern: /^ *server: *["']?(\S+)/m,
    client: "kube-proxy",
    role: "the server in its kubeconfig",
  },
  ...NETWORK_AGENTS.map(({ title, apiAddress: { map, key } }) => ({
    map,
    key,
    pattern: /(\S+)/,
    client: title,
    role: `its ${key}`,
  })),
  {
    map: "kubernetes-services-endpoint",
    key: "KUBERNETES_SERVICE_HOST",
    pattern: /(\S+)/,
    client: "Calico",
    role: "its KUBERNETES_SERVICE_HOST",
  },
  {
    map: "coredns",
    key: "Corefile",
    pattern: /^\s*forward \. (\S+) *\{?\s*$/m,
    client: undefined,
    role: "the only upstream of CoreDNS",
  },
];

const AGENT_IMAGES = [/calico|flannel|kube-router/, ...NETWORK_AGENTS.map(({ image }) => image)];

export function clusterAddresses(input: CompiledInput): HostReference[] {
  const { spec, model, rawManifests, graph, configuration, resolve } = input;
  const inMaps = manifestsOf(rawManifests, "ConfigMap").flatMap((manifest) =>
    CONFIGURED.filter(({ map }) => map === nameIn(manifest)).map(({ map, key, pattern, client, role }) => ({
      referrer: `ConfigMap ${map}`,
      address: pattern.exec(textIn(manifest, "data", key))?.[1] ?? "",
      ...(client ? ofApi(client) : { claim: "external names resolve" }),
      role,
    })),
  );
  const { clients, instances } = model.controlPlane.apiServers;
  const isStated = typeof clients === "number" || spec.controlPlane?.apiServer?.clients !== undefined;
  const ofKubeadm = (isStated ? [] : kubeadmEndpoints(input)).map((address) => ({
    referrer: "controlPlaneEndpoint",
    address,
    ...ofApi("each kubelet"),
    role: "which is kubeadm's controlPlaneEndpoint",
  }));
  const inAgents = graph.running
    .filter(
      (workload) => workload.kind === "DaemonSet" && AGENT_IMAGES.some((image) => runs(workload, image)),
    )
    .map((workload) => ({
      referrer: `${subjectOf(workload)} api`,
      address:
        configuration.settingsOf(workload).find(({ name }) => name === "KUBERNETES_SERVICE_HOST")?.text ?? "",
      ...ofApi(nameText(subjectOf(workload))),
      role: "its KUBERNETES_SERVICE_HOST",
    }));
  const isSimulated = ({ isApi, host }: HostReference): boolean =>
    isApi === true &&
    typeof clients === "number" &&
    host.kind === "node" &&
    instances[clients]?.name === `kube-apiserver-${host.name}`;
  return [...ofKubeadm, ...inMaps, ...inAgents]
    .flatMap(({ address, ...words }) => referencesTo(resolve(address), { users: ["cluster"], ...words }))
    .filter((one) => !isSimulated(one));
}

function ofApi(client: string) {
  return { client, claim: `${client} reaches the API`, isApi: true } as const;
}

/** Finds the Services whose only external address is that of a host in the cluster. */
export function externalAddresses(input: CompiledInput): HostReference[] {
  const { configuration, resolve } = input;
  return entrancesIn(input).flatMap(({ service, proxyRoutes, users }) => {
    const manifest = configuration.manifestOf(service);
    const [address = "", ...others] = new Set([
      ...(manifest ? itemsOf(manifest.in("spec", "externalIPs")) : []).map((item) => textIn(item)),
      ...[service, ...proxyRoutes].flatMap(({ metadata }) =>
        externalDnsNames(metadata.annotations, "target"),
      ),
    ]);
    return referencesTo(others.length > 0 ? [] : resolve(address), {
      referrer: `${subjectOf(service)} address`,
      users,
      claim: `users reach ${nameText(subjectOf(service))}`,
      role: "which has its only external address",
    });
  });
}

/** A Service that is exposed to the outside. */
interface Entrance extends Exposure {
  /** The workloads that are reached through it. `cluster` stands for all. */
  readonly users: readonly string[];
}

export function entrancesIn({ model, objects, graph }: CompiledInput): Entrance[] {
  const ingresses = (model.network.entryPoints ?? []).filter((entry) => entry.kind === "ingress");
  const controllers = routingProxies(objects).map(subjectOf);
  const all = [...exposures(objects).values()];
  const workloadsOf = ({ service }: Exposure): string[] => (graph.backends.get(service) ?? []).map(subjectOf);
  const routed = all.filter(({ proxyRoutes }) => proxyRoutes.length > 0).flatMap(workloadsOf);
  return all.map((exposure) => {
    const name = nameOf(exposure.service);
    if (ingresses.some(({ namespace, service }) => name === `${namespace}/${service}`))
      return { ...exposure, users: ["cluster"] };
    const behind = workloadsOf(exposure);
    const isController = behind.some((workload) => controllers.includes(workload));
    return { ...exposure, users: isController ? [...behind, ...routed] : behind };
  });
}
