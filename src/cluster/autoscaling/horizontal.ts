/**
 * The HorizontalPodAutoscaler controller. It collects the pods and metrics for each reconcile pass and writes
 * the resulting replica count. Each autoscaler has its own timer, which fires one sync period after its
 * previous pass ended.
 */

import type { CauseName } from "../../base/metrics/conditions.ts";
import { milliValue } from "../../base/units/quantity.ts";
import type { HorizontalPodAutoscaler, MetricSpec } from "../../kube/api/autoscaling.ts";
import { type PodSpec, sidecarsOf } from "../../kube/api/pods.ts";
import type { ApiClient, ClusterCore, Controller } from "../core.ts";
import type { LoadUsage } from "../load/load.ts";
import type { PodRecord } from "../store/records.ts";
import { findScaleTarget, type ScaleTarget } from "../store/scale-targets.ts";
import type { MetricsServer } from "./metrics-server.ts";
import { horizontalPass } from "./rules/horizontal/pass.ts";
import {
  EMPTY_HORIZONTAL_MEMORY,
  type HorizontalMemory,
  type HorizontalPass,
  type HorizontalStatus,
  type MetricsApi,
  NO_STATUS,
  type PodMetric,
  type PodRequests,
  type ScaledPod,
} from "./rules/horizontal/types.ts";
import type { HorizontalModel } from "./rules/model.ts";
import { scalingObstacle } from "./scaling-obstacles.ts";

export interface AutoscalerState {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly target: ScaleTarget;
  memory: HorizontalMemory;
  status: HorizontalStatus;
  /** The cause of the condition `cannotScale`, while that holds. */
  obstacle?: CauseName | null | undefined;
}

export type ScalingListener = (scaled: AutoscalerState, from: number, to: number) => void;

export class HorizontalController implements Controller {
  readonly name = "horizontal-pod-autoscaler";
  readonly scaled: readonly AutoscalerState[];
  readonly #core: ClusterCore;
  readonly #model: HorizontalModel;
  readonly #load: LoadUsage;
  readonly #metrics: MetricsServer;
  readonly #client: ApiClient;
  readonly #requests = new WeakMap<PodSpec, PodRequests>();
  readonly #listeners: ScalingListener[] = [];
  #centre = -1;
  #generation = 0;

  /** Returns undefined if the scenario has no horizontal autoscaling. */
  static of(core: ClusterCore, load: LoadUsage, metrics: MetricsServer): HorizontalController | undefined {
    const settings = core.model.autoscaling?.horizontal;
    return settings && new HorizontalController(core, settings, load, metrics);
  }

  /** Must be called after the initial objects are in the store. */
  constructor(core: ClusterCore, model: HorizontalModel, load: LoadUsage, metrics: MetricsServer) {
    const { clientQps, clientBurst } = core.model.controlPlane.controllerManager;
    this.#core = core;
    this.#model = model;
    this.#load = load;
    this.#metrics = metrics;
    this.#client = core.api.client(this.name, () => this.#centre, clientQps, clientBurst);
    this.scaled = model.autoscalers.flatMap((autoscaler) => {
      const { kind, name } = autoscaler.spec.scaleTargetRef;
      const target = findScaleTarget(core.store, kind, { namespace: autoscaler.metadata.namespace, name });
      return target === undefined
        ? []
        : [{ autoscaler, target, memory: EMPTY_HORIZONTAL_MEMORY, status: NO_STATUS }];
    });
  }

  onScaling(listener: ScalingListener): void {
    this.#listeners.push(listener);
  }

  /** Returns `spec.replicas` of the scale target. */
  replicasOf({ target: { kind, id } }: AutoscalerState): number {
    const { store } = this.#core;
    if (kind === "Deployment") return store.deployment(id).replicas;
    return kind === "StatefulSet" ? store.statefulSet(id).replicas : store.replicaSet(id).replicas;
  }

  readonly handlers = {
    "horizontal-pass": (index: number, generation: number) => this.pass(index, generation),
  };

  start(centre: number): void {
    this.#centre = centre;
    this.#generation++;
    if (!this.#model.enabled) return;
    this.scaled.forEach((scaled, index) => {
      scaled.memory = EMPTY_HORIZONTAL_MEMORY;
      this.#scheduleNextPass(index);
    });
  }

  stop(): void {
    this.#centre = -1;
    this.#generation++;
    this.#client.reset();
  }

  onChange(): void {
    // The controller reconciles only on its timer, so it ignores changes to API objects.
  }

  pass(index: number, generation: number): void {
    const scaled = this.scaled[index];
    if (scaled === undefined || generation !== this.#generation) return;
    const pods = this.#podsOf(scaled.target);
    const from = this.replicasOf(scaled);
    const result = horizontalPass(
      {
        nowUs: this.#core.sim.now,
        spec: scaled.autoscaler.spec,
        flags: this.#model.flags,
        specReplicas: from,
        statusReplicas: pods.length,
        pods: pods.map((pod) => this.#factsOf(pod)),
        metrics: this.#metricsOf(pods, scaled.autoscaler.metadata.namespace),
        ambiguousSelector: this.#hasAmbiguousSelector(scaled),
      },
      scaled.memory,
      scaled.status,
    );
    this.#reportObstacle(index, scaled, result, pods[0]);
    if (result.rescaled) this.#rescale(index, scaled, from, result);
    else {
      scaled.memory = result.memory;
      scaled.status = result.status;
      this.#scheduleNextPass(index);
    }
  }

  #reportObstacle(index: number, scaled: AutoscalerState, { status }: HorizontalPass, pod?: PodRecord): void {
    const requests = pod && this.#requestsOf(pod.template.spec);
    const fact = scalingObstacle(scaled.autoscaler, scaled.target.workload, status, requests);
    if (fact?.cause === scaled.obstacle) return;
    scaled.obstacle = fact?.cause;
    this.#core.observer.condition(`scaling/${index}`, fact);
  }

  /**
   * Writes the new replica count to the API. The recommendation is always remembered for the stabilization
   * window. The scale event, which the scaling policies count, is remembered only if the write succeeds.
   */
  #rescale(index: number, scaled: AutoscalerState, from: number, result: HorizontalPass): void {
    const { kind, id } = scaled.target;
    const { recommendations } = result.memory;
    scaled.memory = { ...scaled.memory, recommendations };
    this.#client.submit({ type: "scale", kind, id, replicas: result.desired }, (outcome) => {
      if (outcome === "ok") {
        scaled.memory = result.memory;
        scaled.status = result.status;
        for (const listener of this.#listeners) listener(scaled, from, result.desired);
      }
      this.#scheduleNextPass(index);
    });
  }

