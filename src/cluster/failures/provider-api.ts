/**
 * The provider's API, through which machines are launched, volumes are attached and load balancer targets are
 * registered. While it is down in a centre, these calls fail there. Its return is not announced, so each caller finds
 * that out at its next attempt.
 */
import { assert } from "../../base/assert.ts";
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import type { ProviderFault } from "../../base/failures/fault-injector.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { ProviderCall } from "../../base/metrics/conditions.ts";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { listText } from "../../base/words.ts";
import { SlotTable } from "../../engine/slots.ts";
import type { ClusterCore, Provider } from "../core.ts";
import { PROVIDER_RETRY_MAX_US, PROVISION_MAX_US } from "../model/fixed-timers.ts";
import type { Model } from "../model/model.ts";
import { centresOf } from "./failure-targets.ts";

/** The assumed interval at which an instance group, an upgrade or an operator repeats a refused launch. */
const RELAUNCH_US = MINUTE;
/** A wait outlasts the back-off by this time, because an autoscaler makes its attempt only at its next scan. */
const WAIT_MARGIN_US = MINUTE;

export class ProviderApi implements Provider {
  readonly #core: ClusterCore;
  readonly #faults: { readonly centre: number; readonly fault: ProviderFault }[] = [];
  /** By centre: when its last fault ended. */
  readonly #restoredUs = new Map<number, Micros>();
  readonly #timers = new SlotTable<() => void>();
  /** For each kind of call, the number of failed ones that have yet to be repeated. */
  readonly #waiting: Record<ProviderCall, number> = { launches: 0, targets: 0 };

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  readonly handlers = { "provider-timer": (slot: number) => this.#timers.take(slot)() };

  failureBegan(failure: number): void {
    const { model } = this.#core;
    const outage = model.providerOutage;
    if (outage === undefined) return;
    const targets = providerOutageAfter(model, failure);
    if (targets.length === 0) return;
    for (const target of targets) this.fail(target, outage);
    this.#after(outage.forUs, () => {
      for (const target of targets) this.restore(target, outage);
    });
  }

  fail(target: FailureTarget, fault: ProviderFault): void {
    for (const centre of centresOf(this.#core.model.topology, target)) this.#faults.push({ centre, fault });
  }

  restore(target: FailureTarget, fault: ProviderFault): void {
    for (const centre of centresOf(this.#core.model.topology, target)) {
      const index = this.#faults.findIndex((one) => one.centre === centre && one.fault === fault);
      assert(index >= 0, "the provider is restored only where it has failed");
      this.#faults.splice(index, 1);
      this.#restoredUs.set(centre, this.#core.sim.now);
    }
  }

  worksSinceUs(centre: number): Micros {
    if (this.#faults.some((one) => one.centre === centre)) return Infinity;
    return this.#restoredUs.get(centre) ?? -Infinity;
  }

  faultAt(node: number): ProviderFault["launches"] | undefined {
    if (this.#faults.length === 0) return undefined;
    const own = this.#faults.filter(({ centre }) => centre === this.#core.model.topology.nodes[node]?.centre);
    return own.some(({ fault }) => fault.launches === "refused") ? "refused" : own[0]?.fault.launches;
  }

  retry(call: "volumes" | "targets", node: number, then: () => void): void {
    const attempt = (delayUs: Micros): void => {
      if (this.faultAt(node) === undefined) then();
      else {
        // The attach/detach controller reports its waits for each claim.
        if (call === "targets") this.reportWait(call, delayUs);
        this.#after(delayUs, () => attempt(Math.min(2 * delayUs, PROVIDER_RETRY_MAX_US[call])));
      }
    };
    attempt(SECOND);
  }

  relaunch(node: number, then: () => void, takesUs?: Variate): void {
    const { model, noise } = this.#core;
    const fault = this.faultAt(node);
    if (fault === undefined) {
      const variate = takesUs ?? model.autoscaling?.nodes?.provisioningUs ?? model.kubelet.bootUs;
      this.#after(noise.us("provider-launches", variate), then);
      return;
    }
    const delayUs = fault === "refused" ? RELAUNCH_US : PROVISION_MAX_US;
    this.reportWait("launches", delayUs);
    this.#after(delayUs, () => this.relaunch(node, then, takesUs));
  }

  reportWait(call: ProviderCall, forUs: Micros): void {
    const { observer, model } = this.#core;
    const down = model.topology.centres.filter(({ id }) => this.#faults.some(({ centre }) => centre === id));
    if (this.#waiting[call]++ === 0)
      observer.condition(`provider/${call}`, {
        of: "nodes",
        condition: "providerWait",
        cause: null,
        amount: 1,
        unit: "times",
        detail: call,
        facts: { provider: { call, places: listText(down.map(({ name }) => name)) } },
      });
    this.#after(forUs + WAIT_MARGIN_US, () => {
      if (--this.#waiting[call] === 0) observer.condition(`provider/${call}`, undefined);
    });
  }

  #after(us: Micros, then: () => void): void {
    const { sim } = this.#core;
    sim.after(us, sim.kinds["provider-timer"], this.#timers.put(then));
  }
}

/** Calls `then` at once if the provider works at the node, and otherwise when a repeated launch has succeeded. */
export function whenLaunched(
  { provider }: ClusterCore,
  node: number,
  then: () => void,
  takesUs?: Variate,
): void {
  if (provider?.faultAt(node) === undefined) then();
  else provider.relaunch(node, then, takesUs);
}

/** Returns the sites in which `providerOutage` makes the provider fail together with the failure of this index. */
export function providerOutageAfter(
  { providerOutage, topology, failures }: Model,
  index: number,
): FailureTarget[] {
  const failure = failures[index];
  if (!providerOutage || !failure || !hasTrait(failure.kind, "disruptsPods")) return [];
  const lost = failure.targets.flatMap((target) => centresOf(topology, target));
  return topology.sites
    .filter(({ id }) => lost.some((one) => !providerOutage.isInOwnSite || topology.centres[one]?.site === id))
    .map(({ id }) => ({ kind: "site", site: id }));
}
