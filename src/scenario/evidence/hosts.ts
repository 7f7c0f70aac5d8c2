/** Resolves an address in a manifest to the node or the workloads that answer it. */
import { listText, subjectText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import { externalDnsNames } from "./external-dns.ts";
import { manifestsOf, nameIn, textIn } from "./manifests.ts";
import { nameOf, type ServiceGraph } from "./service-graph.ts";

export type Host = { readonly label: string } & (
  | { readonly kind: "node"; readonly name: string }
  | { readonly kind: "pods"; readonly workloads: readonly string[] }
  /** Without `centre`, the input does not say which zone it is in. */
  | { readonly kind: "zone"; readonly centre: number | undefined }
);

/** A place in the manifests that names a host. In words, "CLAIM without HOST, ROLE", unless "CLIENT needs HOST, ROLE". */
export interface HostReference {
  /** Identifies the place, such as `EgressIP shop`. It can name several hosts. */
  readonly referrer: string;
  readonly host: Host;
  /** The dependent workloads. `cluster` stands for all. */
  readonly users: readonly string[];
  /** Set if only new pods need the host. */
  readonly isForStart?: true;
  /** Set if the host is the address of the API. */
  readonly isApi?: true;
  readonly claim: string;
  readonly role: string;
  /** The default is the first user. */
  readonly client?: string | undefined;
}

/** A host without users is left out. */
export function referencesTo(
  hosts: readonly Host[],
  reference: Omit<HostReference, "host">,
): HostReference[] {
  return reference.users.length === 0 ? [] : hosts.map((host) => ({ ...reference, host }));
}

export function hostResolver(
  model: Model,
  written: WrittenObjects,
  graph: ServiceGraph,
): (address: string) => Host[] {
  const nodeAt = nodeResolver(
    model.topology.nodes.map(({ name }) => name),
    written,
  );
  const served = workloadsByHost(written, graph);
  return (address) => {
    const { host, port } = hostIn(address);
    if (host === "") return [];
    const key = /^(?:localhost|127\.0\.0\.1)$/.test(host) ? `${port}` : host.replace(/\.svc(?:\..*)?$/, "");
    const hosts = (served.get(key) ?? []).flatMap(podsHost);
    const name = nodeAt(host);
    return name === undefined || hosts.length > 0 ? hosts : [nodeHost(name)];
  };
}

/** The port has its colon. */
export function hostIn(address: string): { host: string; port: string | undefined } {
  const [, host = "", port] = /^(?:\w+:\/\/)?([\w.-]+)(:\d+)?/.exec(address) ?? [];
  return { host, port };
}

/** Finds a node by one of `names`, or by an address of its Node object. */
export function nodeResolver(
  names: readonly string[],
  { rawManifests }: WrittenObjects,
): (host: string) => string | undefined {
  const nodes = new Map(names.map((name) => [name, name]));
  for (const node of manifestsOf(rawManifests, "Node"))
    for (const one of itemsOf(node.in("status", "addresses")))
      nodes.set(textIn(one, "address"), nameIn(node));
  return (host) => nodes.get(host) ?? nodes.get(host.split(".")[0] ?? "");
}

export function nodeHost(name: string): Host {
  return { kind: "node", name, label: `node ${name}` };
}

export function podsHost(workloads: readonly string[]): Host[] {
  if (workloads.length === 0) return [];
  return [{ kind: "pods", workloads, label: listText(workloads.map(subjectText)) }];
}

/** Returns the workloads of each Service behind a name, an IP address or a `:NODEPORT`. */
function workloadsByHost({ objects, configuration }: WrittenObjects, { backends }: ServiceGraph) {
  const byHost = new Map<string, string[][]>();
  const byService = new Map<string, string[]>();
  for (const [service, pods] of backends) {
    const { name, namespace, annotations } = service.metadata;
    const workloads = pods.map(subjectOf);
    byService.set(nameOf(service), workloads);
    for (const host of [
      `${name}.${namespace}`,
      ...externalDnsNames(annotations, "hostname"),
      ...["clusterIP", "loadBalancerIP"].map((key) => textIn(configuration.manifestOf(service), "spec", key)),
      ...service.ports.map(({ nodePort }) => `:${nodePort}`),
    ])
      byHost.set(host, [workloads]);
  }
  for (const object of objects)
    for (const rule of object.kind === "Ingress" || object.kind === "HTTPRoute" ? object.rules : []) {
      const workloads = rule.backends.flatMap(({ service }) => byService.get(service) ?? []);
      byHost.getOrInsert(rule.host, []).push(workloads);
    }
  return byHost;
}
