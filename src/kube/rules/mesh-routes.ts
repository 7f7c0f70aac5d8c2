/** Finds the VirtualService and the DestinationRules by which proxies route the requests for a Service, as Istio's API defines. */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import {
  type DestinationRule,
  isMeshObject,
  type MeshObject,
  type MeshRule,
  type TrafficPolicy,
  type VirtualService,
} from "../api/meshes.ts";
import type { Labels } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { Service } from "../api/services.ts";

export interface ResolvedDestination {
  readonly service: Service;
  /** `labels` is undefined if no DestinationRule defines the subset. */
  readonly subset: { readonly name: string; readonly labels: Labels | undefined } | undefined;
  readonly fraction: number;
  readonly policy: TrafficPolicy;
}

/** What can change the verdict of a Service and is not simulated. */
export type RouteGap = { readonly object: MeshObject } & (
  | { readonly kind: "field"; readonly name: string }
  | { readonly kind: "conditions" | "competing" | NonNullable<MeshObject["flaw"]> }
  | { readonly kind: "unknownHost" | "otherName" | "unknownSubset"; readonly name: string }
);

export interface ResolvedRoute {
  readonly virtualService: VirtualService | undefined;
  /** The rule that the simulated requests match. */
  readonly rule: MeshRule | undefined;
  readonly destinations: readonly ResolvedDestination[];
  /** The objects that decide the route. It is empty if the mesh's defaults apply. */
  readonly objects: readonly MeshObject[];
  readonly gaps: readonly RouteGap[];
}

export class RouteResolver {
  readonly #services: ReadonlyMap<string, Service>;
  /** These three are by host name, which may have a wildcard. */
  readonly #destinationRules: ReadonlyMap<string, readonly DestinationRule[]>;
  readonly #ofProxies: ReadonlyMap<string, readonly { readonly object: VirtualService }[]>;
  readonly #ofGateways: ReadonlyMap<string, readonly { readonly object: VirtualService }[]>;
  /** The host names such as `api.shop` or `api.shop.svc.example`, by the usual name of the Service that they may mean. */
  readonly #otherNames: ReadonlyMap<
    string,
    readonly { readonly object: MeshObject; readonly name: string }[]
  >;

