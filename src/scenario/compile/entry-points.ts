/** Compiles `spec.network.entryPoints`. */
import type { z } from "zod";
import { MILLISECOND } from "../../base/units/time.ts";
import type { EntryPointHost, EntryPointModel, HealthCheck } from "../../cluster/entry-points/rules/model.ts";
import type { PassiveHealth } from "../../cluster/entry-points/rules/passive.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { Service } from "../../kube/api/services.ts";
import type { ProviderName } from "../../kube/providers/table.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Topology } from "../../topology/topology.ts";
import { addAssumption } from "../assumptions.ts";
import { referenceTitle } from "../balancers/registry.ts";
import { cloudSettings } from "../cloud-load-balancer.ts";
import { ENTRY_POINT_DEFAULTS } from "../defaults.ts";
import { keysGiven } from "../fields.ts";
import { durationUs, fractionOf, ratePerSecond } from "../scalars.ts";
import type { check, EntryPointInput, ejection } from "../schema/entry-points.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { bypassing } from "../traffic.ts";
import { dnsRules } from "./dns-entry-point.ts";
import { checkAcrossClusters } from "./entry-point-clusters.ts";
import { annotatedRetries, retriesOfRoutes } from "./ingress-retries.ts";
import { centresOf } from "./locations.ts";
import type { ScenarioObjects, WrittenObjects } from "./objects.ts";

type Kind = EntryPointInput["kind"];

/** The fields that each kind of entry point accepts, in addition to `name` and `kind`. */
const FIELDS: Readonly<Record<Kind, readonly (keyof EntryPointInput)[]>> = {
  dns: ["in", "check", "ttl", "prefer", "weights", "whenAllUnhealthy", "failback", "stepsIncludeTtl"],
  vrrp: ["in", "nodes", "check", "advert", "preempt", "followsEndpoints", "hostCapacity"],
  bgp: ["in", "nodes", "check", "hold", "bfd", "paths", "followsEndpoints", "hostCapacity"],
  loadBalancer: ["in", "nodes", "check", "to", "redispatch", "connectTimeout", "hostCapacity"],
  cloudLoadBalancer: [
    "in",
    "provider",
    "type",
    "targets",
    "check",
    "registration",
    "deregistration",
    "readinessGate",
    "crossZone",
    "ttl",
  ],
  nginx: ["in", "nodes", "to", "connectTimeout", "ejection", "hostCapacity"],
  nodePort: ["in"],
  ingress: ["workload", "connectTimeout", "tries", "topologyAware", "ejection"],
};

/**
 * Compiles the entry points, which are listed in the order in which a request passes through them. `place` is
 * the location of the list in the scenario file.
 */
export function compileEntryPoints(
  input: readonly EntryPointInput[],
  provider: ProviderName | undefined,
  topology: Topology,
  objects: WrittenObjects,
  place: Place,
  problems: Problems,
): EntryPointModel[] {
  const names = new Set<string>();
  const chain = input.flatMap((one, index) => {
    const at = placeBelow(place, index);
    const report = (below: (string | number)[], message: string, value?: unknown): void =>
      addProblem(at, below, { message, ...(value === undefined ? {} : { value }) }, problems);
    if (names.has(one.name)) report(["name"], "expected each entry point to have a unique name", one.name);
    names.add(one.name);
    for (const key of keysGiven(one) as (keyof EntryPointInput)[]) {
      if (key === "name" || key === "kind" || FIELDS[one.kind].includes(key)) continue;
      const kinds = Object.entries(FIELDS).filter(([, keys]) => keys.includes(key));
      const owners = kinds.map(([kind]) => kind).join(", ");
      report([key], `an entry point of kind ${one.kind} has no ${key}; it applies only to ${owners}`);
    }
    if (one.check?.service !== undefined && one.kind !== "dns" && FIELDS[one.kind].includes("check"))
      report(
        ["check", "service"],
        "expected kind: dns, the only kind that checks a Service",
        one.check.service,
      );
    if (one.in !== undefined && one.nodes !== undefined)
      report(["nodes"], "expected at most one of in and nodes");
    if (one.followsEndpoints !== undefined && FIELDS[one.kind].includes("followsEndpoints")) {
      if (one.nodes === undefined)
        report(["followsEndpoints"], "expected nodes, because dedicated hosts have no pods");
      if (one.check !== undefined)
        report(["followsEndpoints"], "expected at most one of check and followsEndpoints");
    }
    if (one.kind === "loadBalancer" && one.connectTimeout !== undefined && one.redispatch !== true)
      report(["connectTimeout"], "expected redispatch: true, because no other node is tried without it");
    return compileEntryPoint(
      one,
      new Set(input.map(({ kind }) => kind)),
      provider,
      topology,
      objects,
      at,
      problems,
    );
  });
  if (chain.length === input.length) checkAcrossClusters(chain, input, topology, place, problems);
  return chain;
}

