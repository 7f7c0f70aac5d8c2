/**
 * The schema and compiler of `spec.network.entryPoints`: the DNS names, virtual IPs, load balancers and
 * ingress controllers through which clients reach the cluster.
 */

import { z } from "zod";
import { MILLISECOND } from "../base/units/time.js";
import type { EntryPointHost, EntryPointModel, HealthCheck } from "../cluster/entry-points/rules/model.js";
import type { PassiveHealth } from "../cluster/entry-points/rules/passive.js";
import { compileMatchLabels } from "../kube/api/selectors.js";
import type { Problems } from "../kube/read/problems.js";
import { isWorkload, subjectOf } from "../kube/rules/workload-kinds.js";
import type { Topology } from "../topology/topology.js";
import type { ScenarioObjects } from "./compile/objects.js";
import { ENTRY_POINT_DEFAULTS } from "./defaults.js";
import { flag, keysGiven, oneOf, optional } from "./fields.js";
import {
  duration,
  durationUs,
  fraction,
  fractionOf,
  name,
  positiveDuration,
  positiveRate,
  ratePerSecond,
  wholeNumber,
} from "./scalars.js";
import { addProblem, addUnknown, type Place, placeBelow } from "./shape.js";
import { documentedValue } from "./spellings.js";

const check = z.strictObject({
  every: optional(positiveDuration, "From one check to the next.", "dns 10s, loadBalancer and others 2s"),
  timeout: optional(positiveDuration, "How long a check waits for an answer.", "dns 4s, others: as `every`"),
  failures: optional(wholeNumber(1, 100), "So many failed checks in a row are a loss.", 3),
  successes: optional(wholeNumber(1, 100), "So many good ones in a row are a return.", "dns 3, others 2"),
});

const ejection = z.strictObject({
  failures: optional(
    wholeNumber(1, 1000),
    "So many failed requests take a server out.",
    ENTRY_POINT_DEFAULTS.failures,
  ),
  for: optional(
    positiveDuration,
    "How long it is left out; then a request tries it.",
    ENTRY_POINT_DEFAULTS.failTimeout,
  ),
  most: optional(
    fraction,
    "Share of the servers that may be out at a time (Envoy: 10%); below 1, all are asked where none is left.",
    1,
  ),
});

export const entryPoint = z.strictObject({
  name: name.describe("Unique; for results and failures."),
  kind: oneOf(["dns", "vrrp", "bgp", "balancer", "nginx", "nodePort", "ingress"]).describe(
    "dns: a name that leads to the nearest centre that is found well. vrrp: an address that one host has at a time (keepalived). bgp: an address that all hosts announce (BIRD). loadBalancer: shares connections out among nodes that answer its checks (HAProxy, a cloud's). nginx: the same without checks, as a plain nginx does it. nodePort: node addresses that nobody checks. ingress: proxies that run as pods.",
  ),
  in: optional(
    z.array(name).min(1),
    "Centres. vrrp, bgp, loadBalancer, nginx: one host in each, the first has the address; a centre may stand there twice. dns: where it may lead. nodePort: whose nodes. Default: all centres.",
  ),
  nodes: optional(
    z.array(name).min(1),
    "vrrp, bgp, loadBalancer, nginx: nodes of the cluster that it runs on, in place of machines of its own in `in`.",
  ),
  check: optional(
    check,
    "dns, loadBalancer: how losses are noticed. vrrp, bgp: a script that gives the address away when nothing behind the host answers; default: none.",
  ),
  ttl: optional(duration, "dns: how long users' resolvers keep an answer.", ENTRY_POINT_DEFAULTS.ttl),
  advert: optional(positiveDuration, "vrrp: advert_int.", ENTRY_POINT_DEFAULTS.advert),
  preempt: optional(flag, "vrrp: false: nopreempt, whoever has the address keeps it.", true),
  hold: optional(positiveDuration, "bgp: hold time.", ENTRY_POINT_DEFAULTS.hold),
  bfd: optional(
    z.strictObject({
      interval: optional(positiveDuration, "Between two packets.", ENTRY_POINT_DEFAULTS.bfdInterval),
      multiplier: optional(
        wholeNumber(1, 255),
        "So many missed ones are a loss.",
        ENTRY_POINT_DEFAULTS.bfdMultiplier,
      ),
    }),
    "bgp: losses are noticed by BFD; default: by the hold time alone.",
  ),
  paths: optional(
    oneOf(["equal", "nearest"]),
    "bgp: connections go to all hosts alike, or to the nearest.",
    "equal",
  ),
  hostCapacity: optional(
    positiveRate,
    "vrrp, bgp, loadBalancer, nginx: requests that one host carries; what is more is lost. Default: any number.",
  ),
  to: optional(
    z.array(name).min(1),
    "loadBalancer, nginx: centres whose nodes it sends to; default: its own.",
  ),
  redispatch: optional(flag, "loadBalancer: what a dead node does not take goes to another one.", false),
  workload: optional(
    z.string().min(1),
    "ingress: the proxies, such as deployment/ingress/nginx; a Service has to select them.",
  ),
  connectTimeout: optional(
    positiveDuration,
    "ingress, nginx: how long a silent server is waited for before the next is asked (proxy_connect_timeout). Users wait 5 s.",
    `ingress ${ENTRY_POINT_DEFAULTS.connectTimeout}, nginx ${ENTRY_POINT_DEFAULTS.nginxConnectTimeout}`,
  ),
  tries: optional(
    wholeNumber(1, 100),
    "ingress: pods that one request may be sent to where they fail (proxy-next-upstream-tries).",
    ENTRY_POINT_DEFAULTS.tries,
  ),
  ejection: optional(
    ejection,
    "ingress, nginx: servers that are left out because requests to them failed; default: nginx max_fails 1 and fail_timeout 10 s, ingress none.",
  ),
});

