/** Finds the single nodes, zones and proxies on the paths into and within a cluster. */

import { nameText } from "../../base/words.js";
import type { HiddenDependency } from "../../cluster/model/dependencies.js";
import { itemsOf } from "../../kube/read/api-rules/rule.js";
import { PLACEHOLDER } from "../../kube/read/reduce/allowed-annotations.js";
import { exposures } from "../../kube/rules/exposure.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import { dependenciesOn, type Evidence, podsHost } from "./hosts.js";
import { runs } from "./infer-calls.js";
import { kubeadmEndpoints } from "./kubeadm.js";
import { manifestsOf, nameIn, textIn } from "./manifests.js";
import { nameOf } from "./service-graph.js";
import { EXTERNAL_DNS } from "./timers.js";

/** The addresses in well-known ConfigMaps. k3s and RKE2 have none, because their agents learn all servers. */
const CONFIGURED = [
  {
    map: "kube-proxy",
    key: "kubeconfig.conf",
    pattern: /^ *server: *["']?(\S+)/m,
    claim: "kube-proxy reaches the API",
    role: "the server in its kubeconfig",
  },
  {
    map: "cilium-config",
    key: "k8s-service-host",
    pattern: /(\S+)/,
    claim: "Cilium reaches the API",
    role: "its k8s-service-host",
  },
  {
    map: "kubernetes-services-endpoint",
    key: "KUBERNETES_SERVICE_HOST",
    pattern: /(\S+)/,
    claim: "Calico reaches the API",
    role: "its KUBERNETES_SERVICE_HOST",
  },
  {
    map: "coredns",
    key: "Corefile",
    pattern: /^\s*forward \. (\S+) *\{?\s*$/m,
    claim: "external names resolve",
    role: "the only upstream of CoreDNS",
  },
];

const IS_API = { isApi: true } as const;
const NETWORK_AGENT = /cilium|calico|flannel|kube-router/;
const INGRESS_CONTROLLER =
  /ingress-nginx\/controller|nginx-ingress|haproxy-ingress|kubernetes-ingress|(?:^|[/-])(?:traefik|kong)(?:[:@]|$)/;
const SUBNETS = "service.beta.kubernetes.io/aws-load-balancer-subnets";

export function clusterAddresses(evidence: Evidence): HiddenDependency[] {
  const { spec, model, rawManifests, graph, configuration, resolve } = evidence;
  const inMaps = manifestsOf(rawManifests, "ConfigMap").flatMap((manifest) =>
    CONFIGURED.filter(({ map }) => map === nameIn(manifest)).map(({ map, key, pattern, claim, role }) => ({
      address: pattern.exec(textIn(manifest, "data", key))?.[1] ?? "",
      claim,
      role,
      ...(map !== "coredns" && IS_API),
    })),
  );
  const { clients, instances } = model.controlPlane.apiServers;
  const isStated = typeof clients === "number" || spec.controlPlane?.apiServer?.clients !== undefined;
  const ofKubeadm = (isStated ? [] : kubeadmEndpoints(evidence)).map((address) => ({
    address,
    claim: "kubelets reach the API",
    role: "which is kubeadm's controlPlaneEndpoint",
    ...IS_API,
  }));
  const inAgents = graph.running
    .filter((one) => one.kind === "DaemonSet" && runs(one, NETWORK_AGENT))
    .map((one) => ({
      address:
        configuration.settingsOf(one).find(({ name }) => name === "KUBERNETES_SERVICE_HOST")?.text ?? "",
      claim: `${nameText(subjectOf(one))} reaches the API`,
      role: "its KUBERNETES_SERVICE_HOST",
      ...IS_API,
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

export function entrances({ model, objects, graph, configuration, resolve }: Evidence): HiddenDependency[] {
  const { entryPoints = [] } = model.network;
  const ingress = entryPoints.find((one) => one.kind === "ingress");
  const hasOneZone = entryPoints.some((one) => one.kind === "cloudLoadBalancer" && one.centres.length === 1);
  const controllers = graph.running.filter((one) => runs(one, INGRESS_CONTROLLER)).map(subjectOf);
  const all = [...exposures(objects).values()].map((one) => ({
    ...one,
    behind: (graph.backends.get(one.service) ?? []).map(subjectOf),
  }));
  const routed = all.flatMap(({ proxyRoutes, behind }) => (proxyRoutes.length > 0 ? behind : []));
  const ofServices = all.flatMap(({ service, proxyRoutes, behind }): HiddenDependency[] => {
    const isEntryPoint = nameOf(service) === `${ingress?.namespace}/${ingress?.service}`;
    const users = isEntryPoint
      ? ["cluster"]
      : behind.some((one) => controllers.includes(one))
        ? [...behind, ...routed]
        : behind;
    const claim = `users reach ${nameText(subjectOf(service))}`;
    const manifest = configuration.manifestOf(service);
    const [address = "", ...others] = new Set([
      ...(manifest ? itemsOf(manifest.in("spec", "externalIPs")) : []).map((one) => textIn(one)),
      ...[service, ...proxyRoutes].flatMap(
        (one) => one.metadata.annotations[`${EXTERNAL_DNS}target`]?.split(",") ?? [],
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
  const role = "the ingress controller, which network.entryPoints does not list";
  return [
    ...ofServices,
    ...dependenciesOn(podsHost(ingress ? [] : controllers), { users: routed, claim: "Ingresses work", role }),
  ];
}
