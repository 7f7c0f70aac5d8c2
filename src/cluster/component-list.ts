/** Calls the components of a cluster in order, and combines their handlers and their results. */
import { assert, fail } from "../base/assert.ts";
import type { FailureTarget } from "../base/failures/targets.ts";
import type { RunTables, SeriesTable } from "../base/metrics/replication.ts";
import { everyPair } from "../base/units/lists.ts";
import type { Micros } from "../base/units/time.ts";
import type { IdleHandlers } from "../engine/idle-timers.ts";
import type { Handler, Handlers } from "../engine/simulation.ts";
import type { Component, Reconfiguration } from "./component.ts";
import { EVENT_NAMES, type EventName } from "./events.ts";
import type { EtcdLoss } from "./results/etcd-losses.ts";

export class ComponentList {
  readonly #components: Component[] = [];

  add(component: Component): void {
    this.#components.push(component);
  }

  /**
   * Merges the event handlers of all components into one table. The type `Handled` lists the events that any
   * component can handle. An event whose component is not used in this scenario gets a handler that fails an
   * assertion.
   */
  handlers<Handled extends EventName>(): Handlers<Handled> {
    const handlers = new Map<string, Handler>();
    for (const component of this.#components) {
      for (const [name, handler] of Object.entries(component.handlers ?? {})) {
        assert(!handlers.has(name), `only one component handles events of kind "${name}"`);
        handlers.set(name, handler);
      }
    }
    const entries = EVENT_NAMES.map((name) => [
      name,
      handlers.get(name) ?? (() => fail(`no component of this run handles events of kind "${name}"`)),
    ]);
    return Object.fromEntries(entries) as Handlers<Handled>;
  }

  idleHandlers(): IdleHandlers<EventName> {
    return Object.fromEntries(
      this.#components.flatMap(({ idleHandlers = {} }) => Object.entries(idleHandlers)),
    );
  }

  start(): void {
    for (const component of this.#components) component.start?.();
  }

  takeOver(warm: ComponentList): boolean {
    const [own = [], others = []] = [this, warm].map((list) =>
      list.#components.filter((one) => one.takeOver),
    );
    return everyPair(own, others, (component, other) => component.takeOver?.(other) === true);
  }

  failureBegan(failure: number, targets: readonly FailureTarget[]): void {
    for (const component of this.#components) component.failureBegan?.(failure, targets);
  }

  failureEnded(failure: number, targets: readonly FailureTarget[]): void {
    for (const component of this.#components) component.failureEnded?.(failure, targets);
  }

  networkChanged(): void {
    for (const component of this.#components) component.networkChanged?.();
  }

  etcdRestored(loss: EtcdLoss): void {
    for (const component of this.#components) component.etcdRestored?.(loss);
  }

  reconfigure(settings: Reconfiguration): void {
    for (const component of this.#components) component.reconfigure?.(settings);
  }

  warnings(): string[] {
    return this.#components.flatMap((component) => [...(component.warnings ?? [])]);
  }

  /** Returns the run's results with the rows and columns of all components appended to its tables. */
  appendResults(run: RunTables, horizonUs: Micros): RunTables {
    const collect = <Row>(read: (component: Component) => Row | readonly Row[] | undefined): Row[] =>
      this.#components.flatMap((component) => read(component) ?? []);
    const [isolation] = collect((component) => component.isolationTables?.());
    const queues = collect((component) => component.queueRows?.());
    return {
      ...run,
      metrics: [...run.metrics, ...collect((component) => component.metrics?.())],
      conditions: [...(run.conditions ?? []), ...collect((component) => component.conditions?.())],
      series: appendColumns(
        run.series,
        collect((component) => component.series?.(horizonUs)),
      ),
      ...(isolation === undefined ? {} : { isolation }),
      ...(queues.length > 0 && { queues }),
    };
  }
}

function appendColumns(series: SeriesTable, tables: readonly SeriesTable[]): SeriesTable {
  if (tables.length === 0) return series;
  return {
    ...series,
    columns: [...series.columns, ...tables.flatMap(({ columns }) => columns)],
    rows: series.rows.map((row, index) => [...row, ...tables.flatMap(({ rows }) => rows[index] ?? [])]),
  };
}
