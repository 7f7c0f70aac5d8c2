/**
 * The load balancers that a cloud provider runs for Services and Ingresses. Each Service has its own targets and
 * settings. Google's and Azure's have one address for the region, which survives the loss of a zone. AWS has one
 * address in each zone, and removes it from DNS when the zone is down, has no healthy target to use, or is shifted away from.
 * Each address checks the targets itself, so it stops using those behind a link that is down. A shift also ends the use of the
 * zone's targets by other zones (AWS, "Zonal shift for your Network Load Balancer").
 *
 * The Classic Load Balancer, passive health checks and BackendConfigs are not modelled.
 */
import { assert } from "../../base/assert.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { LABEL_EXCLUDE_FROM_BALANCERS, REMOVAL_TAINTS } from "../../kube/api/well-known.ts";
import type { Ends } from "../network/hops.ts";
import type { EndpointGroup } from "../traffic/endpoint-selection.ts";
import { isDeployedIn } from "./detours.ts";
import {
  type CentreFraction,
  type EntryPoint,
  type EntryPointContext,
  type NoTarget,
  reaches,
  sentFrom,
  whyChecksFail,
} from "./entry-point.ts";
import { PathChecks } from "./path-checks.ts";
import { checkDetectionMs, checkRecoveryMs, checkTimingOf } from "./rules/host-failures.ts";
import type { CloudLoadBalancerModel, CloudSettings } from "./rules/model.ts";
import { type CheckResponse, isForwardedPerNode, TargetGroup, type TargetRules } from "./target-group.ts";

/** Cached DNS answers expire evenly over the TTL. The simulation approximates this in this many steps. */
const DNS_STEPS = 6;

interface Balancer {
  readonly settings: CloudSettings;
  readonly group: TargetGroup;
  /** With `crossZone`, the checks of each zone's address. Otherwise those of its targets decide. */
  readonly addressChecks: PathChecks;
  /** For each of the model's centres, the views that say which clients still have its address. */
  readonly dnsViews: readonly (readonly number[])[];
  /** By `linkKey`, the views that say whether a zone's address uses another zone's targets. Each is added at the first cut. */
  readonly linkViews: Map<string, number>;
  readonly notify: (sinceUs: Micros) => void;
}

/** The fraction of the requests that arrives at one address, and the centres whose targets it uses. */
interface Frontend {
  /** Undefined for the address of a whole region. */
  readonly zone?: number;
  /** The zone of the address, if it has a `slow` failure. */
  readonly slowZone?: number;
  readonly fraction: number;
  readonly centres: readonly number[];
}

export class CloudLoadBalancer implements EntryPoint {
  readonly #model: CloudLoadBalancerModel;
  readonly #context: EntryPointContext;
  readonly #byService = new Map<number, Balancer>();
  /** Services whose nodes forward to any endpoint share a balancer if their settings are equal. */
  readonly #balancers = new Map<string, Balancer>();

  constructor(model: CloudLoadBalancerModel, context: EntryPointContext) {
    this.#model = model;
    this.#context = context;
    for (const service of context.services) {
      const { namespace, name } = context.core.store.service(service);
      const settings = model.services[`${namespace}/${name}`];
      assert(settings !== undefined, `entry point ${model.name} has settings for ${namespace}/${name}`);
      const isShared = settings.targets === "nodes" && !isForwardedPerNode(context, service);
      const key = isShared ? JSON.stringify(settings) : String(service);
      const balancer = this.#balancers.getOrInsertComputed(key, () => this.#create(service, settings));
      this.#byService.set(service, balancer);
    }
  }

