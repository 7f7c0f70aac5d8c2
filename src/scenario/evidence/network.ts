/** Finds the single nodes, zones and proxies on the paths into and within a cluster. */

import { nameText } from "../../base/words.ts";
import type { HiddenDependency } from "../../cluster/model/dependencies.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import { PLACEHOLDER } from "../../kube/read/reduce/allowed-annotations.ts";
import { exposures } from "../../kube/rules/exposure.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { externalDnsNames } from "./external-dns.ts";
import { dependenciesOn, type Evidence } from "./hosts.ts";
import { runs } from "./infer-calls.ts";
import { routingProxies } from "./ingress-controllers.ts";
import { kubeadmEndpoints } from "./kubeadm.ts";
import { manifestsOf, nameIn, textIn } from "./manifests.ts";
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
  {
    map: "cilium-config",
    key: "k8s-service-host",
    pattern: /(\S+)/,
    client: "Cilium",
    role: "its k8s-service-host",
  },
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

const NETWORK_AGENT = /cilium|calico|flannel|kube-router/;
const SUBNETS = "service.beta.kubernetes.io/aws-load-balancer-subnets";

export function clusterAddresses(evidence: Evidence): HiddenDependency[] {
  const { spec, model, rawManifests, graph, configuration, resolve } = evidence;
  const inMaps = manifestsOf(rawManifests, "ConfigMap").flatMap((manifest) =>
    CONFIGURED.filter(({ map }) => map === nameIn(manifest)).map(({ key, pattern, client, role }) => ({
      address: pattern.exec(textIn(manifest, "data", key))?.[1] ?? "",
      ...(client ? ofApi(client) : { claim: "external names resolve" }),
      role,
    })),
  );
  const { clients, instances } = model.controlPlane.apiServers;
  const isStated = typeof clients === "number" || spec.controlPlane?.apiServer?.clients !== undefined;
  const ofKubeadm = (isStated ? [] : kubeadmEndpoints(evidence)).map((address) => ({
    address,
    ...ofApi("each kubelet"),
    role: "which is kubeadm's controlPlaneEndpoint",
  }));
  const inAgents = graph.running
    .filter((one) => one.kind === "DaemonSet" && runs(one, NETWORK_AGENT))
    .map((one) => ({
      address:
        configuration.settingsOf(one).find(({ name }) => name === "KUBERNETES_SERVICE_HOST")?.text ?? "",
      ...ofApi(nameText(subjectOf(one))),
      role: "its KUBERNETES_SERVICE_HOST",
    }));
  const isSimulated = ({ isApi, needs }: HiddenDependency): boolean =>
    isApi === true &&
    typeof clients === "number" &&
    needs.kind === "node" &&
    instances[clients]?.name === `kube-apiserver-${needs.name}`;
  return [...ofKubeadm, ...inMaps, ...inAgents]
    .flatMap(({ address, ...words }) => dependenciesOn(resolve(address), { users: ["cluster"], ...words }))
    .filter((one) => !isSimulated(one));
}

function ofApi(client: string) {
  return { client, claim: `${client} reaches the API`, isApi: true } as const;
}

export function entrances({ model, objects, graph, configuration, resolve }: Evidence): HiddenDependency[] {
  const { entryPoints = [] } = model.network;
  const ingresses = entryPoints.filter((one) => one.kind === "ingress");
  const hasOneZone = entryPoints.some((one) => one.kind === "cloudLoadBalancer" && one.centres.length === 1);
  const controllers = routingProxies(objects).map(subjectOf);
  const all = [...exposures(objects).values()].map((one) => ({
    ...one,
    behind: (graph.backends.get(one.service) ?? []).map(subjectOf),
  }));
  const routed = all.flatMap(({ proxyRoutes, behind }) => (proxyRoutes.length > 0 ? behind : []));
  return all.flatMap(({ service, proxyRoutes, behind }): HiddenDependency[] => {
    const isEntryPoint = ingresses.some((one) => nameOf(service) === `${one.namespace}/${one.service}`);
    const users = isEntryPoint
      ? ["cluster"]
      : behind.some((one) => controllers.includes(one))
        ? [...behind, ...routed]
        : behind;
    const claim = `users reach ${nameText(subjectOf(service))}`;
    const manifest = configuration.manifestOf(service);
    const [address = "", ...others] = new Set([
      ...(manifest ? itemsOf(manifest.in("spec", "externalIPs")) : []).map((one) => textIn(one)),
      ...[service, ...proxyRoutes].flatMap(({ metadata }) =>
        externalDnsNames(metadata.annotations, "target"),
      ),
    ]);
    const onHost = dependenciesOn(others.length > 0 ? [] : resolve(address), {
      users,
      claim,
      role: "which has its only external address",
    });
    const subnets = service.metadata.annotations[SUBNETS]?.split(",").filter((one) => one.trim() !== "");
    // Reduced copies of earlier versions have one placeholder for any number of subnets.
    if (hasOneZone || subnets?.length !== 1 || subnets[0] === PLACEHOLDER || service.type !== "LoadBalancer")
      return onHost;
    const subnet = `the only subnet of the load balancer of ${nameText(subjectOf(service))} (aws-load-balancer-subnets)`;
    const [text, worse] = [`${subnet} is not in the lost zone`, `${subnet} is in the lost zone`];
    return [...onHost, { name: "singleZone", users, needs: { kind: "centre" }, text, worse }];
  });
}