/** `kinds` has the kinds of all entry points in the chain. */
function compileEntryPoint(
  written: EntryPointInput,
  kinds: ReadonlySet<Kind>,
  provider: ProviderName | undefined,
  topology: Topology,
  objects: WrittenObjects,
  at: Place,
  problems: Problems,
): EntryPointModel[] {
  const { kind, name } = written;
  const centres = (key: "in" | "to"): number[] =>
    centresNamed(written[key], topology, placeBelow(at, key), problems);
  const capacity =
    written.hostCapacity === undefined ? {} : { hostCapacity: ratePerSecond(written.hostCapacity) };
  const base = { name, hosts: [] as readonly EntryPointHost[], ...capacity };
  switch (kind) {
    case "dns": {
      const checked = centres("in");
      return [
        {
          ...base,
          kind,
          hosts: [{ name, centre: -1, node: -1 }],
          centres: checked,
          ttlUs: durationUs(written.ttl ?? ENTRY_POINT_DEFAULTS.ttl),
          check: healthCheckOf(written.check, ENTRY_POINT_DEFAULTS.nameCheck),
          ...(written.check?.timeout === undefined && {
            statusTimeoutUs: durationUs(ENTRY_POINT_DEFAULTS.nameCheck.statusTimeout),
          }),
          ...dnsRules(written, checked, topology, objects, at, problems),
        },
      ];
    }
    case "nginx":
      return [
        {
          ...base,
          kind: "passiveBalancer",
          hosts: entryPointHosts(written, centres("in"), topology, at, problems),
          ...(written.to === undefined ? {} : { centres: centres("to") }),
          connectTimeoutUs: durationUs(written.connectTimeout ?? ENTRY_POINT_DEFAULTS.passiveConnectTimeout),
          passive: passiveHealthOf(written.ejection ?? {}),
        },
      ];
    case "vrrp":
    case "bgp":
    case "loadBalancer": {
      const hosts = entryPointHosts(written, centres("in"), topology, at, problems);
      const check =
        written.check === undefined
          ? {}
          : { check: healthCheckOf(written.check, ENTRY_POINT_DEFAULTS.check) };
      const follows = written.followsEndpoints === false && { followsEndpoints: false };
      if (
        written.nodes !== undefined &&
        (written.check ?? written.followsEndpoints) === undefined &&
        kind !== "loadBalancer" &&
        objects.objects.some(isLocalService)
      ) {
        const text = `${name} announces a Service with externalTrafficPolicy: Local only from nodes that have one of its pods, as ${referenceTitle("announcer")} does`;
        addAssumption(at, ["followsEndpoints"], text, problems);
      }
      if (kind === "vrrp") {
        const advertUs = durationUs(written.advert ?? ENTRY_POINT_DEFAULTS.advert);
        return [{ ...base, kind, hosts, advertUs, preempt: written.preempt ?? true, ...check, ...follows }];
      }
      if (kind === "bgp") {
        const {
          interval = ENTRY_POINT_DEFAULTS.bfdInterval,
          multiplier = ENTRY_POINT_DEFAULTS.bfdMultiplier,
        } = written.bfd ?? {};
        const bfd =
          written.bfd === undefined ? {} : { bfd: { intervalUs: durationUs(interval), multiplier } };
        const holdUs = durationUs(written.hold ?? ENTRY_POINT_DEFAULTS.hold);
        return [
          { ...base, kind, hosts, holdUs, paths: written.paths ?? "equal", ...bfd, ...check, ...follows },
        ];
      }
      return [
        {
          ...base,
          kind,
          hosts,
          ...(written.to === undefined ? {} : { centres: centres("to") }),
          check: healthCheckOf(written.check, ENTRY_POINT_DEFAULTS.check),
          redispatch: written.redispatch ?? false,
          ...(written.connectTimeout !== undefined && {
            connectTimeoutUs: durationUs(written.connectTimeout),
          }),
        },
      ];
    }
    case "cloudLoadBalancer": {
      const withNodes = new Set(topology.nodes.map(({ centre }) => centre));
      const zones = [...new Set(centres("in"))].filter(
        (centre) => written.in !== undefined || withNodes.has(centre),
      );
      const services = cloudSettings(
        written,
        {
          hasIngress: kinds.has("ingress"),
          isAutoMode: provider === "eks-auto-mode",
          objects: objects.objects,
        },
        at,
        problems,
      );
      return [{ ...base, kind, provider: written.provider, centres: zones, services }];
    }
    case "nodePort":
      return [{ ...base, kind, centres: centres("in") }];
    case "ingress": {
      const service = serviceOf(written.workload, objects, at, problems);
      if (service === undefined) return [];
      const warn = (message: string, service: string): void =>
        addProblem(
          at,
          [],
          { message, warning: "differentRetries", doubt: { subjects: [`service/${service}`] } },
          problems,
        );
      const retriesOf = retriesOfRoutes(written, objects);
      const settings = {
        ...retriesOf(),
        retriesByService: annotatedRetries(retriesOf, objects.objects, warn),
        isTopologyAware: written.topologyAware ?? false,
      };
      const passive = written.ejection === undefined ? {} : { passive: passiveHealthOf(written.ejection) };
      const bypassedBy = bypassing(written, objects, kinds.has("cloudLoadBalancer"));
      const bypass = bypassedBy.length === 0 ? {} : { bypassedBy };
      return [{ ...base, kind, ...service, ...settings, ...passive, ...bypass }];
    }
  }
}