export type EntryPointInput = z.infer<typeof entryPoint>;
type Kind = EntryPointInput["kind"];

/** The fields that each kind accepts, in addition to `name` and `kind`. */
const FIELDS: Readonly<Record<Kind, readonly (keyof EntryPointInput)[]>> = {
  dns: ["in", "check", "ttl"],
  vrrp: ["in", "nodes", "check", "advert", "preempt", "hostCapacity"],
  bgp: ["in", "nodes", "check", "hold", "bfd", "paths", "hostCapacity"],
  balancer: ["in", "nodes", "check", "to", "redispatch", "hostCapacity"],
  nginx: ["in", "nodes", "to", "connectTimeout", "ejection", "hostCapacity"],
  nodePort: ["in"],
  ingress: ["workload", "connectTimeout", "tries", "ejection"],
};

/** Compiles the entry points, outermost first. `place` points to the list. */
export function compileEntryPoints(
  input: readonly EntryPointInput[],
  topology: Topology,
  objects: ScenarioObjects,
  place: Place,
  problems: Problems,
): EntryPointModel[] {
  const names = new Set<string>();
  return input.flatMap((one, index) => {
    const at = placeBelow(place, index);
    const report = (below: (string | number)[], message: string, value?: unknown): void =>
      addProblem(at, below, { message, ...(value === undefined ? {} : { value }) }, problems);
    if (names.has(one.name)) report(["name"], "expected each door to have a name of its own", one.name);
    names.add(one.name);
    for (const key of keysGiven(one) as (keyof EntryPointInput)[]) {
      if (key === "name" || key === "kind" || FIELDS[one.kind].includes(key)) continue;
      const kinds = Object.entries(FIELDS).filter(([, keys]) => keys.includes(key));
      const owners = kinds.map(([kind]) => documentedValue(kind)).join(", ");
      report([key], `an entry point of kind ${documentedValue(one.kind)} has no ${key} (${owners})`);
    }
    if (one.in !== undefined && one.nodes !== undefined)
      report(["nodes"], "expected at most one of in and nodes");
    return compileEntryPoint(one, topology, objects, at, problems);
  });
}

function compileEntryPoint(
  one: EntryPointInput,
  topology: Topology,
  objects: ScenarioObjects,
  at: Place,
  problems: Problems,
): EntryPointModel[] {
  const { kind, name } = one;
  const centres = (key: "in" | "to"): number[] =>
    centresNamed(one[key], topology, placeBelow(at, key), problems);
  const capacity = one.hostCapacity === undefined ? {} : { hostCapacity: ratePerSecond(one.hostCapacity) };
  const base = { name, hosts: [] as readonly EntryPointHost[], ...capacity };
  switch (kind) {
    case "dns":
      return [
        {
          ...base,
          kind,
          hosts: [{ name, centre: -1, node: -1 }],
          centres: centres("in"),
          ttlUs: durationUs(one.ttl ?? ENTRY_POINT_DEFAULTS.ttl),
          check: healthCheckOf(one.check, ENTRY_POINT_DEFAULTS.nameCheck),
        },
      ];
    case "nginx":
      return [
        {
          ...base,
          kind,
          hosts: entryPointHosts(one, centres("in"), topology, at, problems),
          ...(one.to === undefined ? {} : { centres: centres("to") }),
          connectTimeoutUs: durationUs(one.connectTimeout ?? ENTRY_POINT_DEFAULTS.nginxConnectTimeout),
          passive: passiveHealthOf(one.ejection ?? {}),
        },
      ];
    case "vrrp":
    case "bgp":
    case "balancer": {
      const hosts = entryPointHosts(one, centres("in"), topology, at, problems);
      const check =
        one.check === undefined ? {} : { check: healthCheckOf(one.check, ENTRY_POINT_DEFAULTS.check) };
      if (kind === "vrrp") {
        const advertUs = durationUs(one.advert ?? ENTRY_POINT_DEFAULTS.advert);
        return [{ ...base, kind, hosts, advertUs, preempt: one.preempt ?? true, ...check }];
      }
      if (kind === "bgp") {
        const {
          interval = ENTRY_POINT_DEFAULTS.bfdInterval,
          multiplier = ENTRY_POINT_DEFAULTS.bfdMultiplier,
        } = one.bfd ?? {};
        const bfd = one.bfd === undefined ? {} : { bfd: { intervalUs: durationUs(interval), multiplier } };
        const holdUs = durationUs(one.hold ?? ENTRY_POINT_DEFAULTS.hold);
        return [{ ...base, kind, hosts, holdUs, paths: one.paths ?? "equal", ...bfd, ...check }];
      }
      return [
        {
          ...base,
          kind,
          hosts,
          ...(one.to === undefined ? {} : { centres: centres("to") }),
          check: healthCheckOf(one.check, ENTRY_POINT_DEFAULTS.check),
          redispatch: one.redispatch ?? false,
        },
      ];
    }
    case "nodePort":
      return [{ ...base, kind, centres: centres("in") }];
    case "ingress": {
      const service = serviceOf(one.workload, objects, at, problems);
      if (service === undefined) return [];
      const connectTimeoutUs = durationUs(one.connectTimeout ?? ENTRY_POINT_DEFAULTS.connectTimeout);
      const passive = one.ejection === undefined ? {} : { passive: passiveHealthOf(one.ejection) };
      const tries = one.tries ?? ENTRY_POINT_DEFAULTS.tries;
      return [{ ...base, kind, ...service, connectTimeoutUs, tries, ...passive }];
    }
  }
}

