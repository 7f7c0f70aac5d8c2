/**
 * Tracks cluster-wide gauges over time: Pending and Ready pods, Ready nodes, and the requested amount of each
 * resource.
 */

import { Level } from "../../base/metrics/level.ts";
import { type Measurement, type MetricName, measurement } from "../../base/metrics/metric-table.ts";
import type { NodeRow, SeriesTable } from "../../base/metrics/replication.ts";
import { SeriesRecorder } from "../../base/metrics/series.ts";
import type { Micros } from "../../base/units/time.ts";
import { IdSet } from "../../engine/id-set.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { amountOf, podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import type { Model } from "../model/model.ts";
import type { NodeRecord, PodRecord } from "../store/records.ts";
import { NodeUsage } from "./node-usage.ts";

const FIXED_COLUMNS = ["podsPending", "podsReady", "nodesReady"] as const;
const PENDING = 0;
const READY = 1;
const NODES = 2;

export class Usage {
  /** The sorted names of the resources that any node offers, except "pods". */
  readonly #resources: readonly string[];
  readonly #capacity: number[];
  readonly #nodes: Model["topology"]["nodes"];
  /** The nodes that count towards the capacity. */
  readonly #presentNodes: Set<number>;
  /**
   * The fraction of each resource's capacity that pods request. It is tracked only if nodes can join or
   * leave during the run, because the capacity is otherwise constant.
   */
  readonly #utilisation: readonly Level[] | undefined;
  /** False while the capacity is known to have been constant. */
  #isCapacityVariable: boolean;
  readonly #levels: readonly Level[];
  readonly #allocated: readonly Level[];
  readonly #byNode: NodeUsage;
  readonly #series: SeriesRecorder;
  readonly #firstServiceColumn: number;
  readonly #requests = new Map<PodSpec, readonly number[]>();
  /** The pods whose resource requests count while their node is present. */
  readonly #counted = new IdSet();

