/**
 * Runs one variant of an etcd study once. The same variant, seed and replication always give the same result.
 */

import { present } from "../../base/assert.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type EtcdMetricName, etcdMeasurement, type Measurement } from "../../base/metrics/metric-table.ts";
import { meanOf } from "../../base/units/lists.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { RunDigest } from "../../engine/digest.ts";
import type { ClientHost } from "../clients/client.ts";
import { Database } from "../database/database.ts";
import { type DatabaseHost, serversByProgress } from "../database/host.ts";
import type { MemberNumber } from "../model.ts";
import { EtcdSimulation } from "../simulation.ts";
import { ClientMetrics } from "./client-metrics.ts";
import { startClient } from "./clients.ts";
import { StudyConditions } from "./conditions.ts";
import { EventSchedule } from "./event-schedule.ts";
import { Faults } from "./faults.ts";
import { MemberHistory } from "./history.ts";
import { Leadership } from "./leadership.ts";
import { LostWrites } from "./lost-writes.ts";
import type { EtcdStudyModel, EtcdVariant } from "./model.ts";
import { Operator } from "./operator.ts";
import type { ElectionRow, EtcdHistory, EtcdReplication, OccurrenceRow } from "./results.ts";

const ROLES = { follower: 0, "pre-candidate": 1, candidate: 2, leader: 3 } as const;

/**
 * The codes of the kinds of record in the run's digest, which is the hash used to check that runs are
 * reproducible.
 */
const DIGEST = { role: 1, process: 2, answer: 3 } as const;

/**
 * Runs one replication of a variant. Random streams do not depend on the variant's name, so variants with the
 * same members, clients and events see the same random numbers in a replication.
 */
export function runEtcdVariant(
  study: EtcdStudyModel,
  variantIndex: number,
  replication: number,
  onProgress?: (fraction: number) => void,
): EtcdReplication {
  const variant = present(study.cells[variantIndex], `the study has no variant ${variantIndex}`);
  const run = new Run(variant, `${study.seed}/${replication}`);
  run.run(onProgress);
  const { elections, occurrences, digest, steps } = run;
  const conditions = run.conditions();
  const metrics = run.metrics(conditions);
  return {
    cell: variant.name,
    replication,
    metrics,
    elections,
    occurrences,
    ...(conditions.length > 0 && { conditions }),
    history: run.history(),
    digest,
    steps,
  };
}

class Run {
  readonly #variant: EtcdVariant;
  readonly #world: EtcdSimulation;
  readonly #leadership: Leadership;
  readonly #service: ClientMetrics;
  readonly #events: EventSchedule;
  readonly #lost: LostWrites;
  readonly #conditions: StudyConditions;
  readonly #database: Database;
  readonly #faults: Faults;
  readonly #history = new MemberHistory();
  readonly #digest = new RunDigest();

