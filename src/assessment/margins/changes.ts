/** The changes of a compiled scenario that make one input worse. Each equals an edit of the scenario file. */
import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import type { ApplicationModel, RecoveryModel } from "../../cluster/applications/rules/model.js";
import type { EntryPointModel, HealthCheck } from "../../cluster/entry-points/rules/model.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { ActorModel, ActorStep } from "../../cluster/model/manual-actions.js";
import type { Model } from "../../cluster/model/model.js";
import { mean, scaled } from "../../engine/variates.js";
import type { Liveness, Routing } from "../../topology/routing.js";

function constant(value: Micros): Variate {
  return { kind: "constant", value };
}

/** For the `responders`, a fixed time after the failure at `fromUs` is a reaction time too. */
export function withSlowerPeople(
  model: Model,
  factor: number,
  responders: ReadonlySet<string>,
  fromUs: Micros,
): Model {
  const later = ({ name, trigger }: ActorModel): ActorModel["trigger"] => {
    if ("forUs" in trigger) return { ...trigger, forUs: Math.round(factor * trigger.forUs) };
    if (trigger.kind !== "at" || !responders.has(name)) return trigger;
    return {
      ...trigger,
      timesUs: trigger.timesUs.map((us) => Math.max(us, fromUs + Math.round(factor * (us - fromUs)))),
    };
  };
  const slower = (step: ActorStep): ActorStep => ({
    ...step,
    ...(step.kind === "wait" && { forUs: Math.round(factor * step.forUs) }),
    ...(step.takesUs && step.kind !== "addNodes" && { takesUs: scaled(step.takesUs, factor) }),
  });
  const actors = model.actors.map((actor) => ({
    ...actor,
    trigger: later(actor),
    afterUs: scaled(actor.afterUs, factor),
    steps: actor.steps.map(slower),
  }));
  return { ...model, actors };
}

/** The first pods start as before, because the warm-up may be too short for slower ones. */
export function withSlowerPods(model: Model, byUs: Micros, fromUs: Micros): Model {
  return { ...model, kubelet: { ...model.kubelet, slowerStart: { fromUs, byUs } } };
}

export function withProvisioning(model: Model, us: Micros): Model {
  const { autoscaling } = model;
  if (autoscaling?.nodes === undefined) return model;
  const nodes = { ...autoscaling.nodes, provisioningUs: raised(autoscaling.nodes.provisioningUs, us) };
  return { ...model, autoscaling: { ...autoscaling, nodes } };
}

export function withDelivery(model: Model, us: Micros): Model {
  const slower = (step: ActorStep): ActorStep =>
    step.kind === "addNodes" ? { ...step, takesUs: raised(step.takesUs ?? constant(0), us) } : step;
  return { ...model, actors: model.actors.map((actor) => ({ ...actor, steps: actor.steps.map(slower) })) };
}

export function withBoot(model: Model, us: Micros): Model {
  return { ...model, kubelet: { ...model.kubelet, bootUs: raised(model.kubelet.bootUs, us) } };
}

/** The provider fails in every site and in every run, and is not repaired. */
export function withoutProvider(model: Model, fromUs: Micros): Model {
  const failure: FailureModel = {
    name: "provider down",
    kind: "provider",
    provider: { launches: "refused" },
    targets: model.topology.sites.map(({ id }) => ({ kind: "site", site: id })),
    occurrence: { kind: "at", timesUs: [fromUs] },
  };
  return { ...model, failures: [...model.failures, failure] };
}

export function withGracePeriod({ controlPlane, ...model }: Model, us: Micros): Model {
  const controllerManager = { ...controlPlane.controllerManager, nodeMonitorGracePeriodUs: us };
  return { ...model, controlPlane: { ...controlPlane, controllerManager } };
}

/** As in the field `detection`, the time applies to every kind of loss. */
export function withDetection(model: Model, of: string, us: Micros): Model {
  const detectionUs = constant(us);
  const slower = ({ crashDetectionUs: _, heartbeat, ...one }: ApplicationModel): ApplicationModel => ({
    ...one,
    detectionUs,
    ...(heartbeat?.reconnects && { heartbeat: { reconnects: true } }),
    ...(one.removal && { removal: one.removal.afterElectionUs ? { afterElectionUs: detectionUs } : {} }),
    ...(one.lock && { lock: { ...one.lock, ttlUs: us } }),
    ...(one.shards && { stepDownUs: raised(one.stepDownUs, us) }),
  });
  const applications = model.applications?.map((one) => (one.name === of ? slower(one) : one));
  return { ...model, ...(applications && { applications }) };
}

/** For a store outside the cluster. By default, its writes wait for a lost replica as long as a failover takes. */
export function withSlowerFailover(model: Model, of: string, factor: number): Model {
  return withStore(model, of, ({ detectionUs, promotionUs, heartbeat, replication }) => {
    const timeoutUs = Math.round(factor * (mean(detectionUs) + mean(promotionUs)));
    return {
      detectionUs: constant(Math.round(factor * mean(detectionUs))),
      promotionUs: constant(Math.round(factor * mean(promotionUs))),
      heartbeat: { ...heartbeat, timeoutUs },
      ...(replication.timeoutUs === heartbeat?.timeoutUs && { replication: { ...replication, timeoutUs } }),
    };
  });
}