  /** `services` names the services that get a success rate column. */
  constructor(model: Model, services: readonly string[]) {
    const names = new Set(model.topology.nodes.flatMap((node) => Object.keys(node.allocatable)));
    names.delete("pods");
    this.#resources = [...names].sort((a, b) => (a < b ? -1 : 1));
    // A node that joins later counts only from then on.
    const initialNodes = model.topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined);
    const canChange =
      initialNodes.length < model.topology.nodes.length || model.autoscaling?.nodes?.autoscaler !== undefined;
    this.#nodes = model.topology.nodes;
    this.#presentNodes = new Set(initialNodes.map(({ id }) => id));
    this.#capacity = this.#resources.map((name) =>
      initialNodes.reduce((sum, node) => sum + amountOf(name, node.allocatable[name] ?? 0n), 0),
    );
    this.#isCapacityVariable = canChange;
    // A failure or a manual action can delete a node.
    const mayChange = canChange || model.failures.length + model.actors.length > 0;
    this.#utilisation = mayChange ? this.#resources.map(() => new Level(model.warmUpUs)) : undefined;
    this.#levels = FIXED_COLUMNS.map(() => new Level(model.warmUpUs));
    this.#allocated = this.#resources.map(() => new Level(model.warmUpUs));
    this.#byNode = new NodeUsage(model, this.#resources, this.#presentNodes);
    this.#series = new SeriesRecorder(model.metrics.seriesIntervalUs, [
      ...FIXED_COLUMNS,
      ...this.#resources.map((name) => `utilisation/${name}`),
      ...services.map((name) => `availability/${name}`),
    ]);
    this.#firstServiceColumn = FIXED_COLUMNS.length + this.#resources.length;
    this.#add(NODES, 0, model.topology.nodes.length);
  }

  takeOver(warm: Usage): void {
    this.#series.takeOver(warm.#series);
  }

  podPending(now: Micros, delta: 1 | -1): void {
    this.#add(PENDING, now, delta);
  }

  podReady(now: Micros, delta: 1 | -1): void {
    this.#add(READY, now, delta);
  }

  nodeReady(now: Micros, delta: 1 | -1): void {
    this.#add(NODES, now, delta);
  }

  /**
   * Adjusts the capacity when a node joins or leaves the cluster. The requests of its pods join and leave with
   * it, because the pods of a deleted node exist until the pod garbage collector removes them.
   */
  setNodePresent({ id, pods }: NodeRecord, now: Micros, isPresent: boolean): void {
    if (this.#presentNodes.has(id) === isPresent) return;
    this.#isCapacityVariable = true;
    for (const pod of pods) if (this.#counted.has(pod.id)) this.#allocate(pod, now, isPresent ? 1 : -1);
    if (isPresent) this.#presentNodes.add(id);
    else this.#presentNodes.delete(id);
    this.#byNode.setPresent(id, now, isPresent);
    this.#resources.forEach((name, i) => {
      const amount = amountOf(name, this.#nodes[id]?.allocatable[name] ?? 0n);
      this.#capacity[i] = (this.#capacity[i] as number) + (isPresent ? amount : -amount);
      this.#recordUtilisation(i, now);
    });
  }

  machineDown(node: number, now: Micros, isDown: boolean): void {
    this.#byNode.setDown(node, now, isDown);
  }

  /** Records the new success rate of a service. */
  successRate(service: number, now: Micros, rate: number): void {
    this.#series.set(this.#firstServiceColumn + service, now, rate);
  }

  /** Starts counting the pod's resource requests. A second call has no effect. */
  allocate(pod: PodRecord, now: Micros): void {
    if (this.#counted.add(pod.id) && this.#presentNodes.has(pod.node)) this.#allocate(pod, now, 1);
  }

  /** Stops counting the pod's resource requests. */
  release(pod: PodRecord, now: Micros): void {
    if (this.#counted.delete(pod.id) && this.#presentNodes.has(pod.node)) this.#allocate(pod, now, -1);
  }

  /** Returns the cluster-wide metrics for the time after the warm-up. */
  metrics(horizonUs: Micros): Measurement[] {
    const values: Measurement[] = [];
    const add = (metric: MetricName, value: number): void => {
      values.push(measurement(metric, "cluster", value));
    };
    const [pending, ready, nodes] = this.#levels as [Level, Level, Level];
    add("podsPending", pending.mean(horizonUs) ?? 0);
    add("podsPendingMax", pending.max);
    add("podsPendingAtEnd", pending.value);
    add("podsReady", ready.mean(horizonUs) ?? 0);
    add("nodesReady", nodes.mean(horizonUs) ?? 0);
    this.#resources.forEach((name, i) => {
      const utilisation = this.#isCapacityVariable ? this.#utilisation?.[i] : undefined;
      const capacity = utilisation === undefined ? (this.#capacity[i] as number) : 1;
      const level = utilisation ?? (this.#allocated[i] as Level);
      if (capacity === 0) return;
      const of = `resource/${name}`;
      values.push(measurement("utilisation", of, (level.mean(horizonUs) ?? 0) / capacity));
      values.push(measurement("utilisationMax", of, level.max / capacity));
      values.push(measurement("utilisationAtEnd", of, level.value / capacity));
    });
    return [...values, ...this.#byNode.metrics(horizonUs)];
  }

  nodeRows(horizonUs: Micros): NodeRow[] {
    return this.#byNode.rows(horizonUs);
  }

  series(horizonUs: Micros): SeriesTable {
    return this.#series.table(horizonUs);
  }

  #add(column: number, now: Micros, delta: number): void {
    (this.#levels[column] as Level).add(now, delta);
    this.#series.add(column, now, delta);
  }

  #allocate(pod: PodRecord, now: Micros, sign: 1 | -1): void {
    const requests = this.#requestsOf(pod.template.spec);
    this.#byNode.addPod(pod.node, now, requests, pod.owner.kind === "DaemonSet", sign);
    for (let i = 0; i < requests.length; i++) {
      const amount = requests[i] as number;
      if (amount === 0) continue;
      const level = this.#allocated[i] as Level;
      level.add(now, sign * amount);
      this.#recordUtilisation(i, now);
    }
  }

  #recordUtilisation(resource: number, now: Micros): void {
    const capacity = this.#capacity[resource] as number;
    const utilisation = capacity > 0 ? (this.#allocated[resource] as Level).value / capacity : 0;
    this.#series.set(FIXED_COLUMNS.length + resource, now, utilisation);
    this.#utilisation?.[resource]?.set(now, utilisation);
  }

  #requestsOf(spec: PodSpec): readonly number[] {
    let requests = this.#requests.get(spec);
    if (requests === undefined) {
      const { effective } = podRequestsOf(spec);
      requests = this.#resources.map((name) => roundedAmount(effective, name));
      this.#requests.set(spec, requests);
    }
    return requests;
  }
}