  constructor(objects: readonly KubernetesObject[]) {
    const services = objects.filter((object) => object.kind === "Service");
    const virtualServices = objects.filter((object) => object.kind === "VirtualService");
    const byHost = (hostsOf: (object: VirtualService) => readonly string[]) =>
      Map.groupBy(
        virtualServices.flatMap((object) => [...new Set(hostsOf(object))].map((host) => ({ host, object }))),
        ({ host }) => host,
      );
    this.#services = new Map(services.map((service) => [hostOf(service), service]));
    this.#destinationRules = Map.groupBy(
      objects.filter((object) => object.kind === "DestinationRule"),
      ({ host }) => host,
    );
    this.#ofProxies = byHost(({ meshHosts }) => meshHosts);
    this.#ofGateways = byHost(gatewayDestinations);
    this.#otherNames = Map.groupBy(objects.filter(isMeshObject).flatMap(otherNamesIn), ({ host }) => host);
  }

  /** With `viaGateway`, a Service that the proxies of pods have no rules for gets those of the gateways. */
  of(service: Service, viaGateway: boolean): ResolvedRoute {
    const host = hostOf(service);
    const [first, ...others] = mostSpecific(this.#ofProxies, host).map(({ object }) => object);
    const candidates = [
      ...(first?.rules.map((rule) => ({ object: first, rule })) ?? []),
      ...(viaGateway ? this.#gatewayRules(host) : []),
    ];
    const routing = candidates.filter(({ object, rule }) => isValid(object) && rule.destinations.length > 0);
    const main = routing.find(({ rule }) => !rule.isConditional) ?? routing[0];
    const obstacle = main && this.#obstacle(main.object, main.rule);
    const targets = main && !obstacle ? main.rule.destinations : [{ host, subset: undefined, fraction: 1 }];
    const rules = [...new Set(targets.flatMap((one) => mostSpecific(this.#destinationRules, one.host)))];
    const otherNames = this.#otherNames.get(host) ?? [];
    const objects = [
      ...new Set([
        ...(first ? [first, ...others] : []),
        ...[...candidates, ...otherNames].map(({ object }) => object),
        ...rules,
      ]),
    ];
    const fieldGaps = (object: MeshObject, { unsimulated }: MeshRule | DestinationRule): RouteGap[] =>
      unsimulated.map((name) => ({ kind: "field", object, name }));
    const gaps: RouteGap[] = [
      ...objects.flatMap((object) => (object.flaw ? { kind: object.flaw, object } : [])),
      // The proxies of pods use only the oldest VirtualService for a host, and manifests have no age.
      ...others
        .filter((object) => !isDeepEqual(object.rules, first?.rules))
        .map((object) => ({ kind: "competing" as const, object })),
      ...otherNames.map(({ object, name }) => ({ kind: "otherName" as const, object, name })),
      ...candidates.flatMap(({ object, rule }) => fieldGaps(object, rule)),
      ...routing
        .filter(({ rule }) => !isDeepEqual(rule.destinations, main?.rule.destinations))
        .map(({ object }) => ({ kind: "conditions" as const, object })),
      ...(obstacle ? [obstacle] : []),
      ...rules.flatMap((object) => fieldGaps(object, object)),
    ];
    return {
      virtualService: main?.object,
      rule: main?.rule,
      destinations: targets.map((one) => this.#destination(this.#services.get(one.host) ?? service, one)),
      objects,
      gaps,
    };
  }

  /** Returns what a rule needs and the input lacks. The requests then go to all pods of the Service. */
  #obstacle(object: VirtualService, { destinations }: MeshRule): RouteGap | undefined {
    for (const { host, subset } of destinations) {
      if (!this.#services.has(host)) return { kind: "unknownHost", object, name: host };
      const rules = mostSpecific(this.#destinationRules, host);
      const isKnown =
        rules.some((one) => one.host === host || one.subsets.length > 0) && rules.every(isValid);
      if (subset !== undefined && !isKnown) return { kind: "unknownSubset", object, name: subset };
    }
    return undefined;
  }

  /** A gateway's requests for other Services have no part in the success rate of this one. */
  #gatewayRules(host: string): { readonly object: VirtualService; readonly rule: MeshRule }[] {
    return (this.#ofGateways.get(host) ?? []).flatMap(({ object }) =>
      object.meshHosts.includes(host)
        ? []
        : object.rules.flatMap((rule) => {
            const own = rule.destinations.filter((one) => one.host === host);
            const total = own.reduce((sum, { fraction }) => sum + fraction, 0);
            const destinations = own.map((one) => ({ ...one, fraction: one.fraction / total }));
            return own.length === 0 ? [] : { object, rule: { ...rule, destinations } };
          }),
    );
  }

  /** Istio joins the subsets of the DestinationRules for one host, and takes the first traffic policy. */
  #destination(
    service: Service,
    { subset: name, fraction }: MeshRule["destinations"][number],
  ): ResolvedDestination {
    const rules = mostSpecific(this.#destinationRules, hostOf(service)).filter(isValid);
    const subset = rules.flatMap(({ subsets }) => subsets).find((one) => one.name === name);
    const policy = rules.find((one) => Object.keys(one.policy).length > 0)?.policy;
    return {
      service,
      subset: name === undefined ? undefined : { name, labels: subset?.labels },
      fraction,
      policy: { ...policy, ...subset?.policy },
    };
  }
}

function isValid({ flaw }: MeshObject): boolean {
  return flaw !== "invalid";
}

function gatewayDestinations({ hasGateways, rules }: VirtualService): string[] {
  return hasGateways ? rules.flatMap(({ destinations }) => destinations.map(({ host }) => host)) : [];
}

/** Istio does not complete a name with a dot, and the input does not show the cluster's domain. */
function otherNamesIn(object: MeshObject) {
  const names =
    object.kind === "DestinationRule" ? [object.host] : [...object.meshHosts, ...gatewayDestinations(object)];
  return names.flatMap((name) => {
    const host = name.replace(/^([^.]+\.[^.]+)(?:\.svc(?:\..+)?)?$/, "$1.svc.cluster.local");
    return names.includes(host) ? [] : { host, object, name };
  });
}

function hostOf({ metadata }: Service): string {
  return `${metadata.name}.${metadata.namespace}.svc.cluster.local`;
}

/** Returns the entries for the host itself, or else those of the longest wildcard that matches it. */
function mostSpecific<Item>(byHost: ReadonlyMap<string, readonly Item[]>, host: string): readonly Item[] {
  const labels = host.split(".");
  const wildcards = labels.map((_, index) => ["*", ...labels.slice(index + 1)].join("."));
  return [host, ...wildcards].map((name) => byHost.get(name)).find((items) => items !== undefined) ?? [];
}
