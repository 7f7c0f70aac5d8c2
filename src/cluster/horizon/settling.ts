/**
 * Computes the time to settle: how long after a failure everything has happened that Kubernetes, the applications, the
 * provider and the scenario's runbooks do about it. An outage that still lasts then waits for the repair, whereas a
 * shorter run cannot tell. Every command that tries a failure waits this long.
 *
 * The result is an upper bound. It adds up the timers of the slowest chain of events, whether or not a run needs them.
 */

import type { FailureTarget } from "../../base/failures/targets.ts";
import { DAY, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { quantile } from "../../engine/variates.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { gracePeriodUs } from "../../kube/api/pods.ts";
import { unreachableToleratedUs } from "../../kube/rules/taint-eviction.ts";
import { managedBy, podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ApplicationModel } from "../applications/rules/model.ts";
import { ruleOf, storeOf, storeRulesOf } from "../applications/rules/places.ts";
import { assumedStepUs } from "../applications/rules/procedures.ts";
import { longestCopyUs, longestReplicaWaitUs } from "../applications/rules/step-times.ts";
import { ownTargets } from "../cluster-set/member-model.ts";
import type { EntryPointModel, HealthCheck } from "../entry-points/rules/model.ts";
import { nodesOf } from "../failures/failure-targets.ts";
import { longestBootUs, repairOf } from "../failures/node-repairs.ts";
import { containersTerminationUs } from "../kubelets/termination-time.ts";
import type { FailureModel } from "../model/failures.ts";
import {
  MAX_WAIT_FOR_UNMOUNT_US,
  MOUNT_RETRY_MAX_US,
  PROVIDER_RETRY_MAX_US,
  PROVISION_MAX_US,
  RESTART_MAX_US,
} from "../model/fixed-timers.ts";
import type { PodTimings } from "../model/kubelet.ts";
import type { ActorModel } from "../model/manual-actions.ts";
import type { Model } from "../model/model.ts";
import { longestReroutingUs } from "../network/convergence.ts";
import { gracePeriodsOf } from "../results/grace-periods.ts";

/** The time from the end of the warm-up to a failure that a command injects. */
export const BEFORE_FAILURE_US = 2 * MINUTE;
/** With the default timers, the chain takes 13m. The rest is a margin for the short timers that are not added up. */
const SETTLING_MIN_US = 15 * MINUTE;
/** The time for the control plane to elect its leaders, and for the proxies to follow. */
const REACTION_US = MINUTE;
/** A restore can take days. A runbook that takes even longer counts as one that never ends. */
const RUNBOOK_MAX_US = 7 * DAY;

/**
 * Returns the time to settle in whole minutes. Without `failure`, it is enough for the loss of any node, rack, centre,
 * site or cluster.
 */
export function settlingUs(model: Model, failure?: Pick<FailureModel, "targets" | "damage">): Micros {
  const slowest = (timeUs: TimeInCluster): Micros => slowestCluster(model, failure?.targets, timeUs);
  const detectionUs = Math.max(...gracePeriodsOf(model)) + slowest(taintingUs);
  const evictionUs = slowest((one) => podTimesOf(one).evictionUs);
  const reroutingUs = longest([longestReroutingUs(model.topology.routing)]);
  // The storage fails over while the pods wait for their eviction.
  const storageUs = model.storage ? placedFailoverUs(model, model.storage) + MOUNT_RETRY_MAX_US : 0;
  // A drained pod is replaced, or gives up its role, only once it has stopped.
  const stoppingUs = slowest((one) => podTimesOf(one).stopUs);
  const replacementUs =
    Math.max(detectionUs + evictionUs, slowest(providerRepairUs), reroutingUs, storageUs, stoppingUs) +
    slowest(newNodeUs) +
    providerWaitUs(model, failure?.targets) +
    slowest((one) => podTimesOf(one).startUs) +
    longest((model.applications ?? []).map(failoverUs)) +
    placedFailoverUs(model, model.external) +
    longest((model.external ?? []).map(({ dnsTtlUs }) => dnsTtlUs)) +
    longest((model.network.entryPoints ?? []).map(returnUs));
  const shutdownUs = longest(
    (model.applications ?? []).map(
      ({ stepDownUs, sessionsUs = 0 }) => sessionsUs && longestUs(stepDownUs) + sessionsUs,
    ),
  );
  const totalUs =
    runbookUs(model, failure?.damage !== undefined) +
    (model.linksAfterPowerUs ?? 0) +
    REACTION_US +
    Math.max(replacementUs, shutdownUs, clientsUs(model)) +
    model.metrics.recoveryHoldUs;
  return Math.max(SETTLING_MIN_US, Math.ceil(totalUs / MINUTE) * MINUTE);
}

/** Returns the model without the actors that react to a state. */
export function withoutRunbooks(model: Model): Model {
  return { ...model, actors: model.actors.filter(({ trigger }) => trigger.kind === "at") };
}

/** Whether a runbook or the provider can end an outage that Kubernetes alone would not. */
export function getsHelp(
  model: Model,
  { targets, damage }: Pick<FailureModel, "targets" | "damage">,
): boolean {
  return (
    model.actors.some((actor) => actor.trigger.kind !== "at" || (damage !== undefined && restores(actor))) ||
    slowestCluster(model, targets, providerRepairUs) > 0
  );
}

/** An upper bound on the time from the start of a pod's sandbox and containers until it is Ready. */
export function readyAfterUs({ kubelet }: Model, object: KubernetesObject): Micros {
  const { start, readyUs }: PodTimings = kubelet.timings?.get(subjectOf(object)) ?? kubelet;
  const probeSeconds = (podSpecOf(object)?.containers ?? [])
    .flatMap(({ startupProbe, readinessProbe }) => [startupProbe, readinessProbe])
    .reduce((sum, probe) => sum + (probe ? probe.initialDelaySeconds + probe.periodSeconds : 0), 0);
  const listenUs = longestUs(readyUs ?? start.readinessUs) + (kubelet.slowerStart?.byUs ?? 0);
  return longestUs(start.sandboxUs) + listenUs + probeSeconds * SECOND;
}

/** A time that one sample in a thousand exceeds. */
export function longestUs(variate: Variate | undefined): Micros {
  return variate ? quantile(variate, 0.999) : 0;
}

/** A timer of more than a day counts as one that never runs out. */
function longest(timesUs: readonly Micros[]): Micros {
  return timesUs.reduce((max, us) => (us <= DAY ? Math.max(max, us) : max), 0);
}

type TimeInCluster = (cluster: Model, targets: readonly FailureTarget[] | undefined) => Micros;

/** A chain of events can pass from one cluster to another, so each of its steps takes as long as in the slowest. */
function slowestCluster(
  model: Model,
  targets: readonly FailureTarget[] | undefined,
  timeUs: TimeInCluster,
): Micros {
  if (model.clusters === undefined) return timeUs(model, targets);
  return Math.max(
    ...model.clusters.map((one, index) => timeUs(one.model, targets && ownTargets(model, index, targets))),
  );
}

/** The failed nodes of each zone are tainted one after the other, and only then do the tolerations start to run out. */
function taintingUs(
  { topology, controlPlane }: Model,
  targets: readonly FailureTarget[] | undefined,
): Micros {
  const { nodeEvictionRate, secondaryNodeEvictionRate, unhealthyZoneThreshold, largeClusterSizeThreshold } =
    controlPlane.controllerManager;
  const failed = targets && new Set(targets.flatMap((target) => nodesOf(topology, target)));
  const zones = [...Map.groupBy(topology.nodes, ({ centre }) => centre).values()];
  return longest(
    zones.flatMap((nodes) => {
      const timeFor = (lost: number): Micros => {
        const isSlowed =
          nodes.length > largeClusterSizeThreshold &&
          lost < nodes.length &&
          lost >= unhealthyZoneThreshold * nodes.length;
        return (lost / (isSlowed ? secondaryNodeEvictionRate : nodeEvictionRate)) * SECOND;
      };
      if (failed !== undefined) return timeFor(nodes.filter(({ id }) => failed.has(id)).length);
      return [nodes, ...Map.groupBy(nodes, ({ rack }) => rack).values()].map(({ length }) => timeFor(length));
    }),
  );
}

/** A snapshot has thousands of pods, and a failure for each node. */
const POD_TIMES = new WeakMap<Model, Readonly<Record<"evictionUs" | "stopUs" | "startUs", Micros>>>();

function podTimesOf(model: Model) {
  const known = POD_TIMES.get(model);
  if (known !== undefined) return known;
  const pods = model.objects.filter((object) => podSpecOf(object) !== undefined);
  const times = {
    evictionUs: longest(pods.map(evictionAndDetachUs)),
    stopUs: longest(pods.map((object) => stopUs(model, object))),
    startUs: longest(pods.map((object) => restartUs(model, object))),
  };
  POD_TIMES.set(model, times);
  return times;
}

function evictionAndDetachUs(object: KubernetesObject): Micros {
  const { tolerations = [], volumes = [] } = podSpecOf(object) ?? {};
  const hasClaim = volumes.some((one) => one.claimName ?? one.ephemeral ?? one.volumeClaimTemplate);
  return unreachableToleratedUs(tolerations) + (hasClaim ? MAX_WAIT_FOR_UNMOUNT_US : 0);
}

function stopUs({ kubelet }: Model, object: KubernetesObject): Micros {
  const spec = podSpecOf(object);
  const { terminationUs } = kubelet.timings?.get(subjectOf(object)) ?? kubelet;
  return spec ? containersTerminationUs(spec.containers, gracePeriodUs(spec), longestUs(terminationUs)) : 0;
}

/** Providers repair single nodes only. */
function providerRepairUs(model: Model, targets: readonly FailureTarget[] | undefined): Micros {
  if (model.provider === undefined) return 0;
  const isAny = targets?.some(({ kind }) => kind === "nodeOf") ?? true;
  const nodes = isAny
    ? model.topology.nodes.map(({ id }) => id)
    : (targets ?? []).flatMap((target) => (target.kind === "node" ? target.node : []));
  const afterUs = longest(nodes.map((node) => repairOf(model, node)?.afterUs ?? 0));
  return afterUs === 0 ? 0 : afterUs + longestBootUs(model);
}

/** An autoscaler may first try the failed zone, and gives that up only at its time limit. */
function newNodeUs({ autoscaling }: Model): Micros {
  const nodes = autoscaling?.nodes;
  if (nodes?.autoscaler === undefined) return 0;
  const { autoscaler, provisioningUs } = nodes;
  const limitUs =
    autoscaler.by === "cluster-autoscaler" ? autoscaler.provisionLimits.provisionMaxUs : PROVISION_MAX_US;
  return limitUs + longestUs(provisioningUs);
}

/**
 * The time until a failed provider is back, and its callers have noticed. Without `targets`, a command replaces the
 * scenario's failures, so that only `providerOutage` counts.
 */
function providerWaitUs(model: Model, targets: readonly FailureTarget[] | undefined): Micros {
  const isPlace = targets?.some(({ kind }) => kind === "centre" || kind === "site") ?? true;
  const written = targets ? model.failures.filter(({ provider }) => provider !== undefined) : [];
  const downUs = longest([
    isPlace ? (model.providerOutage?.forUs ?? 0) : 0,
    ...written.map(({ repairUs }) => longestUs(repairUs)),
  ]);
  if (downUs === 0) return 0;
  const backOffUs = slowestCluster(model, undefined, ({ autoscaling }) => {
    const autoscaler = autoscaling?.nodes?.autoscaler;
    return autoscaler?.by === "cluster-autoscaler" ? autoscaler.provisionLimits.backoffMaxUs : 0;
  });
  return downUs + Math.max(backOffUs, ...Object.values(PROVIDER_RETRY_MAX_US));
}

/** The time to start a workload's pods again. */
function restartUs(model: Model, object: KubernetesObject): Micros {
  const { kubelet, discovery } = model;
  const name = subjectOf(object);
  const { start } = kubelet.timings?.get(name) ?? kubelet;
  const initUs = (podSpecOf(object)?.initContainers ?? []).reduce(
    (sum, one) =>
      sum + longestUs(kubelet.initContainers?.get(`${name}/${one.name}`) ?? start.initContainerUs),
    0,
  );
  const podUs =
    longestUs(start.imagePullUs) + initUs + longestUs(start.containerUs) + readyAfterUs(model, object);
  const set = managedBy("StatefulSet", object);
  const inTurn = set?.podManagementPolicy === "OrderedReady" ? set.replicas : 1;
  // A probe that calls a failed Service sends the containers into CrashLoopBackOff.
  const backsOff = discovery?.calls.some(
    ({ from, probes = [] }) => from === name && probes.some((probe) => probe !== "readiness"),
  );
  return inTurn * podUs + (backsOff === true ? RESTART_MAX_US : 0);
}

function failoverUs({ replication, ...application }: ApplicationModel): Micros {
  const { detectionUs, promotionUs, rediscoveryUs, removal } = application;
  const stepsUs = [detectionUs, promotionUs, rediscoveryUs, removal?.detectionUs, removal?.afterElectionUs];
  return (
    stepsUs.reduce((sum, variate) => sum + longestUs(variate), 0) +
    longest([replication.timeoutUs, replication.replacementUs ?? 0]) +
    longest([application.acrossClusters?.promoteAfterUs ?? 0])
  );
}

function placedFailoverUs(
  { placedStores = [] }: Model,
  entries: readonly { readonly of: string }[] = [],
): Micros {
  const stores = placedStores.filter(({ name }) => entries.some(({ of }) => of === name));
  return longest(stores.map(ruleOf).map(failoverUs));
}

function restores({ steps }: ActorModel): boolean {
  return steps.some(({ kind }) => kind === "restoreData");
}

/**
 * One runbook can be triggered by what another has left, so their times add up. The time of a damage is known beforehand, so
 * its restore can also be an actor with `at`.
 */
function runbookUs(model: Model, isDamaged: boolean): Micros {
  const { actors, topology } = model;
  return actors.reduce((sum, actor) => {
    const { trigger, afterUs, steps } = actor;
    if (trigger.kind === "rolloutFailed" || (trigger.kind === "at" && !(isDamaged && restores(actor))))
      return sum;
    const triggerUs = trigger.kind === "at" ? Math.max(...trigger.timesUs) : trigger.forUs;
    const waitsUs = steps.reduce(
      (own, step) => own + (step.kind === "wait" ? step.forUs : longestUs(step.takesUs)),
      0,
    );
    const assumedUs = steps.reduce((own, step) => {
      const store =
        "of" in step && step.of && !step.takesUs ? storeOf(step.of, storeRulesOf(model)) : undefined;
      return own + ((store && assumedStepUs(store, step.kind)) ?? 0);
    }, 0);
    const copiesUs = steps.reduce(
      (own, step) =>
        own +
        (step.kind === "restoreData" || step.kind === "rebuildReplica"
          ? longestCopyUs(step, storeRulesOf(model), topology)
          : 0),
      0,
    );
    const replicasUs = steps
      .map((step) =>
        isDamaged && step.kind === "restoreData"
          ? longestReplicaWaitUs(step, storeRulesOf(model), topology)
          : 0,
      )
      .reduce((total, us) => total + us, 0);
    const ownUs = triggerUs + longestUs(afterUs) + waitsUs + assumedUs + copiesUs + replicasUs;
    return ownUs <= RUNBOOK_MAX_US ? sum + ownUs : sum;
  }, 0);
}

/** The time until users and callers have left what failed. */
function clientsUs(model: Model): Micros {
  const { network, traffic, discovery, external = [] } = model;
  const lifetimesUs = [
    ...traffic.flatMap(({ connectionLifetimeUs }) => connectionLifetimeUs ?? []),
    ...(discovery?.calls ?? []).flatMap(({ keepAlive }) => keepAlive?.lifetimeUs ?? []),
  ];
  const entryUs = (network.entryPoints ?? []).reduce((sum, one) => sum + longest([withdrawalUs(one)]), 0);
  const connectionsUs = [
    ...traffic.map(({ deadConnectionUs = 0 }) => deadConnectionUs),
    ...(discovery?.calls ?? []).map(({ keepAlive }) => keepAlive?.deadAfterUs ?? 0),
    ...external.flatMap(({ keepsReader, dnsTtlUs }) =>
      keepsReader ? lifetimesUs.map((us) => placedFailoverUs(model, external) + dnsTtlUs + us) : [],
    ),
  ];
  return Math.max(entryUs, longest([longestUs(network.entryFailoverUs), ...connectionsUs]));
}

/** A check that requests a Service passes only once that has recovered, and users follow over one TTL. */
function returnUs(entry: EntryPointModel): Micros {
  if (entry.kind !== "dns" || entry.checkedService === undefined) return 0;
  return entry.check.successes * entry.check.everyUs + entry.ttlUs;
}

function withdrawalUs(entry: EntryPointModel): Micros {
  const checkUs = (check: HealthCheck | undefined): Micros =>
    check === undefined ? 0 : check.failures * (check.everyUs + check.timeoutUs);
  if (entry.kind === "dns") return checkUs(entry.check) + entry.ttlUs;
  if (entry.kind === "bgp") return checkUs(entry.check) + entry.holdUs;
  if (entry.kind !== "cloudLoadBalancer") return "check" in entry ? checkUs(entry.check) : 0;
  return longest(
    Object.values(entry.services).map((one) => checkUs(one.check) + one.registrationUs + (one.dnsTtlUs ?? 0)),
  );
}