function passiveHealthOf({
  failures = ENTRY_POINT_DEFAULTS.failures,
  for: ejectionTime = ENTRY_POINT_DEFAULTS.failTimeout,
  most = 1,
}: z.infer<typeof ejection>): PassiveHealth {
  return { failures, forMs: durationUs(ejectionTime) / MILLISECOND, most: fractionOf(most) };
}

function healthCheckOf(
  input: z.infer<typeof check> | undefined,
  defaults: {
    readonly every: string;
    readonly timeout?: string;
    readonly failures: number;
    readonly successes: number;
  },
): HealthCheck {
  const {
    every = defaults.every,
    failures = defaults.failures,
    successes = defaults.successes,
  } = input ?? {};
  return {
    everyUs: durationUs(every),
    timeoutUs: durationUs(input?.timeout ?? defaults.timeout ?? every),
    failures,
    successes,
  };
}

/** Returns the ids of the named centres, or of all centres if `names` is undefined. */
function centresNamed(
  names: readonly string[] | undefined,
  { centres }: Topology,
  place: Place,
  problems: Problems,
): number[] {
  if (names === undefined) return centres.map(({ id }) => id);
  return names.flatMap((value, index) => {
    const found = centres.find((centre) => centre.name === value);
    if (found !== undefined) return [found.id];
    addUnknown(place, [index], { what: "a centre", value, known: centres.map((one) => one.name) }, problems);
    return [];
  });
}

function entryPointHosts(
  { name, nodes }: EntryPointInput,
  centres: readonly number[],
  topology: Topology,
  place: Place,
  problems: Problems,
): EntryPointHost[] {
  if (nodes === undefined) {
    return centres.map((centre, index) => {
      const ordinal = centres.slice(0, index).filter((other) => other === centre).length;
      return { name: `${name}-${topology.centres[centre]?.name}-${ordinal}`, centre, node: -1 };
    });
  }
  return nodes.flatMap((value, index) => {
    const node = topology.nodes.find((candidate) => candidate.name === value);
    if (node !== undefined) return [{ name: `${name}-${value}`, centre: node.centre, node: node.id }];
    const known = topology.nodes.map((one) => one.name);
    addUnknown(place, ["nodes", index], { what: "a node", value, known }, problems);
    return [];
  });
}

/** Finds the Service that selects the pods of a workload. */
function serviceOf(
  workload: string | undefined,
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): { readonly namespace: string; readonly service: string } | undefined {
  const workloads = objects.filter(isWorkload);
  const found = workloads.find((object) => subjectOf(object) === workload);
  if (found === undefined) {
    if (workload === undefined) {
      addProblem(
        place,
        ["workload"],
        { message: "expected the proxies' workload, but it is missing" },
        problems,
      );
    } else if (complete) {
      const known = workloads.map(subjectOf);
      addUnknown(
        place,
        ["workload"],
        { what: "a workload of the manifests", value: workload, known },
        problems,
      );
    }
    return undefined;
  }
  const { labels } = found.template;
  for (const object of objects) {
    if (object.kind !== "Service" || object.selector === undefined) continue;
    if (object.metadata.namespace !== found.metadata.namespace) continue;
    if (compileMatchLabels(object.selector)(labels)) {
      return { namespace: object.metadata.namespace, service: object.metadata.name };
    }
  }
  addProblem(
    place,
    ["workload"],
    { message: "expected a Service that selects the pods of this workload", value: workload },
    problems,
  );
  return undefined;
}
