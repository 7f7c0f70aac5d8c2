/**
 * Sets up what must exist before the first component is built: the simulation clock, the store of API
 * objects, and the `ClusterCore` object through which components reach shared services. It also runs the components,
 * whether they make up one cluster or connect several.
 *
 * These services depend on each other in a cycle: etcd notifies the API servers, and the API servers propose
 * writes to etcd. Each service therefore receives the `ClusterCore` before all services have been added to
 * it. Reading a service that has not been built yet fails an assertion.
 */
import { fail } from "../base/assert.ts";
import type { Replication, RunTables } from "../base/metrics/replication.ts";
import type { Micros } from "../base/units/time.ts";
import type { RandomStreams } from "../engine/random.ts";
import { Simulation, type SimulationPart } from "../engine/simulation.ts";
import type { PluginFactory } from "../policies/framework/plugin.ts";
import type { Component } from "./component.ts";
import { ComponentList } from "./component-list.ts";
import { type Clock, type ClusterCore, Noise } from "./core.ts";
import type { EarlyEnd } from "./early-end.ts";
import { EVENT_NAMES, type EventName } from "./events.ts";
import { withTimeToFinish } from "./finish-jobs.ts";
import type { Actors } from "./manual-actions/actors.ts";
import type { Membership } from "./membership.ts";
import type { Model, PolicyModel, RunOptions } from "./model/model.ts";
import type { PairedRuns } from "./paired-runs.ts";
import type { Rest } from "./rest.ts";
import { withDatabaseCauses } from "./results/conditions-leaders.ts";
import type { ClusterRecorder } from "./results/recorder.ts";
import { hasRepair, withRunbookStages } from "./results/runbook-stages.ts";
import type { ClusterStore } from "./store/store.ts";

/** This is a base class so that the field initialisers of its subclasses can use the constructor's arguments. */
export abstract class ClusterBase<Store extends ClusterStore> {
  protected readonly policy: PolicyModel;
  protected readonly registry: ReadonlyMap<string, PluginFactory>;
  protected readonly options: RunOptions;
  protected readonly membership: Membership | undefined;
  /** Several clusters share one. */
  readonly sim: Simulation<EventName>;
  readonly store: Store;
  abstract readonly recorder: ClusterRecorder;
  abstract readonly actors: Actors;
  abstract readonly earlyEnd: EarlyEnd | undefined;
  /** It is undefined unless only the failures can disturb the cluster. */
  abstract readonly rest: Rest | undefined;
  /** The events of this object's own components. */
  protected readonly events: SimulationPart<EventName>;
  readonly core: ClusterCore;
  protected readonly model: Model;
  /** The scenario's horizon. With `finishJobs`, that of `model` is later. */
  protected readonly horizonUs: Micros;
  protected readonly components = new ComponentList();
  /** Whether components use their unoptimised reference implementations instead of their fast paths. */
  protected readonly isReference: boolean;
  readonly #services: Services = {
    network: null,
    api: null,
    etcd: null,
    observer: null,
    webhooks: null,
    cores: null,
    roles: null,
    provider: null,
    storage: null,
  };

  constructor(
    given: Model,
    policy: PolicyModel,
    registry: ReadonlyMap<string, PluginFactory>,
    streams: RandomStreams,
    options: RunOptions,
    membership?: Membership,
  ) {
    this.policy = policy;
    this.registry = registry;
    this.options = options;
    this.membership = membership;
    const { stepsMax } = options;
    // A run that ends early changes the horizon of its model.
    const model = given.earlyEnd || options.endsAtRest || membership ? { ...given } : withTimeToFinish(given);
    this.model = model;
    this.horizonUs = given.horizonUs;
    this.isReference = options.reference ?? false;
    this.sim =
      membership?.sim ?? new Simulation<EventName>(EVENT_NAMES, stepsMax === undefined ? {} : { stepsMax });
    this.events = membership ? this.sim.addPart() : this.sim;
    this.store = this.createStore(model);
    membership?.attach(this.store);
    this.core = new Core(model, this.events, streams, this.store, this.#services);
  }

  /** Returns the store with the model's objects. It is called before any field of the subclass is initialised. */
  protected abstract createStore(model: Model): Store;

  /** Starts all components, as if they were switched on at time 0 with the model's objects in etcd. */
  start(): void {
    this.components.start();
  }

  /** Simulates up to the end of the run. */
  run(): void {
    const earliestEndUs = Math.min(this.model.earlyEnd?.fromUs ?? Infinity, this.horizonUs);
    if (this.rest?.runUntilAtRest(earliestEndUs)) this.endNow();
    else if (this.earlyEnd === undefined) this.sim.run(this.horizonUs);
    else {
      this.earlyEnd.run(this.horizonUs);
      this.endNow();
    }
  }

  /** The model is then this run's own copy, from which all components read the end of the run for their results. */
  endNow(): void {
    Object.assign(this.model, { horizonUs: this.sim.now });
  }

  /** Returns the tables of the recorder and of the components. */
  protected tables(replication: number, paired: PairedRuns | undefined): RunTables {
    const { model, policy, components, sim } = this;
    const { runs: runbooks, pending } = this.actors;
    const run = this.recorder.finish(
      policy.name,
      replication,
      model.seed,
      sim.steps,
      components.warnings(),
      this.options.pendingReasons,
      paired && { ...paired, atRestUntilUs: this.rest?.untilUs },
      runbooks,
    );
    const hasEndedAtRest = this.rest?.hasEndedRun === true;
    const end = (model.finishJobs ?? model.earlyEnd ?? hasEndedAtRest) && {
      endUs: model.horizonUs,
      ...((hasEndedAtRest || this.earlyEnd?.isSettled) && { isSettled: true as const }),
    };
    return components.appendResults(
      {
        ...run,
        conditions: withDatabaseCauses(model, run.conditions ?? []),
        ...end,
        ...(runbooks.length > 0 && { runbooks }),
        facts: {
          ...run.facts,
          ...(pending.length > 0 && { pendingRunbooks: pending }),
          ...(hasEndedAtRest && { hasEndedAtRest }),
        },
      },
      model.horizonUs,
    );
  }

  /** Adds the steps of runbooks to the breakdowns of the recovery times. */
  protected withRunbooks(tables: Replication, paired: PairedRuns | undefined): Replication {
    if (tables.runbooks === undefined) return tables;
    if (paired === undefined) return { ...tables, facts: { ...tables.facts, endedByRunbooks: [] } };
    const isDeciding = hasRepair(tables) || (tables.facts.unpromotedCopies ?? []).length > 0;
    if (this.options.runbookCredit === false && !isDeciding) return tables;
    return withRunbookStages(tables, this.recorder.serviceHistories(), this.model, paired);
  }

  /**
   * Appends a component to the cluster's list and returns it. If the scenario does not use the component, it
   * is undefined and nothing is added.
   */
  protected add<Part extends Component | undefined>(component: Part): Part {
    if (component !== undefined) this.components.add(component);
    return component;
  }

  /**
   * Registers only the event handlers of a controller. The cluster does not start a controller itself,
   * because the controller manager does that after it has won the leader election.
   */
  protected addController<Part extends Pick<Component, "handlers"> | undefined>(controller: Part): Part {
    if (controller?.handlers !== undefined) this.components.add({ handlers: controller.handlers });
    return controller;
  }

  /** Makes the service available to all components through the core, and returns it. */
  protected provide<Name extends ServiceName, Service extends Services[Name]>(
    name: Name,
    service: Service,
  ): Service {
    this.#services[name] = service;
    return service;
  }
}

