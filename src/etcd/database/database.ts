/** The size of a group's database over time. An EtcdStudy and a Scenario both use it. */
import type { Micros } from "../../base/units/time.ts";
import type { EtcdGroup } from "../group.ts";
import type { MaintenanceCommand, MemberNumber } from "../model.ts";
import { BackgroundWrites, compactionPeriodUs } from "./background-writes.ts";
import type { DatabaseHost } from "./host.ts";
import { type CommandListener, Maintenance } from "./maintenance.ts";
import { SpaceAlarm } from "./space-alarm.ts";

export class Database {
  readonly #group: EtcdGroup;
  readonly #host: DatabaseHost;
  readonly #alarm: SpaceAlarm;
  readonly #writes: BackgroundWrites | undefined;
  readonly #maintenance: Maintenance;

  /** `manualCompactionUs` is the interval at which an operator compacts, if one does so regularly. */
  constructor(group: EtcdGroup, host: DatabaseHost, manualCompactionUs?: Micros) {
    const { database } = group.model;
    this.#group = group;
    this.#host = host;
    this.#alarm = new SpaceAlarm(
      group,
      host,
      (database && compactionPeriodUs(database)) ?? manualCompactionUs,
    );
    this.#writes = database && new BackgroundWrites(group, host, database);
    this.#maintenance = new Maintenance(group, host);
  }

  /** Whether the NOSPACE alarm is raised. */
  get isFull(): boolean {
    return this.#alarm.isRaised;
  }

  start(): void {
    this.#writes?.start();
  }

  run(command: MaintenanceCommand, listener: CommandListener): void {
    this.#maintenance.run(command, listener);
  }

  /** Call this from the observer's `space`, and from `ready`, because a restored backup has its own alarms. */
  spaceChanged(member: MemberNumber): void {
    const wasFull = this.isFull;
    this.#alarm.update(member);
    if (wasFull && !this.isFull) this.#writes?.resume();
  }

  /** Call this from the observer's `defragmenting`. */
  defragmenting(member: MemberNumber, isRunning: boolean): void {
    const of = `etcd/${this.#group.member(member).name}`;
    const fact = {
      of,
      condition: "defragmenting",
      cause: null,
      amount: 1,
      unit: "members",
      detail: "",
    } as const;
    this.#host.condition(`${of}/defragmenting`, isRunning ? fact : undefined);
    if (!isRunning) this.spaceChanged(member);
  }
}