  #scheduleNextPass(index: number): void {
    const { sim } = this.#core;
    sim.after(this.#model.syncPeriodUs, sim.kinds["horizontal-pass"], index, this.#generation);
  }

  #hasAmbiguousSelector(scaled: AutoscalerState): boolean {
    return this.scaled.some((other) => other !== scaled && other.target.workload === scaled.target.workload);
  }

  #podsOf({ kind, id }: ScaleTarget): PodRecord[] {
    const { store } = this.#core;
    if (kind === "StatefulSet") return [...store.statefulSet(id).pods];
    const replicaSets = kind === "Deployment" ? store.deployment(id).replicaSets : [id];
    return replicaSets.flatMap((replicaSet) => [...store.replicaSet(replicaSet).pods]);
  }

  #factsOf(pod: PodRecord): ScaledPod {
    const { template, phase, node, ready, readyChangedUs, boundUs, createdUs, deletingUs } = pod;
    const started = node >= 0 ? { startedAtUs: boundUs } : {};
    const sinceUs = readyChangedUs >= 0 ? readyChangedUs : Math.max(boundUs, createdUs);
    return {
      name: String(pod.id),
      phase,
      deleting: deletingUs >= 0,
      ready: { status: ready, sinceUs },
      requests: this.#requestsOf(template.spec),
      ...started,
    };
  }

  #requestsOf(spec: PodSpec): PodRequests {
    const known = this.#requests.get(spec);
    if (known !== undefined) return known;
    const amounts = (list: Readonly<Record<string, bigint>>): Record<string, number> =>
      Object.fromEntries(Object.entries(list).map(([name, quantity]) => [name, milliValue(quantity)]));
    const podLevel = spec.resources?.requests;
    const requests: PodRequests = {
      containers: [...spec.containers, ...sidecarsOf(spec)].map(({ name, resources }) => {
        return { name, requests: amounts(resources.requests) };
      }),
      ...(podLevel === undefined || Object.keys(podLevel).length === 0 ? {} : { pod: amounts(podLevel) }),
    };
    this.#requests.set(spec, requests);
    return requests;
  }

  #metricsOf(pods: readonly PodRecord[], namespace: string): MetricsApi {
    const { metrics } = this.#model;
    const totalOf = (name: string, service: string | undefined): number | undefined => {
      const known = metrics.get(name);
      const of = known?.service ?? service;
      const totals = of === undefined ? undefined : this.#load.requestsOf(of);
      if (known === undefined || totals === undefined) return undefined;
      return Math.round(1_000 * (known.type === "requests" ? totals.answered : totals.waiting));
    };
    return {
      resource: (resource, container) =>
        collect(pods, (pod) => {
          const usage = this.#metrics.usageOf(pod, resource);
          // All of a pod's usage is attributed to its first container, which is assumed to serve the
          // requests.
          const first = pod.template.spec.containers[0]?.name;
          return container === undefined || container === first || usage === undefined
            ? usage
            : { ...usage, milli: 0 };
        }),
      pods: ({ metric }) => {
        const type = metrics.get(metric.name)?.type;
        return type === undefined ? undefined : collect(pods, (pod) => this.#customPodMetric(pod, type));
      },
      object: ({ metric, describedObject }: Extract<MetricSpec, { type: "Object" }>) => {
        return totalOf(metric.name, `${namespace}/${describedObject.name}`);
      },
      external: ({ metric }) => {
        const total = totalOf(metric.name, undefined);
        return total === undefined ? undefined : [total];
      },
    };
  }

  #customPodMetric(pod: PodRecord, type: "requests" | "waiting"): PodMetric | undefined {
    const load = this.#load.pods.find(pod.id);
    if (load === undefined) return undefined;
    const waiting = load.parts.reduce((sum, part) => sum + part.inSystem, 0);
    const value = type === "requests" ? load.servedPerSecond : waiting;
    return { milli: Math.round(value * 1_000), atUs: this.#core.sim.now, windowUs: 0 };
  }
}

/**
 * Collects the metric of each pod, by pod id. Returns undefined if no pod has a value, because the controller
 * treats an empty metrics response as an error.
 */
function collect(
  pods: readonly PodRecord[],
  metricOf: (pod: PodRecord) => PodMetric | undefined,
): ReadonlyMap<string, PodMetric> | undefined {
  const values = new Map<string, PodMetric>();
  for (const pod of pods) {
    const value = metricOf(pod);
    if (value !== undefined) values.set(String(pod.id), value);
  }
  return values.size === 0 ? undefined : values;
}
