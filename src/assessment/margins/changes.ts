/** The changes of a compiled scenario that make one input worse (inputs/). Each equals an edit of the scenario file. */

import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type {
  ApplicationModel,
  BackupModel,
  DelayedReplicaModel,
} from "../../cluster/applications/rules/model.ts";
import { hasOnlyShortShifts } from "../../cluster/entry-points/dns-shifts.ts";
import type { EntryPointModel, HealthCheck } from "../../cluster/entry-points/rules/model.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { ActorModel, ActorStep } from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import { mean, scaled } from "../../engine/variates.ts";
import type { Liveness, Routing } from "../../topology/routing.ts";

/**
 * Multiplies every time of every runbook, except the delivery of nodes, which is an input of its own. `responders` are the
 * runbooks that took part in a recovery. If one starts at a fixed time after the failure at `fromUs`, that is its reaction time.
 */
export function withSlowerPeople(
  model: Model,
  factor: number,
  responders: ReadonlySet<string>,
  fromUs: Micros,
): Model {
  const laterTrigger = ({ name, trigger }: ActorModel): ActorModel["trigger"] => {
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
    trigger: laterTrigger(actor),
    afterUs: scaled(actor.afterUs, factor),
    steps: actor.steps.map(slower),
  }));
  const entryPoints = model.network.entryPoints?.map((entry) =>
    entry.kind === "dns" && hasOnlyShortShifts(entry, model.actors)
      ? { ...entry, stepsIncludeTtl: false }
      : entry,
  );
  return { ...model, actors, network: { ...model.network, ...(entryPoints && { entryPoints }) } };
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
  const slower = ({ crashDetectionUs: _, heartbeat, ...store }: ApplicationModel): ApplicationModel => ({
    ...store,
    detectionUs,
    ...(heartbeat?.reconnects && { heartbeat: { reconnects: true } }),
    ...(store.removal && { removal: store.removal.afterElectionUs ? { afterElectionUs: detectionUs } : {} }),
    ...(store.lock && { lock: { ...store.lock, ttlUs: us } }),
    ...(store.shards && { stepDownUs: raised(store.stepDownUs, us) }),
  });
  const applications = model.applications?.map((store) => (store.name === of ? slower(store) : store));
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
  const data = model.data?.map((entry) => {
    if (entry.of !== of || entry.source === undefined) return entry;
    const copies = entry.source.copies.map((copy) => (copy.mode === "async" ? lagging(copy) : copy));
    return { ...entry, source: { ...entry.source, copies } };
  });
  return withStore({ ...model, ...(data && { data }) }, of, ({ replication, acrossClusters, standby }) => ({
    replication: lagging(replication),
    ...(acrossClusters && { acrossClusters: lagging(acrossClusters) }),
    ...(standby && { standby: lagging(standby) }),
  }));
}

export function withBackup(model: Model, of: string, index: number, times: Partial<BackupModel>): Model {
  return withStore(model, of, ({ recovery }) => {
    const backups = recovery?.backups?.map((backup, place) =>
      place === index ? { ...backup, ...times } : backup,
    );
    return backups ? { recovery: { ...recovery, backups } } : {};
  });
}

export function withDelayedReplica(model: Model, of: string, times: Partial<DelayedReplicaModel>): Model {
  return withStore(model, of, ({ recovery }) =>
    recovery?.delayedReplica
      ? { recovery: { ...recovery, delayedReplica: { ...recovery.delayedReplica, ...times } } }
      : {},
  );
}