function isLocalService(object: KubernetesObject): boolean {
  return object.kind === "Service" && object.routing?.externalLocal === true;
}

function passiveHealthOf({
  failures = ENTRY_POINT_DEFAULTS.failures,
  for: ejectionTime = ENTRY_POINT_DEFAULTS.failTimeout,
  maxFraction = 1,
}: z.infer<typeof ejection>): PassiveHealth {
  return { failures, forMs: durationUs(ejectionTime) / MILLISECOND, maxFraction: fractionOf(maxFraction) };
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

/** Returns the centres of the named locations, or all centres if `names` is undefined. */
function centresNamed(
  names: readonly string[] | undefined,
  topology: Topology,
  place: Place,
  problems: Problems,
): number[] {
  if (names === undefined) return topology.centres.map(({ id }) => id);
  return names.flatMap((value, index) => centresOf(value, { topology }, placeBelow(place, index), problems));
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
        { message: "expected the workload that runs the proxies, but it is missing" },
        problems,
      );
    } else if (complete) {
      const known = workloads.map(subjectOf);
      addUnknown(
        place,
        ["workload"],
        { what: "a workload in the manifests", value: workload, known },
        problems,
      );
    }
    return undefined;
  }
  const { labels } = found.template;
  // A controller often has further Services, for its metrics and its admission webhook.
  const rankOf = ({ type }: Service): number => ["NodePort", "LoadBalancer"].indexOf(type);
  const services = objects
    .filter((object) => object.kind === "Service")
    .sort((a, b) => rankOf(b) - rankOf(a));
  for (const object of services) {
    if (object.selector === undefined) continue;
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
