/**
 * Tracks the requests on each node, for nodes.csv and for the metrics that tell a policy that packs pods from
 * one that spreads them. Cluster-wide sums are updated with each change, so a change costs the same in a
 * cluster of any size.
 */

import { Level } from "../../base/metrics/level.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { NodeRow } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { amountOf } from "../../policies/framework/pod-requests.ts";
import type { Model } from "../model/model.ts";

/**
 * A node's requested fraction is rounded to this many steps. The sums below then hold only integers, so
 * adding and removing a node leaves no rounding error.
 */
const STEPS = 100_000;

/** The sums for one resource over the nodes that are present and have it. */
class ResourceSums {
  readonly imbalance: Level;
  readonly fragmentation: Level;
  #nodes = 0;
  #steps = 0;
  #squaredSteps = 0;
  #allocatable = 0;
  #freeOnUsedNodes = 0;

  constructor(warmUpUs: Micros) {
    this.imbalance = new Level(warmUpUs);
    this.fragmentation = new Level(warmUpUs);
  }

  /** Adds (1) or removes (-1) one node. */
  count(sign: 1 | -1, allocatable: number, requested: number, isUsed: boolean): void {
    if (allocatable === 0) return;
    const steps = Math.round((STEPS * requested) / allocatable);
    this.#nodes += sign;
    this.#steps += sign * steps;
    this.#squaredSteps += sign * steps * steps;
    this.#allocatable += sign * allocatable;
    if (isUsed) this.#freeOnUsedNodes += sign * Math.max(0, allocatable - requested);
  }

