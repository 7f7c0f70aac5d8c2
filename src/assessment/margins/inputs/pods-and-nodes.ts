/** The inputs for how soon a lost node is noticed, and how soon pods and nodes start. */

import { sumOf } from "../../../base/units/lists.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import { clustersOf } from "../../../cluster/model/clusters.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { gracePeriodsOf } from "../../../cluster/results/grace-periods.ts";
import { mean } from "../../../engine/variates.ts";
import {
  withBoot,
  withDelivery,
  withGracePeriod,
  withoutProvider,
  withProvisioning,
  withSlowerPods,
} from "../changes.ts";
import { hasCause, hasStage, type MarginOutage } from "../outage.ts";
import {
  clusterInput,
  earliestFailureUs,
  hasStep,
  isDefault,
  type MarginInputRow,
  type MarginSources,
  timeInput,
} from "./row.ts";

export function nodeDetection(sources: MarginSources): MarginInputRow[] {
  const field = "controlPlane.controllerManager.nodeMonitorGracePeriod";
  return [
    {
      ...timeInput("nodeDetection", field, Math.max(...gracePeriodsOf(sources.model)), withGracePeriod),
      isAssumed: isDefault(sources, "nodeDetection"),
      tookPart: (outage) => hasStage(outage, "noticed") || hasCause(outage, "nodeFailure", "allReplicasLost"),
    },
  ];
}

/** Workloads have different start times, so the input is a delay that is added to all of them. */
export function podStart(sources: MarginSources): MarginInputRow[] {
  const tookPart = (outage: MarginOutage): boolean =>
    hasStage(outage, "podsReady", "serving", "started", "ready", "primary") ||
    hasCause(outage, "starting", "noReadinessProbe");
  const workloads = [...new Set(sources.outages.filter(tookPart).flatMap(workloadsIn))];
  const longestStartUs = Math.max(0, ...workloads.map((workload) => meanStartUs(sources.model, workload)));
  const fromUs = earliestFailureUs(sources);
  return [
    {
      ...timeInput("podStart", "workload.timings", 0, (model, delayUs) =>
        withSlowerPods(model, delayUs, fromUs),
      ),
      isAssumed: workloads.some((workload) => isDefault(sources, "podStart", workload)),
      offset: longestStartUs / SECOND,
      tookPart,
    },
  ];
}

/** The objects that the causes blame. If no request failed, they are the workloads that the failures affected. */
function workloadsIn({ causes, run }: MarginOutage): string[] {
  return causes.length > 0
    ? causes.map(({ object }) => object)
    : run.failures.map(({ workload }) => workload);
}

function meanStartUs({ kubelet }: Model, workload: string): Micros {
  const { start, readyUs } = kubelet.timings?.get(workload) ?? { start: kubelet.start };
  return sumOf([start.sandboxUs, start.imagePullUs, start.containerUs, readyUs ?? start.readinessUs], mean);
}

/** A node can come from the node autoscaler, from a runbook's step, or from a repair. */
export function nodeStart(sources: MarginSources): MarginInputRow[] {
  const { model, spec } = sources;
  const provisioningTimesUs = clustersOf(model)
    .flatMap((cluster) => cluster.model.autoscaling?.nodes?.provisioningUs ?? [])
    .map(mean);
  const deliveryTimesUs = model.actors
    .flatMap(({ steps }) => steps)
    .flatMap(({ kind, takesUs }) => (kind === "addNodes" ? (takesUs ?? []) : []))
    .map(mean);
  const autoscalerAddedNodes = (outage: MarginOutage): boolean =>
    provisioningTimesUs.length > 0 &&
    isAboutPods(outage) &&
    !runbookAddedNodes(outage) &&
    (outage.run.conditions ?? []).some(({ condition }) => condition === "nodesAdded");

  const provisioning: MarginInputRow = {
    ...timeInput(
      "nodeStart",
      "autoscaling.nodes.provisioning",
      Math.max(0, ...provisioningTimesUs),
      withProvisioning,
    ),
    isAssumed: [spec, ...(spec.clusters ?? [])].every(
      ({ autoscaling }) => autoscaling?.nodes?.provisioning === undefined,
    ),
    tookPart: (outage) =>
      hasStage(outage, "launched") || (autoscalerAddedNodes(outage) && hasStage(outage, "scheduled", "load")),
  };
  const delivery: MarginInputRow = {
    ...timeInput("nodeStart", "actors[].do[].duration", Math.max(0, ...deliveryTimesUs), withDelivery),
    tookPart: runbookAddedNodes,
    canAffect: (run) => hasStep(run, "addNodes"),
  };
  const boot: MarginInputRow = {
    ...timeInput("nodeBoot", "kubelet.boot", mean(model.kubelet.bootUs), withBoot),
    isAssumed: spec.kubelet?.boot === undefined,
    tookPart: (outage) =>
      hasStage(outage, "restarted", "terminated", "clusterUp") ||
      (hasStage(outage, "repaired") && hasStage(outage, "podsReady")),
  };
  const providerOutage: MarginInputRow = {
    ...clusterInput("newNodes", "providerOutage", "flag", 0),
    isAssumed: model.providerOutage === undefined,
    max: 1,
    tookPart: (outage) =>
      autoscalerAddedNodes(outage) || runbookAddedNodes(outage) || hasStage(outage, "terminated"),
    estimate: () => 1,
    inModel: (changed) => withoutProvider(changed, earliestFailureUs(sources)),
  };
  return [provisioning, delivery, boot, providerOutage];
}

function runbookAddedNodes(outage: MarginOutage): boolean {
  return isAboutPods(outage) && hasStep(outage.run, "addNodes");
}

/** It is false for a loss of data, which no new node changes. */
function isAboutPods({ services, stages }: MarginOutage): boolean {
  return services.length > 0 || stages.length > 0;
}
