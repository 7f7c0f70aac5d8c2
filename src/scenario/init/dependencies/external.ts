/**
 * Finds the services outside the cluster that the manifests name. A setting may hold a credential, so its text serves
 * only to tell the services apart. An entry is named after its Service or its product.
 */
import type { Service } from "../../../kube/api/services.ts";
import type { WorkloadObject } from "../../../kube/api/workloads.ts";
import type { PodConfiguration, Setting } from "../../../kube/read/pod-configuration.ts";
import { addressesIn, isComment } from "../../evidence/addresses.ts";
import { type InferredCall, isOptional } from "../../evidence/infer-calls.ts";
import { isMonitoring } from "../../evidence/roles.ts";
import { nameOf, type ServiceGraph } from "../../evidence/service-graph.ts";

export interface FoundExternal {
  readonly name: string;
  /** The ExternalName Service that leads to it, as `namespace/name`. */
  readonly service: string | undefined;
  readonly preset: string | undefined;
  readonly calls: Omit<InferredCall, "to">[];
}

interface Endpoint {
  /** It is the same for all addresses of one service, and is never shown. */
  readonly key: string;
  readonly name: string;
  readonly preset?: string | undefined;
}

const CLOUD_SQL = { name: "cloud-sql", preset: "cloud-sql" };
const PRODUCTS = [
  // A Multi-AZ DB cluster has such endpoints too. Aurora's failover is the slower one.
  {
    name: "rds-cluster",
    preset: "aurora",
    address: /\.cluster-[\w.-]+\.rds\.(?:cn-[a-z]+-\d\.)?amazonaws\.com(?:\.cn)?$/,
  },
  {
    name: "rds",
    preset: "rds-multi-az",
    address: /\.(?:[a-z]{2}-[a-z-]+-\d\.rds|rds\.cn-[a-z]+-\d)\.amazonaws\.com(?:\.cn)?$/,
  },
  { name: "azure-postgresql", preset: "azure-postgresql", address: /\.postgres\.database\.azure\.com$/ },
  { ...CLOUD_SQL, address: /\.sql(?:-ps[ac])?\.goog$|:/ },
];
/** The connection name of a Cloud SQL instance, `project:region:instance`, or else a host name. */
const ADDRESS =
  /[\w-]*:(?:africa|asia|australia|europe|me|(?:north|south)america|us)-[a-z]+\d+:[a-z][\w-]*|[\w.-]+/g;
const CLOUD_SQL_PROXY = /(?:^|\/)(?:gce-proxy|cloud-?sql-proxy)(?:[:@]|$)/;
const CLUSTER_HOST = /\.svc(?:\.|$)/;

export function findExternal(graph: ServiceGraph, configuration: PodConfiguration): FoundExternal[] {
  const services = [...graph.backends.keys()];
  const found = new Map<string, FoundExternal>();
  const entryFor = ({ key, name: base, preset }: Endpoint, service?: string): FoundExternal => {
    // An entry without a Service gets one of its own name.
    const isTaken = (name: string): boolean =>
      [...found.values()].some((one) => one.name === name) ||
      (service === undefined && services.some((one) => nameOf(one) === `default/${name}`));
    let name = base;
    for (let count = 2; isTaken(name); count++) name = `${base}-${count}`;
    return found.getOrInsertComputed(key, () => ({ name, service, preset, calls: [] }));
  };
  const aliases = aliasesOf(services, configuration);
  for (const [service, endpoint] of aliases) entryFor(endpoint, nameOf(service));
  for (const from of [...graph.settings.keys()].filter((one) => !isMonitoring(one))) {
    const named = endpointsOf(from, graph, aliases);
    const hasInstance = named.some(({ preset }) => preset === CLOUD_SQL.preset);
    for (const use of [...named, ...(hasInstance ? [] : proxiesOf(from, configuration))]) {
      const { calls } = entryFor(use);
      if (!calls.some((one) => one.from === from))
        calls.push({ from, setting: use.setting, lineIndex: use.lineIndex });
    }
  }
  return [...found.values()];
}

function aliasesOf(services: readonly Service[], configuration: PodConfiguration): Map<Service, Endpoint> {
  const aliases = new Map<Service, Endpoint>();
  for (const service of services.filter(({ type }) => type === "ExternalName")) {
    const host = String(configuration.manifestOf(service)?.in("spec", "externalName").value);
    if (!CLUSTER_HOST.test(host))
      aliases.set(service, { key: nameOf(service), ...productsIn(host)[0], name: service.metadata.name });
  }
  return aliases;
}

type Use = Endpoint & { readonly setting: Setting; readonly lineIndex: number };

function endpointsOf(
  from: WorkloadObject,
  graph: ServiceGraph,
  aliases: ReadonlyMap<Service, Endpoint>,
): Use[] {
  return (graph.settings.get(from) ?? []).flatMap((setting) => [
    ...addressesIn(setting, from.metadata.namespace, graph.lookUpFrom(from)).flatMap(
      ({ service, context, lineIndex }) => {
        const alias = aliases.get(service);
        const isNeeded = alias?.preset !== undefined || !isOptional(from, service, context);
        return alias && isNeeded ? { ...alias, setting, lineIndex } : [];
      },
    ),
    ...setting.text
      .split("\n")
      .flatMap((line, lineIndex) =>
        isComment(line) ? [] : productsIn(line).map((one) => ({ ...one, setting, lineIndex })),
      ),
  ]);
}

function productsIn(line: string): Endpoint[] {
  return (line.toLowerCase().match(ADDRESS) ?? []).flatMap((written) => {
    const key = written.replace(/\.$/, "").replace(".cluster-ro-", ".cluster-");
    const product = PRODUCTS.find(({ address }) => address.test(key));
    return product ? { key, name: product.name, preset: product.preset } : [];
  });
}

/** A proxy often reads its instance from a Secret that the manifests lack. All such proxies count as having the same. */
function proxiesOf(from: WorkloadObject, configuration: PodConfiguration): Use[] {
  const { containers, initContainers } = from.template.spec;
  const field = configuration.manifestOf(from);
  if (!field || ![...containers, ...initContainers].some(({ image }) => CLOUD_SQL_PROXY.test(image)))
    return [];
  return [{ ...CLOUD_SQL, key: "", setting: { name: "the Cloud SQL proxy", text: "", field }, lineIndex: 0 }];
}