  record(now: Micros): void {
    const nodes = Math.max(1, this.#nodes);
    const mean = this.#steps / nodes;
    this.imbalance.set(now, Math.sqrt(Math.max(0, this.#squaredSteps / nodes - mean * mean)) / STEPS);
    this.fragmentation.set(now, this.#nodes === 0 ? 0 : this.#freeOnUsedNodes / this.#allocatable);
  }
}

export class NodeUsage {
  readonly #model: Model;
  /** The resources, followed by "pods". Each of the next four arrays has one entry per node and column. */
  readonly #columns: readonly string[];
  readonly #allocatable: Float64Array;
  readonly #requested: Float64Array;
  readonly #integrals: Float64Array;
  readonly #peaks: Float64Array;
  // The following arrays have one entry per node.
  readonly #isPresent: Uint8Array;
  readonly #isDown: Uint8Array;
  /** The number of pods that do not belong to a DaemonSet. */
  readonly #workloadPods: Int32Array;
  readonly #settledUs: Float64Array;
  readonly #presentUs: Float64Array;
  readonly #usedUs: Float64Array;

  readonly #sums: readonly ResourceSums[];
  readonly #nodesUsed: Level;

  /** `resources` gives the order of the amounts that are passed to `addPod`. */
  constructor(model: Model, resources: readonly string[], presentNodes: Iterable<number>) {
    const { nodes } = model.topology;
    this.#model = model;
    this.#columns = [...resources, "pods"];
    this.#allocatable = Float64Array.from(
      nodes.flatMap(({ allocatable }) =>
        this.#columns.map((name) => amountOf(name, allocatable[name] ?? 0n)),
      ),
    );
    this.#requested = new Float64Array(this.#allocatable.length);
    this.#integrals = new Float64Array(this.#allocatable.length);
    this.#peaks = new Float64Array(this.#allocatable.length);
    this.#isPresent = new Uint8Array(nodes.length);
    this.#isDown = new Uint8Array(nodes.length);
    this.#workloadPods = new Int32Array(nodes.length);
    this.#settledUs = new Float64Array(nodes.length).fill(model.warmUpUs);
    this.#presentUs = new Float64Array(nodes.length);
    this.#usedUs = new Float64Array(nodes.length);
    this.#sums = resources.map(() => new ResourceSums(model.warmUpUs));
    this.#nodesUsed = new Level(model.warmUpUs);
    for (const node of presentNodes) this.setPresent(node, 0, true);
  }

  setPresent(node: number, now: Micros, isPresent: boolean): void {
    this.#setFlag(this.#isPresent, node, now, isPresent);
  }

  setDown(node: number, now: Micros, isDown: boolean): void {
    this.#setFlag(this.#isDown, node, now, isDown);
  }

  /** Adds (1) or removes (-1) a pod with these requests. */
  addPod(node: number, now: Micros, requests: readonly number[], isDaemon: boolean, sign: 1 | -1): void {
    this.#settle(node, now);
    this.#count(node, now, -1);
    const first = node * this.#columns.length;
    for (let i = 0; i < requests.length; i++)
      increase(this.#requested, first + i, sign * (requests[i] as number));
    increase(this.#requested, first + requests.length, sign);
    if (!isDaemon) increase(this.#workloadPods, node, sign);
    this.#count(node, now, 1);
    for (const sums of this.#sums) sums.record(now);
  }

  metrics(horizonUs: Micros): Measurement[] {
    return [
      measurement("nodesUsed", "cluster", this.#nodesUsed.mean(horizonUs) ?? 0),
      measurement("nodesUsedMax", "cluster", this.#nodesUsed.max),
      measurement("nodesUsedAtEnd", "cluster", this.#nodesUsed.value),
      ...this.#sums.flatMap(({ imbalance, fragmentation }, i) => [
        measurement("imbalance", `resource/${this.#columns[i]}`, imbalance.mean(horizonUs) ?? 0),
        measurement("fragmentation", `resource/${this.#columns[i]}`, fragmentation.mean(horizonUs) ?? 0),
      ]),
    ];
  }

  /** Returns a row for each resource of each node that existed at some time after the warm-up. */
  rows(horizonUs: Micros): NodeRow[] {
    const { nodes, centres } = this.#model.topology;
    const rows: NodeRow[] = [];
    for (const { id, name, centre, pool } of nodes) {
      this.#settle(id, horizonUs);
      const presentUs = this.#presentUs[id] as number;
      if (presentUs === 0) continue;
      for (const [i, resource] of this.#columns.entries()) {
        const cell = id * this.#columns.length + i;
        if (this.#allocatable[cell] === 0) continue;
        const scale = resource === "cpu" ? 1000 : 1;
        rows.push({
          node: name,
          zone: centres[centre]?.name ?? "",
          pool,
          presentUs,
          usedUs: this.#usedUs[id] as number,
          resource,
          allocatable: (this.#allocatable[cell] as number) / scale,
          requestedMean: (this.#integrals[cell] as number) / presentUs / scale,
          requestedMax: (this.#peaks[cell] as number) / scale,
          requestedAtEnd: (this.#requested[cell] as number) / scale,
        });
      }
    }
    return rows;
  }

  #setFlag(flags: Uint8Array, node: number, now: Micros, isSet: boolean): void {
    if (flags[node] === Number(isSet)) return;
    this.#settle(node, now);
    this.#count(node, now, -1);
    flags[node] = Number(isSet);
    this.#count(node, now, 1);
    for (const sums of this.#sums) sums.record(now);
  }

  /** The pods of a node that is down stay bound to it, even after their eviction, because no kubelet confirms that. */
  #isUsed(node: number): boolean {
    return this.#workloadPods[node] !== 0 && this.#isDown[node] === 0;
  }

  /** Adds the node's current state to the cluster-wide sums (1), or removes it from them (-1). */
  #count(node: number, now: Micros, sign: 1 | -1): void {
    if (this.#isPresent[node] === 0) return;
    const isUsed = this.#isUsed(node);
    if (isUsed) this.#nodesUsed.add(now, sign);
    let cell = node * this.#columns.length;
    for (const sums of this.#sums) {
      sums.count(sign, this.#allocatable[cell] as number, this.#requested[cell] as number, isUsed);
      cell++;
    }
  }

  /** Accounts for the time since the node's last change. */
  #settle(node: number, now: Micros): void {
    const elapsedUs = now - (this.#settledUs[node] as number);
    if (elapsedUs <= 0) return;
    this.#settledUs[node] = now;
    if (this.#isPresent[node] === 0) return;
    increase(this.#presentUs, node, elapsedUs);
    if (this.#isUsed(node)) increase(this.#usedUs, node, elapsedUs);
    const width = this.#columns.length;
    for (let cell = node * width; cell < (node + 1) * width; cell++) {
      const requested = this.#requested[cell] as number;
      increase(this.#integrals, cell, requested * elapsedUs);
      this.#peaks[cell] = Math.max(this.#peaks[cell] as number, requested);
    }
  }
}

function increase(values: Float64Array | Int32Array, index: number, amount: number): void {
  values[index] = (values[index] as number) + amount;
}