  constructor(variant: EtcdVariant, seed: string) {
    this.#variant = variant;
    const leadership = new Leadership(variant.etcd, variant.warmUpUs, () => this.#events.onLeader());
    this.#leadership = leadership;
    this.#world = new EtcdSimulation(variant.etcd, seed, {
      role: (member, role, before, term) => {
        leadership.role(member, role, before, term);
        this.#mix(DIGEST.role, member, ROLES[role], term);
        this.#observeMembers();
      },
      process: (member, isUp) => {
        leadership.update();
        this.#mix(DIGEST.process, member, isUp ? 1 : 0, 0);
        this.#observeMembers();
      },
      booted: (member) => {
        this.#observe(member);
        this.#observeSecondQuorum();
      },
      leader: (member) => this.#observe(member),
      // The promotion of a learner is an entry in the log.
      applied: (member) => this.#observe(member),
      ready: (member) => {
        leadership.update();
        this.#lost.ready(member);
        this.#conditions.ready(member);
        this.#database.spaceChanged(member);
        this.#observeMembers();
      },
      space: (member) => this.#database.spaceChanged(member),
      defragmenting: (member, isRunning) => this.#database.defragmenting(member, isRunning),
    });
    leadership.attach(this.#world);
    this.#service = new ClientMetrics(
      variant,
      (startUs, endUs) => this.#events.onWrite(startUs, endUs),
      (record) => this.#mix(DIGEST.answer, record.member, record.ok ? 1 : 0, record.number),
    );
    this.#lost = new LostWrites(variant, this.#world, this.#service, leadership);
    this.#conditions = new StudyConditions(variant, this.#world, leadership, {
      occurrences: () => this.occurrences,
      slowMembers: () => this.#faults.slowMembers,
    });
    this.#database = this.#createDatabase();
    const operator = new Operator(variant, this.#world, leadership, this.#database, this.#conditions);
    this.#faults = new Faults(variant, this.#world, operator, (member) => this.#lost.onRecovery(member));
    this.#events = this.#createEventSchedule();
  }

  get elections(): readonly ElectionRow[] {
    return this.#leadership.elections;
  }

  get occurrences(): readonly OccurrenceRow[] {
    return this.#events.rows;
  }

  get digest(): string {
    return this.#digest.hex();
  }

  get steps(): number {
    return this.#world.simulation.steps;
  }

  run(onProgress?: (fraction: number) => void): void {
    const { clients, horizonUs, etcd } = this.#variant;
    this.#world.group.start();
    const hosts = new Map<number, ClientHost>();
    for (const plan of clients) {
      const host = hosts.getOrInsertComputed(plan.host, () => this.#world.clientHost(plan.host));
      startClient(plan, host, etcd, this.#world.streams, this.#service);
    }
    this.#events.start();
    this.#database.start();
    this.#world.simulation.reportProgress(onProgress);
    this.#world.run(horizonUs);
    this.#observeSecondQuorum();
  }

  conditions(): ConditionRow[] {
    return this.#conditions.rows();
  }

  /** Returns all metrics of the run. Call this once, at the end of the run. */
  metrics(conditions: readonly ConditionRow[]): Measurement<EtcdMetricName>[] {
    return [
      ...this.#groupMetrics(),
      ...this.#sizeMetrics(conditions.filter(({ condition }) => condition === "noSpace")),
      ...this.#service.metrics(),
      ...this.#lost.metrics(this.#faults.secondQuorum.writableUs),
      ...this.#variant.events.flatMap(({ name }) =>
        eventMetrics(
          name,
          this.occurrences.filter((row) => row.event === name),
          this.#variant.horizonUs,
        ),
      ),
    ];
  }

  /** Call this after {@link metrics}, which closes the outages that are still in progress. */
  history(): EtcdHistory {
    const { changes, truncatedUs } = this.#history;
    const { outages, untilUs } = this.#service.outagePeriods();
    return { changes, outages, untilUs: Math.min(untilUs, truncatedUs ?? untilUs) };
  }

  #createDatabase(): Database {
    const world = this.#world;
    const [compactionUs] = this.#variant.events.flatMap(({ action, occurrence }) =>
      action.kind === "compact" && occurrence.kind === "every" ? occurrence.everyUs : [],
    );
    const host: DatabaseHost = {
      after: (delayUs, action) => world.at(world.now + delayUs, action),
      condition: (key, fact) => this.#conditions.report(key, fact),
    };
    return new Database(world.group, host, compactionUs);
  }

  #createEventSchedule(): EventSchedule {
    const world = this.#world;
    return new EventSchedule(this.#variant, world.streams, {
      get now() {
        return world.now;
      },
      at: (timeUs, action) => world.at(timeUs, action),
      inject: (event, occurrence, forUs) =>
        this.#faults.inject(event.action, this.#variant.events.indexOf(event), occurrence, forUs),
      changed: (applied) => {
        this.#leadership.update();
        if (this.#leadership.leader !== undefined) this.#events.onLeader();
        this.#observeMembers();
        this.#observeSecondQuorum();
        if (applied !== undefined) this.#conditions.eventBegan(applied);
      },
    });
  }

  #observeSecondQuorum(): void {
    this.#conditions.report("twoWriters", this.#faults.secondQuorum.update());
  }

  #observeMembers(): void {
    this.#conditions.observeLeader();
    for (const { number } of this.#world.group.members) this.#observe(number);
  }

  #observe(member: MemberNumber): void {
    this.#history.observe(this.#world.now, this.#world.group.member(member), this.#leadership.leader);
  }

  #groupMetrics(): Measurement<EtcdMetricName>[] {
    const { warmUpUs } = this.#variant;
    const counted = this.elections.filter(({ atUs }) => atUs >= warmUpUs);
    const times = (metric: EtcdMetricName, value: number): Measurement<EtcdMetricName> =>
      etcdMeasurement(metric, "group", value);
    return [
      times("elections", counted.length),
      times("falseElections", counted.filter(({ cause }) => cause === "unnecessary").length),
      times("leaderChanges", counted.filter(({ leader, before }) => leader !== before).length),
      times("campaigns", this.#leadership.campaigns),
      etcdMeasurement("terms", "group", this.#leadership.terms),
      etcdMeasurement("leaderless", "group", this.#leadership.leaderlessUs / SECOND),
    ];
  }

  #sizeMetrics(alarms: readonly ConditionRow[]): Measurement<EtcdMetricName>[] {
    const { measuresSize, warmUpUs, horizonUs } = this.#variant;
    if (measuresSize !== true && alarms.length === 0) return [];
    const alarmUs = alarms.reduce(
      (sum, { fromUs, untilUs }) => sum + Math.max(0, (untilUs ?? horizonUs) - Math.max(fromUs, warmUpUs)),
      0,
    );
    const noSpace = etcdMeasurement("noSpace", "group", alarmUs / SECOND, this.#database.isFull);
    const stores = serversByProgress(this.#world.group).map(({ store }) => store);
    if (stores[0] === undefined) return [noSpace];
    return [
      etcdMeasurement("fileSize", "group", Math.max(...stores.map(({ backendBytes }) => backendBytes))),
      etcdMeasurement("sizeInUse", "group", stores[0].bytesInUse),
      noSpace,
    ];
  }

  #mix(type: number, member: MemberNumber, value: number, number: number): void {
    this.#digest.add(this.#world.now);
    this.#digest.add((member * 8 + type) * 8 + value);
    this.#digest.add(number);
  }
}

/**
 * Returns the metrics of one study event: how often it occurred, and the mean and maximum recovery times.
 * These times are lower bounds if the group had not recovered from an occurrence by the end of the run.
 */
function eventMetrics(
  name: string,
  rows: readonly OccurrenceRow[],
  horizonUs: Micros,
): Measurement<EtcdMetricName>[] {
  const of = `event/${name}`;
  const count = etcdMeasurement("occurrences", of, rows.length);
  if (rows.length === 0) return [count];
  return [
    count,
    ...spanMetrics(
      "timeToLeader",
      of,
      rows.map(({ leaderUs, atUs }) => ({ us: leaderUs, atUs })),
      horizonUs,
    ),
    ...spanMetrics(
      "timeToWrite",
      of,
      rows.map(({ writeUs, atUs }) => ({ us: writeUs, atUs })),
      horizonUs,
    ),
  ];
}

function spanMetrics(
  metric: "timeToLeader" | "timeToWrite",
  of: string,
  spans: readonly { readonly us: Micros | null; readonly atUs: Micros }[],
  horizonUs: Micros,
): Measurement<EtcdMetricName>[] {
  const known = spans.map(({ us, atUs }) => us ?? horizonUs - atUs);
  const isOpen = spans.some(({ us }) => us === null);
  const mean = meanOf(known);
  const values: [EtcdMetricName, number][] = [[metric, mean]];
  if (known.length > 1) values.push([`${metric}Max`, Math.max(...known)]);
  return values.map(([name, us]) => etcdMeasurement(name, of, us / SECOND, isOpen));
}
