/**
 * Counts the acknowledged writes that are lost in a disaster recovery (force-new-cluster or a restore from
 * backup). Once the recovered member serves clients, each write that was acknowledged before the recovery is
 * looked up in that member's key history.
 */

import { type EtcdMetricName, etcdMeasurement, type Measurement } from "../../base/metrics/metric-table.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { MemberNumber } from "../model.ts";
import type { EtcdSimulation } from "../simulation.ts";
import type { ClientMetrics } from "./client-metrics.ts";
import { operationNumberOf } from "./clients.ts";
import type { Leadership } from "./leadership.ts";
import type { ClientPlan, EtcdVariant } from "./model.ts";

interface Recovery {
  readonly member: MemberNumber;
  readonly startUs: Micros;
  /**
   * The time from which the age of lost writes is measured. It is when the group lost its quorum, or the
   * start of the recovery if the group still had a leader.
   */
  readonly lossUs: Micros;
}

export class LostWrites {
  readonly #variant: EtcdVariant;
  readonly #world: EtcdSimulation;
  readonly #service: ClientMetrics;
  readonly #leadership: Leadership;
  #recovery: Recovery | undefined;
  #recoveries = 0;
  /** The lost writes as `KEY:NUMBER`, so that a later recovery does not count them again. */
  readonly #lost = new Set<string>();
  #oldestUs: Micros = 0;

  constructor(variant: EtcdVariant, world: EtcdSimulation, service: ClientMetrics, leadership: Leadership) {
    this.#variant = variant;
    this.#world = world;
    this.#service = service;
    this.#leadership = leadership;
  }

  /** Records that the group is about to be recreated from this member's data. */
  onRecovery(member: MemberNumber): void {
    const startUs = this.#world.now;
    const lossUs =
      this.#leadership.leader === undefined ? (this.#leadership.quorumLostUs ?? startUs) : startUs;
    this.#recovery = { member, startUs, lossUs };
  }

  ready(member: MemberNumber): void {
    const recovery = this.#recovery;
    if (recovery?.member !== member) return;
    this.#recovery = undefined;
    this.#recoveries++;
    const retained = this.#valuesOf(member);
    const isCompacted = (this.#world.group.member(member).store?.compactRevision ?? 0) > 0;
    for (const { op, key } of this.#variant.clients) {
      if (op !== "put") continue;
      const numbers = retained.get(key);
      // A compaction removes the values before the oldest one that is retained. They were replaced, and not lost.
      const [oldest = 0] = isCompacted ? (numbers ?? []) : [];
      this.#service.acknowledged(key)?.forEachUntil(recovery.startUs, (number, atUs) => {
        if (number < oldest || numbers?.has(number) === true || this.#lost.has(`${key}:${number}`)) return;
        this.#lost.add(`${key}:${number}`);
        this.#oldestUs = Math.max(this.#oldestUs, recovery.lossUs - atUs);
      });
    }
  }

  /**
   * Returns the metrics of lost writes, or none if the run had no disaster recovery. `strandedUs` is the time for which
   * each client could write to a second quorum.
   */
  metrics(strandedUs: ReadonlyMap<ClientPlan, Micros>): Measurement<EtcdMetricName>[] {
    if (this.#recoveries === 0) return [];
    const stranded = [...strandedUs].reduce((sum, [{ key }, us]) => sum + this.#writesIn(us, key), 0);
    return [
      etcdMeasurement("lostWrites", "clients", this.#lost.size + stranded),
      etcdMeasurement(
        "lostAge",
        "clients",
        (this.#oldestUs + Math.max(0, ...strandedUs.values())) / MILLISECOND,
      ),
    ];
  }

  /** Estimates a client's writes in a period from their mean rate until its last one. */
  #writesIn(periodUs: Micros, key: string): number {
    let count = 0;
    let lastUs = 0;
    this.#service.acknowledged(key)?.forEachUntil(this.#world.now, (_, atUs) => {
      count++;
      lastUs = Math.max(lastUs, atUs);
    });
    return count === 0 ? 0 : Math.ceil((periodUs * count) / lastUs);
  }

  /** Returns the operation numbers of the writes in a member's history, by key. */
  #valuesOf(member: MemberNumber): Map<string, Set<number>> {
    const values = new Map<string, Set<number>>();
    for (const { type, kv } of this.#world.group.member(member).store?.eventsFrom(0) ?? []) {
      if (type !== "put") continue;
      const numbers = values.get(kv.key) ?? new Set<number>();
      values.set(kv.key, numbers.add(operationNumberOf(kv.value)));
    }
    return values;
  }
}