/** Every damage of the store goes unnoticed for at least this long. */
export function withLaterNotice(model: Model, of: string, us: Micros): Model {
  const failures = model.failures.map((failure) => {
    const { damage, targets } = failure;
    if (damage === undefined || !targets.some((target) => target.kind === "store" && target.of === of))
      return failure;
    return { ...failure, damage: { ...damage, unnoticedUs: Math.max(damage.unnoticedUs, us) } };
  });
  return { ...model, failures };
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
  const entryPoints = model.network.entryPoints?.map((entry) =>
    entry.name === name ? change(entry) : entry,
  );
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

/**
 * A health check keeps its interval, and more checks must fail. A longer interval would shift their phase, so that a lucky value
 * could hide a miss. The timers of BGP and VRRP are scaled.
 */
export function withDetectionTime(entry: EntryPointModel, totalUs: Micros): EntryPointModel {
  const scaledUs = (us: Micros): Micros => Math.round((totalUs / detectingUs(entry)) * us);
  const slower = <Checked extends { readonly check: HealthCheck }>(checked: Checked): Checked => ({
    ...checked,
    check: { ...checked.check, failures: Math.ceil(totalUs / checked.check.everyUs) },
  });
  switch (entry.kind) {
    case "dns":
    case "loadBalancer":
      return slower(entry);
    case "cloudLoadBalancer": {
      const services = Object.entries(entry.services).map(
        ([name, service]) => [name, slower(service)] as const,
      );
      return { ...entry, services: Object.fromEntries(services) };
    }
    case "bgp": {
      const bfd = entry.bfd && { ...entry.bfd, intervalUs: scaledUs(entry.bfd.intervalUs) };
      return { ...entry, holdUs: scaledUs(entry.holdUs), ...(bfd && { bfd }) };
    }
    case "vrrp":
      return { ...entry, advertUs: scaledUs(entry.advertUs) };
    default:
      return entry;
  }
}

/** The nominal time in which the routers notice that a link has failed. */
export function reroutingUs(routing: Routing): Micros {
  if (routing.kind === "convergence") return mean(routing.timeUs);
  const timer: Liveness = routing.bfd ?? (routing.kind === "bgp" ? routing.keepalive : routing.hello);
  return timer.timeoutUs;
}

export function withRerouting(model: Model, us: Micros): Model {
  const { routing: before } = model.topology;
  if (before === undefined) return model;
  // With a longer interval, the result would depend on when the last message happened to arrive.
  const slower = (timer: Liveness): Liveness => ({ ...timer, timeoutUs: Math.max(timer.timeoutUs, us) });
  const routing = {
    ...before,
    ...(before.kind === "convergence"
      ? { timeUs: raised(before.timeUs, us) }
      : before.bfd && { bfd: slower(before.bfd) }),
    ...(before.kind === "bgp" && { keepalive: slower(before.keepalive) }),
    ...(before.kind === "ospf" && { hello: slower(before.hello) }),
  };
  return { ...model, topology: { ...model.topology, routing } };
}

export function withMoreTraffic(model: Model, factor: number): Model {
  const traffic = model.traffic.map((source) => ({
    ...source,
    ratePerSecond: source.ratePerSecond.map((rate) => factor * rate),
  }));
  return { ...model, traffic };
}

/**
 * Returns a time of at least `us`. A margin says that any time up to `us` meets the objective, so the result is a constant: a
 * distribution with that mean could sample a shorter time.
 */
function raised(variate: Variate, us: Micros): Variate {
  return mean(variate) > us ? variate : constant(us);
}

function constant(value: Micros): Variate {
  return { kind: "constant", value };
}

type ChangedStore = Pick<
  ApplicationModel,
  "name" | "detectionUs" | "promotionUs" | "heartbeat" | "replication" | "recovery" | "acrossClusters"
> &
  Pick<NonNullable<Model["placedStores"]>[number], "standby">;

/** Changes a store, whether its members are pods or not. */
function withStore(model: Model, of: string, change: (store: ChangedStore) => Partial<ChangedStore>): Model {
  const changed = <Store extends ChangedStore>(store: Store): Store =>
    store.name === of ? { ...store, ...change(store) } : store;
  return {
    ...model,
    ...(model.applications && { applications: model.applications.map(changed) }),
    ...(model.placedStores && { placedStores: model.placedStores.map(changed) }),
  };
}
