/** Advances the queue of one pod by one load step, and records what became of the requests of each Service. */

import { SECOND } from "../../base/units/time.ts";
import { meanDurationUs } from "../network/rules/outcome.ts";
import type { PodLoad, PodLoads } from "./load-pods.ts";
import type { CallsResult } from "./response-outcomes.ts";
import { capacityOf, coresUsed } from "./rules/cost.ts";

/** A queue that shrinks below this ratio of its length in one step is working off a backlog. */
const DRAINING_RATIO = 0.9999;

/** `calls` are the calls that the pod makes for each request, if the scenario has any. */
export function servePod(pods: PodLoads, load: PodLoad, seconds: number, calls?: CallsResult): void {
  const { parts, cost } = load;
  let inSystem = 0;
  let arrivals = 0;
  let heldUs = 0;
  for (const part of parts) {
    if (cost?.holdsWrites && part.commit !== undefined)
      heldUs += (part.arrivals - part.reads) * meanDurationUs(part.commit.outcome());
    part.reads = 0;
    inSystem += part.inSystem;
    arrivals += part.arrivals;
    part.last.demand = part.demand;
    part.last.served = part.arrivals;
    part.demand = 0;
    if (cost === undefined) part.arrivals = 0;
  }
  if (cost === undefined) return;
  if (arrivals > 0) load.commitUs = heldUs / arrivals;
  const { commitUs } = load;
  const { curve, perSecond, blockedUs } = pods.queueOf(load, cost, (calls?.blockedUs ?? 0) + commitUs);
  const capacity = perSecond * seconds;
  // A request that is blocked holds one place, however its work is divided.
  const tasks = blockedUs > 0 ? 1 : (cost.tasks ?? 1);
  const fluid = curve.step(inSystem * tasks, arrivals * tasks, capacity * tasks, curve.servers + cost.queue);
  const inBursts =
    Math.min(fluid.served / tasks, arrivals) *
    curve.randomRefusals(arrivals / capacity, cost.concurrency + cost.queue);
  const step = {
    served: fluid.served / tasks - inBursts,
    refused: fluid.refused / tasks + inBursts,
    inSystem: fluid.inSystem / tasks,
  };
  // Requests that wait for a call hold memory although they have left the queue (Little's law).
  const inCalls = (step.served * ((calls?.meanUs ?? 0) + commitUs - blockedUs)) / (seconds * SECOND);
  pods.recordUsage(load, cost, step.served, seconds, step.inSystem + inCalls);
  const backlog = Math.max(0, fluid.inSystem - curve.servers) / tasks + fluid.refused / tasks;
  const fullPerSecond = blockedUs > 0 ? perSecond : capacityOf(cost, load.limitCores).perSecond;
  load.wantedCores = coresUsed(cost, Math.min(fullPerSecond, (step.served + backlog) / seconds));
  load.capacityPerSecond = perSecond;
  load.isDraining = step.inSystem < inSystem * DRAINING_RATIO;
  load.blockedBy = blockedUs > cost.serviceUs ? (calls?.blockedBy ?? -1) : -1;
  load.heldBy =
    blockedUs > 0 && commitUs > cost.serviceUs ? parts.find((one) => one.commit)?.commit : undefined;
  const all = inSystem + arrivals;
  if (all <= 0) load.queue = { curve, inSystem: 0, load: 0, serviceUs: cost.serviceUs, refusedFraction: 0 };
  else {
    load.queue = {
      curve,
      inSystem: fluid.inSystem,
      load: capacity > 0 ? arrivals / capacity : 2,
      serviceUs: perSecond > 0 ? (curve.servers * SECOND) / (perSecond * tasks) : cost.serviceUs,
      blockedUs,
      refusedFraction: arrivals > 0 ? Math.min(1, step.refused / arrivals) : 0,
    };
  }
  for (const part of parts) {
    const fraction = all > 0 ? (part.inSystem + part.arrivals) / all : Number(part === parts[0]);
    part.inSystem = step.inSystem * fraction;
    part.arrivals = 0;
    part.last.served = step.served * fraction;
    part.last.refused = step.refused * fraction;
    part.last.capacityPerSecond = perSecond * fraction;
  }
}