  forward(centre: number, service: number): readonly CentreFraction[] {
    const { core, isOutermost } = this.#context;
    const parts = this.#toTargets(service);
    if (isOutermost || isDeployedIn(this.#model, centre)) return parts;
    const reached = parts.filter((part) => reaches(core, centre, part.centre));
    return sentFrom(core, centre, reached);
  }

  #toTargets(service: number): readonly CentreFraction[] {
    const balancer = this.#byService.get(service);
    if (balancer === undefined) {
      // The health check of an outer entry point asks for no particular Service.
      const centres = this.#model.centres.filter((centre) => this.#isPowered(centre));
      return centres.map((centre) => ({ centre, fraction: 1 / centres.length }));
    }
    const sums = new Map<number, number>();
    const slowed: CentreFraction[] = [];
    for (const { zone, fraction, centres, slowZone } of this.#frontends(balancer)) {
      const inRotation = countInRotation(balancer.group, centres);
      for (const centre of centres) {
        const { upInRotation } = balancer.group.at(centre);
        if (upInRotation === 0 || (zone !== undefined && this.#isCut(zone, centre))) continue;
        const part = (fraction * upInRotation) / inRotation;
        if (slowZone === undefined || slowZone === centre) sums.set(centre, (sums.get(centre) ?? 0) + part);
        else slowed.push({ centre, fraction: part, slowPaths: [[slowZone, slowZone]] });
      }
    }
    return [...Array.from(sums, ([centre, fraction]) => ({ centre, fraction })), ...slowed];
  }

  withoutTarget(centre: number, service: number): readonly NoTarget[] {
    const balancer = this.#byService.get(service);
    if (balancer === undefined) return [];
    const { group } = balancer;
    const reasonIn = (centres: readonly number[]): NoTarget["reason"] | undefined => {
      const paths = centres.filter((one) => group.at(one).hasUnreachable).map((one): Ends => [one, one]);
      if (paths.length > 0) return whyChecksFail(this.#context.core, paths);
      return centres.some((one) => group.at(one).hasPending) ? "pending" : undefined;
    };
    if (!this.#model.centres.some((one) => group.at(one).hasHealthy)) {
      // A load balancer that fails open also uses dead targets, but only because it has no healthy one.
      const fraction = this.forward(centre, service).reduce((rest, next) => rest - next.fraction, 1);
      return fraction < 1e-12 ? [] : [{ fraction, reason: reasonIn(this.#model.centres) ?? "none" }];
    }
    // Only a cut link keeps a cross-zone address from the healthy targets, so its requests count as sent to a lost zone.
    if (balancer.settings.crossZone) return [];
    return this.#frontends(balancer)
      .filter(({ centres }) => countInRotation(group, centres) === 0)
      .map(({ fraction, centres }) => ({ fraction, reason: reasonIn(centres) ?? "zone" }));
  }

  groupsAt(service: number, centre: number): readonly EndpointGroup[] | undefined {
    return this.#byService.get(service)?.group.at(centre).groups;
  }

  get hasTargetGroups(): boolean {
    return this.#balancers.size > 0;
  }

  refresh(): void {
    for (const balancer of this.#balancers.values()) {
      balancer.group.refresh();
      this.#refreshLinks(balancer);
      this.#updateDns(balancer);
    }
  }

  get description(): string {
    const counts = [...this.#balancers.values()].map(({ group }) =>
      countInRotation(group, this.#model.centres),
    );
    return `${counts.reduce((sum, count) => sum + count, 0)} targets in use`;
  }

  /** Returns the addresses that work. The requests to the address of a zone that is down are missing. */
  #frontends(balancer: Balancer): Frontend[] {
    const { settings, dnsViews } = balancer;
    const { centres } = this.#model;
    if (settings.dnsTtlUs === undefined) return [{ fraction: 1, centres }];
    const known = dnsViews.map(
      (steps) => steps.filter((view) => this.#context.views.isObservedUp(view)).length,
    );
    // If no zone is healthy, DNS returns the addresses of all zones.
    const weights = known.some((count) => count > 0) ? known : centres.map(() => 1);
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    return centres.flatMap((centre, index) => {
      const fraction = (weights[index] ?? 0) / total;
      if (fraction === 0 || !this.#isPowered(centre)) return [];
      const isSlow = this.#context.core.network.isSlowed(centre, centre);
      const used = this.#targetZones(balancer, centre);
      return [{ zone: centre, fraction, centres: used, ...(isSlow && { slowZone: centre }) }];
    });
  }

  /** Returns the zones whose targets the address of a zone uses. */
  #targetZones({ settings, group, linkViews }: Balancer, zone: number): readonly number[] {
    if (!settings.crossZone) return [zone];
    const { views, isAvoided } = this.#context;
    const reachable = this.#model.centres.filter((centre) => {
      const view = linkViews.get(linkKey(zone, centre));
      return view === undefined || views.isObservedUp(view);
    });
    const open = reachable.filter((centre) => !isAvoided(centre));
    return countInRotation(group, open) > 0 ? open : reachable;
  }

  #refreshLinks(balancer: Balancer): void {
    const { settings, linkViews, notify } = balancer;
    if (settings.dnsTtlUs === undefined || !settings.crossZone) return;
    const { views, randomFor } = this.#context;
    const { name, centres } = this.#model;
    for (const from of centres) {
      for (const to of centres) {
        const [key, isCut] = [linkKey(from, to), this.#isCut(from, to)];
        if (!isCut && !linkViews.has(key)) continue;
        const view = linkViews.getOrInsertComputed(key, () =>
          views.add((sinceUs) => {
            this.#updateDns(balancer);
            notify(sinceUs);
          }),
        );
        views.setActual(view, !isCut, () =>
          checkDelayUs(settings, isCut ? "silent" : "passes", false, randomFor(`${name}/link/${key}`)()),
        );
      }
    }
  }

  /** The loss of a zone's power is left to the checks of its address and its targets. */
  #isCut(from: number, to: number): boolean {
    const { network } = this.#context.core;
    return from !== to && this.#isPowered(from) && this.#isPowered(to) && !network.connected(from, to);
  }

  #create(service: number, settings: CloudSettings): Balancer {
    const { core, views } = this.#context;
    const { name, centres } = this.#model;
    const notify = (sinceUs: Micros): void =>
      this.#context.changed({
        sinceUs,
        targetsOf: service,
        milestones: [{ stage: "balancer", atUs: core.sim.now }],
      });
    const rules: TargetRules = {
      ...settings,
      name,
      centres,
      provider: core.provider,
      failsOpen: settings.failsOpen ? (settings.crossZone ? "all" : "centre") : undefined,
      checkDelayUs: (response, isNew, random) => checkDelayUs(settings, response, isNew, random),
      // The service controller leaves out these nodes (k8s.io/cloud-provider/controllers/service). Karpenter adds the label
      // when it starts to remove a node, which is about when it adds its taint.
      excludes: (node) =>
        LABEL_EXCLUDE_FROM_BALANCERS in (core.model.topology.nodes[node]?.labels ?? {}) ||
        core.store.node(node).taints.some(({ key }) => REMOVAL_TAINTS.includes(key)),
    };
    const stepCount = settings.dnsTtlUs === undefined ? 0 : DNS_STEPS;
    const balancer: Balancer = {
      settings,
      group: new TargetGroup(rules, service, this.#context, (sinceUs) => {
        this.#updateDns(balancer);
        notify(sinceUs);
      }),
      addressChecks: new PathChecks(`${name}/zone`, settings.check, this.#context, () =>
        this.#updateDns(balancer),
      ),
      dnsViews: centres.map(() => Array.from({ length: stepCount }, () => views.add(notify, false))),
      linkViews: new Map(),
      notify,
    };
    return balancer;
  }

  #updateDns(balancer: Balancer): void {
    const { settings, addressChecks, dnsViews } = balancer;
    const { dnsTtlUs, crossZone } = settings;
    if (dnsTtlUs === undefined) return;
    const { core, views, isAvoided } = this.#context;
    const { centres } = this.#model;
    if (crossZone) for (const centre of centres) addressChecks.setPath(centre, centre, centre);
    const healthy = centres.filter((centre) => this.#isHealthy(balancer, centre));
    const listed = healthy.every(isAvoided) ? healthy : healthy.filter((centre) => !isAvoided(centre));
    for (const [index, centre] of centres.entries()) {
      const isPowered = this.#isPowered(centre);
      const isListed = listed.includes(centre);
      const delayUs = (step: number): Micros => {
        if (isListed && core.sim.now <= core.model.warmUpUs) return 0;
        const random = this.#context.randomFor(`${this.#model.name}/zone/${centre}`)();
        // AWS does not document how soon it notices that a zone is down. The targets' health check stands in.
        const detectionUs = isPowered ? 0 : checkDelayUs(settings, "silent", false, random);
        return detectionUs + (dnsTtlUs * (step + 0.5)) / DNS_STEPS;
      };
      for (const [step, view] of (dnsViews[index] ?? []).entries())
        views.setActual(view, isListed, () => delayUs(step));
    }
  }

  #isHealthy(balancer: Balancer, zone: number): boolean {
    const { settings, group, addressChecks, linkViews } = balancer;
    const hasHealthy = (centre: number): boolean => group.at(centre).hasHealthy;
    if (!this.#isPowered(zone)) return false;
    if (!settings.crossZone) return hasHealthy(zone);
    // Without a cut, all addresses use the same targets, so those are no reason to prefer one.
    const isCutOff =
      linkViews.size > 0 &&
      this.#model.centres.some(hasHealthy) &&
      !this.#targetZones(balancer, zone).some(hasHealthy);
    return addressChecks.passes(zone) && !isCutOff;
  }

  #isPowered(centre: number): boolean {
    return this.#context.core.network.isCentrePowered(centre);
  }
}

function linkKey(from: number, to: number): string {
  return `${from}-${to}`;
}

function countInRotation(group: TargetGroup, centres: readonly number[]): number {
  return centres.reduce((sum, centre) => sum + group.at(centre).inRotation, 0);
}

/** A newly registered target is healthy after its first successful check. */
function checkDelayUs(
  { check, failsAtOnce }: CloudSettings,
  response: CheckResponse,
  isNew: boolean,
  random: number,
): Micros {
  const timing = checkTimingOf(isNew ? { ...check, successes: 1 } : check);
  if (response === "passes") return checkRecoveryMs(timing, random) * MILLISECOND;
  if (response === "fails" && failsAtOnce) return random * check.everyUs;
  return checkDetectionMs(timing, response === "fails" ? "killed" : "partitioned", random) * MILLISECOND;
}
