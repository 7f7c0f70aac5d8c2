/** Which Services the users of a study call, how they reach the centres, and how busy they keep the pods. */

import { present } from "../../../base/assert.ts";
import { listText } from "../../../base/words.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { PodConfiguration } from "../../../kube/read/pod-configuration.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../../products/known-products.ts";
import { nameOf, serviceGraph } from "../../evidence/service-graph.ts";
import { ABOUT_REQUESTS, DEFAULT_RATE } from "../../invented-rates.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined } from "../part.ts";
import { entryPointsPart } from "../parts/entry-points.ts";
import type { Callees } from "./own-objectives.ts";
import { itemPaths, MARK, marked } from "./placeholder.ts";
import { PLACEHOLDERS } from "./placeholder-table.ts";
import type { Site } from "./sites.ts";

const DNS_NAME = "global-dns";
const TTL = "45s";
const CHECK = { every: "10s", failures: 3 } as const;
const BUSY = "30%";

/** `model` has the default traffic, which this replaces: its clients are mostly pods, which no DNS failover helps. `entry` are the Services that users call. */
export function users(
  facts: ClusterFacts,
  model: Model,
  entry: readonly string[],
  sites: readonly Site[],
): Contribution {
  const entries = requestedServices(facts, model, entry);
  // An RTO is measured only where requests enter.
  const measured = (facts.table ?? []).filter(
    ({ key, objectives }) => (objectives.rto ?? objectives.localRto) !== undefined && !entries.includes(key),
  );
  const services = [...entries, ...measured.map(({ key }) => key)];
  const main = present(services[0], "a study has a Service");
  const from = Object.fromEntries(sites.map(({ name }) => [name, DEFAULT_RATE]));
  const shared = services.length > 1 ? itemPaths("workload.traffic", services) : [];
  return combined([
    entryPoints(facts, main),
    load(facts),
    {
      spec: { workload: { traffic: services.map((service) => ({ service, from })) } },
      comments: {
        "workload.traffic[0]": `${MARK}the requests ${PLACEHOLDERS.requests.help}`,
        "workload.traffic": `the users near each site; add \`timeout: 3s\` if they give up on slow responses${facts.zones.length > 1 ? ", as slow-centre.yaml does with its own value" : ""}`,
      },
      formats: Object.fromEntries(shared.map((path) => [`${path}.from`, { anchor: "users" }])),
      assumptions: [
        { text: ABOUT_REQUESTS, field: "workload.traffic" },
        ...(measured.length === 0
          ? []
          : [
              {
                text: `users also call ${listText(measured.map(({ name }) => name))} directly, so that the table's RTO can be measured`,
                field: "workload.traffic" as const,
              },
            ]),
      ],
    },
  ]);
}

/** Global DNS comes before the load balancers and the ingress controller of the manifests. */
function entryPoints(facts: ClusterFacts, service: string): Contribution {
  const detected = entryPointsPart(facts);
  if (facts.zones.length === 1) return detected;
  const inner = detected.spec?.network?.entryPoints?.filter(({ kind }) => kind !== "dns") ?? [];
  const dns = {
    name: DNS_NAME,
    kind: "dns",
    ttl: TTL,
    check: { ...CHECK, service },
  } as const;
  const line = ["network.entryPoints[0]"];
  return combined([
    { spec: { network: { entryPoints: [dns, ...inner] } }, assumptions: detected.assumptions ?? [] },
    marked(line, PLACEHOLDERS.checkInterval, {
      text: `a DNS health check every ${CHECK.every}`,
      value: CHECK.every,
    }),
    marked(line, PLACEHOLDERS.checkFailures, {
      text: `DNS removes a centre after ${CHECK.failures} failed checks`,
      value: CHECK.failures,
    }),
    marked(line, PLACEHOLDERS.ttl, {
      asks: "the TTL and the health check",
      text: `a DNS TTL of ${TTL}`,
      value: TTL,
    }),
  ]);
}

/** The table's entries name their workloads, and so take precedence. */
function load({ table }: ClusterFacts): Contribution {
  if (table?.every(({ busyPercent, profile }) => busyPercent !== undefined || profile !== "")) return {};
  return combined([
    { spec: { workload: { load: [{ busy: BUSY }] } } },
    marked(["workload.load[0]"], PLACEHOLDERS.busy, { text: `pods are ${BUSY} busy`, value: BUSY }),
  ]);
}

/**
 * Returns the Services that users call, and those that no request would reach otherwise. The first depends on the most others,
 * so it tells best whether a centre works.
 */
function requestedServices(facts: ClusterFacts, model: Model, entry: readonly string[]): string[] {
  const workloads = workloadsByService(facts);
  const calls = Map.groupBy(model.discovery?.calls ?? [], ({ from }) => from);
  const candidates = model.traffic.map(({ namespace, service }) => {
    const name = `${namespace}/${service}`;
    const reaches = new Set([name]);
    for (const caller of reaches)
      for (const call of workloads.get(caller)?.flatMap((one) => calls.get(one) ?? []) ?? [])
        reaches.add(`${call.namespace}/${call.service}`);
    return { name, reaches, isEntry: entry.includes(`service/${name}`) };
  });
  candidates.sort((a, b) => Number(b.isEntry) - Number(a.isEntry) || b.reaches.size - a.reaches.size);
  // A database has further Services, such as one for its replicas, which users do not call either.
  const called = new Set(model.discovery?.calls.map(({ namespace, service }) => `${namespace}/${service}`));
  const inUse = new Set([...called].flatMap((name) => workloads.get(name) ?? []));
  const isSpare = (name: string): boolean =>
    !called.has(name) && workloads.get(name)?.every((one) => inUse.has(one)) === true;
  return candidates
    .filter(
      ({ name, isEntry }, index) =>
        isEntry || !candidates.slice(0, index).some(({ reaches }) => reaches.has(name)),
    )
    .filter(({ name, isEntry }, index) => isEntry || index === 0 || !isSpare(name))
    .map(({ name }) => name);
}

export function calleesIn(facts: ClusterFacts, model: Model): Callees {
  const workloads = workloadsByService(facts);
  return new Map(
    Array.from(
      Map.groupBy(model.discovery?.calls ?? [], ({ from }) => from),
      ([from, calls]) => [
        from,
        calls.flatMap(({ namespace, service }) => workloads.get(`${namespace}/${service}`) ?? []),
      ],
    ),
  );
}

function workloadsByService({ objects, configuration, applications }: ClusterFacts): Map<string, string[]> {
  const { backends } = serviceGraph(
    objects,
    configuration ?? new PodConfiguration(KNOWN_PRODUCTS),
    applications,
  );
  return new Map([...backends].map(([service, all]) => [nameOf(service), all.map(subjectOf)]));
}