/** Every copy that does not confirm the writes is at least this far behind. */
export function withLag(model: Model, of: string, us: Micros): Model {
  const lagging = <Copy extends { readonly lagUs: Micros }>(copy: Copy): Copy => ({
    ...copy,
    lagUs: Math.max(copy.lagUs, us),
  });
  const data = model.data?.map((one) => {
    if (one.of !== of || one.source === undefined) return one;
    const copies = one.source.copies.map((copy) => (copy.mode === "async" ? lagging(copy) : copy));
    return { ...one, source: { ...one.source, copies } };
  });
  return withStore({ ...model, ...(data && { data }) }, of, ({ replication, acrossClusters, standby }) => ({
    replication: lagging(replication),
    ...(acrossClusters && { acrossClusters: lagging(acrossClusters) }),
    ...(standby && { standby: lagging(standby) }),
  }));
}

export function withBackup(model: Model, of: string, times: Partial<RecoveryModel["backup"]>): Model {
  return withStore(model, of, ({ recovery }) =>
    recovery?.backup ? { recovery: { ...recovery, backup: { ...recovery.backup, ...times } } } : {},
  );
}

export function withEntryFailover(model: Model, us: Micros): Model {
  return {
    ...model,
    network: { ...model.network, entryFailoverUs: raised(model.network.entryFailoverUs, us) },
  };
}

export function withEntryPoint(
  model: Model,
  name: string,
  change: (entry: EntryPointModel) => EntryPointModel,
): Model {
  const entryPoints = model.network.entryPoints?.map((one) => (one.name === name ? change(one) : one));
  return entryPoints ? { ...model, network: { ...model.network, entryPoints } } : model;
}

/** The nominal time in which an entry point notices a failure. It is 0 if it checks nothing. */
export function detectingUs(entry: EntryPointModel): Micros {
  const checkUs = ({ failures, everyUs }: HealthCheck): Micros => failures * everyUs;
  switch (entry.kind) {
    case "dns":
    case "loadBalancer":
      return checkUs(entry.check);
    case "cloudLoadBalancer":
      return Math.max(0, ...Object.values(entry.services).map(({ check }) => checkUs(check)));
    case "bgp":
      return entry.bfd ? entry.bfd.multiplier * entry.bfd.intervalUs : entry.holdUs;
    case "vrrp":
      return 3 * entry.advertUs;
    default:
      return 0;
  }
}

/** More checks must fail. A longer interval would shift their phase, so that a lucky value could hide a miss. */
export function detectingIn(entry: EntryPointModel, totalUs: Micros): EntryPointModel {
  const times = (us: Micros): Micros => Math.round((totalUs / detectingUs(entry)) * us);
  const slower = <One extends { readonly check: HealthCheck }>(one: One): One => ({
    ...one,
    check: { ...one.check, failures: Math.ceil(totalUs / one.check.everyUs) },
  });
  switch (entry.kind) {
    case "dns":
    case "loadBalancer":
      return slower(entry);
    case "cloudLoadBalancer": {
      const services = Object.entries(entry.services).map(([name, one]) => [name, slower(one)] as const);
      return { ...entry, services: Object.fromEntries(services) };
    }
    case "bgp": {
      const bfd = entry.bfd && { ...entry.bfd, intervalUs: times(entry.bfd.intervalUs) };
      return { ...entry, holdUs: times(entry.holdUs), ...(bfd && { bfd }) };
    }
    case "vrrp":
      return { ...entry, advertUs: times(entry.advertUs) };
    default:
      return entry;
  }
}

export function reroutingUs(routing: Routing): Micros {
  if (routing.kind === "convergence") return mean(routing.timeUs);
  const timer: Liveness = routing.bfd ?? (routing.kind === "bgp" ? routing.keepalive : routing.hello);
  return timer.timeoutUs;
}

export function withRerouting(model: Model, us: Micros): Model {
  const { routing: own } = model.topology;
  if (own === undefined) return model;
  // With a longer interval, the result would depend on when the last message happened to arrive.
  const slower = (timer: Liveness): Liveness => ({ ...timer, timeoutUs: Math.max(timer.timeoutUs, us) });
  const routing = {
    ...own,
    ...(own.kind === "convergence"
      ? { timeUs: raised(own.timeUs, us) }
      : own.bfd && { bfd: slower(own.bfd) }),
    ...(own.kind === "bgp" && { keepalive: slower(own.keepalive) }),
    ...(own.kind === "ospf" && { hello: slower(own.hello) }),
  };
  return { ...model, topology: { ...model.topology, routing } };
}

export function withMoreTraffic(model: Model, factor: number): Model {
  const traffic = model.traffic.map((one) => ({
    ...one,
    ratePerSecond: one.ratePerSecond.map((rate) => factor * rate),
  }));
  return { ...model, traffic };
}

/** A margin promises that any time up to `us` is enough. A distribution with that mean could sample a shorter one. */
function raised(variate: Variate, us: Micros): Variate {
  return mean(variate) > us ? variate : constant(us);
}

type ChangedStore = Pick<
  ApplicationModel,
  "name" | "detectionUs" | "promotionUs" | "heartbeat" | "replication" | "recovery" | "acrossClusters"
> &
  Pick<NonNullable<Model["placedStores"]>[number], "standby">;

/** Changes a store, whether its members are pods or not. */
function withStore(model: Model, of: string, change: (store: ChangedStore) => Partial<ChangedStore>): Model {
  const changed = <One extends ChangedStore>(one: One): One =>
    one.name === of ? { ...one, ...change(one) } : one;
  return {
    ...model,
    ...(model.applications && { applications: model.applications.map(changed) }),
    ...(model.placedStores && { placedStores: model.placedStores.map(changed) }),
  };
}