type ServiceName =
  "network" | "api" | "etcd" | "observer" | "webhooks" | "cores" | "roles" | "provider" | "storage";

/**
 * A service is null until it has been built. An optional service that the scenario does not use is undefined.
 */
type Services = { [Name in ServiceName]: ClusterCore[Name] | null };

class Core implements ClusterCore {
  readonly model: Model;
  readonly sim: Clock;
  readonly streams: RandomStreams;
  readonly store: ClusterStore;
  readonly noise: Noise;
  readonly #services: Services;

  constructor(model: Model, sim: Clock, streams: RandomStreams, store: ClusterStore, services: Services) {
    this.model = model;
    this.sim = sim;
    this.streams = streams;
    this.store = store;
    this.noise = new Noise(streams, () => sim.now, model.reseededUs);
    this.#services = services;
  }

  get network() {
    return this.#services.network ?? notBuilt("network");
  }

  get api() {
    return this.#services.api ?? notBuilt("api");
  }

  get etcd() {
    return this.#services.etcd ?? notBuilt("etcd");
  }

  get observer() {
    return this.#services.observer ?? notBuilt("observer");
  }

  get webhooks() {
    return this.#services.webhooks === null ? notBuilt("webhooks") : this.#services.webhooks;
  }

  get roles() {
    return this.#services.roles === null ? notBuilt("roles") : this.#services.roles;
  }

  get provider() {
    return this.#services.provider ?? notBuilt("provider");
  }

  get storage() {
    return this.#services.storage === null ? notBuilt("storage") : this.#services.storage;
  }

  get cores() {
    return this.#services.cores === null ? notBuilt("cores") : this.#services.cores;
  }
}

function notBuilt(name: ServiceName): never {
  return fail(`core.${name} is used before it is built; check the order of the components in cluster.ts`);
}
