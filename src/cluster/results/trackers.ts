/** The trackers of one run, and how their output is combined into the tables of the run. */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { FailureRow, RunTables } from "../../base/metrics/replication.ts";
import type { RunbookRun } from "../../base/metrics/runbooks.ts";
import { interventionTimesUs } from "../../base/metrics/runbooks.ts";
import { namePattern } from "../../base/name-pattern.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import type { PairedRuns, UserRecord } from "../paired-runs.ts";
import type { Losses } from "../requests/pod-losses.ts";
import type { ClusterStore } from "../store/store.ts";
import { withFacts } from "./cause-facts.ts";
import { Conditions } from "./conditions.ts";
import { earlyStopRows } from "./conditions-users.ts";
import { withRtosByFailure } from "./failures-in-turn.ts";
import { jobRows } from "./job-rows.ts";
import { jobMetrics, jobOutcomes, jobWaitMetrics } from "./jobs.ts";
import { PodOutcomes } from "./recorder-pods.ts";
import { TransitionLog } from "./recorder-transitions.ts";
import type { SuccessRates } from "./recorder-users.ts";
import { RecoveryTracker } from "./recovery.ts";
import { RecoveryCauses } from "./recovery-causes.ts";
import { recoveryMetrics, serviceRtoMetrics } from "./recovery-time.ts";
import { RemainingCapacities } from "./remaining-capacity.ts";
import { skewMetrics } from "./skew.ts";
import { SplitBrains } from "./split-brains.ts";
import { storeBreakdown, storeCause, storeHistory } from "./store-recovery.ts";
import { timeWithoutPodsMetrics } from "./time-without-pods.ts";
import { Usage } from "./usage.ts";
import { schedulingWaitMetrics, waitHistograms, waitsBySubject } from "./waits.ts";

/** The cluster's metrics that count events after the warm-up, in the order of their rows. */
const COUNTED = ["evictions", "preemptions", "unschedulableAttempts", "bindings", "leaderChanges"] as const;

type CountedMetric = (typeof COUNTED)[number];

export class Trackers {
  readonly log: TransitionLog;
  readonly pods: PodOutcomes;
  readonly users: SuccessRates;
  readonly usage: Usage;
  readonly recovery: RecoveryTracker;
  readonly causes: RecoveryCauses;
  readonly capacities: RemainingCapacities;
  readonly atRepair: ConditionRow[] = [];
  readonly conditions: Conditions;
  readonly losses: Losses;
  readonly splitBrains = new SplitBrains();
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #now: () => Micros;
  /** The stores outside the cluster. One with traffic has the worse RTO of its users and its callers. */
  readonly #placed: readonly string[];
  readonly #counts = new Map<CountedMetric, number>();

  constructor(
    model: Model,
    store: ClusterStore,
    now: () => Micros,
    users: SuccessRates,
    losses: Losses,
    keepEvents: boolean,
    fractionOf: (cluster: number) => number,
  ) {
    this.#model = model;
    this.#store = store;
    this.#now = now;
    this.log = new TransitionLog(model, store, keepEvents);
    this.pods = new PodOutcomes(model, store);
    this.users = users;
    this.usage = new Usage(model, this.users.services);
    const names = new Set(model.placedStores?.map(({ name }) => name));
    this.#placed = [...names];
    this.recovery = new RecoveryTracker(model, store, [...new Set([...users.workloads, ...names])]);
    this.causes = new RecoveryCauses(store);
    this.capacities = new RemainingCapacities(
      model,
      store,
      this.users.workloads,
      (node) => this.recovery.failedNodes.isDown(node),
      fractionOf,
    );
    this.conditions = new Conditions(model, store, this.recovery.failedNodes);
    this.losses = losses;
    losses.onProblem((pod, problem) => {
      this.conditions.problems.failed(pod, problem, now());
      this.conditions.pods.failed(pod, problem, now());
    });
  }

  /** Copies the records of a shared warm-up, so that the results cover the whole run. */
  takeOver(warm: Trackers): boolean {
    this.log.takeOver(warm.log);
    this.pods.takeOver(warm.pods);
    this.usage.takeOver(warm.usage);
    this.causes.takeOver(warm.causes);
    return this.users.takeOver(warm.users) && this.conditions.takeOver(warm.conditions);
  }

  /** Returns the tables of the run. */
  finish(
    policy: string,
    replication: number,
    seed: string,
    steps: number,
    warnings: readonly string[],
    pendingReasons = false,
    paired?: PairedRuns,
    runbooks: readonly RunbookRun[] = [],
  ): RunTables {
    const { horizonUs } = this.#model;
    const servicesOf = (workload: string): string[] => [
      ...this.users.namesOf(workload),
      ...this.#placed.filter((of) => of === workload),
    ];
    const { failures, harmless, blame } = this.recovery.rows({
      record: this.userRecord(),
      paired,
      runbooks,
      servicesOf,
      userBreakdownOf: (workload, fault, rtoUs) =>
        this.#placed.includes(workload) && !this.users.workloads.includes(workload)
          ? storeBreakdown(this.conditions.outagesOf(workload), fault, rtoUs)
          : this.causes.breakdown(this.users.servicesOf(workload), fault, rtoUs),
    });
    const hasUsers = ({ of }: { of: string }): boolean => !this.#placed.includes(of);
    const causes = withFacts(blame.causes().filter(hasUsers), this.#model, this.#store, (failure) =>
      this.losses.failures.nodesOf(failure),
    );
    const conditions = this.conditions.rows(this.users.histories());
    const withoutImpact = this.recovery.failuresWithoutImpact();
    const [pods, jobs] = [this.pods.waits(), jobOutcomes(this.#model, this.#store)];
    const [podGroups, jobGroups] = [waitsBySubject(this.#model, pods), waitsBySubject(this.#model, jobs)];
    return {
      policy,
      replication,
      seed,
      metrics: [
        ...this.users.metrics(),
        ...this.usage.metrics(horizonUs),
        ...skewMetrics(this.#model, this.#store),
        ...this.pods.metrics(),
        ...this.#countMetrics(),
        ...this.pods.completions(),
        ...jobMetrics(jobs),
        ...withRtosByFailure(recoveryMetrics([...failures, ...harmless], horizonUs), blame, servicesOf),
        ...withRtosByFailure(this.#serviceRtos([...failures, ...harmless]), blame, (service) => [service]),
        ...(this.#model.metrics.timeWithoutPods ? timeWithoutPodsMetrics(failures, horizonUs) : []),
        ...[...podGroups].flatMap(([of, waits]) => schedulingWaitMetrics(of, waits)),
        ...[...jobGroups].flatMap(([of, waits]) => jobWaitMetrics(of, waits)),
      ],
      backends: this.users.backends(),
      facts: {
        interventionsUs: interventionTimesUs(runbooks),
        remainingCapacity: this.capacities.results(),
        ...this.recovery.lostNodes(),
        ...(this.recovery.centreLosses.length > 0 && { centreLosses: this.recovery.centreLosses }),
        ...(this.atRepair.length > 0 && { atRepair: this.atRepair }),
        waits: [...waitHistograms("job", jobs, jobGroups), ...waitHistograms("pod", pods, podGroups)],
        waitLog: this.conditions.log.waits(),
      },
      failures,
      ...(withoutImpact.length === 0 ? {} : { unfelt: withoutImpact }),
      conditions: [
        ...conditions,
        ...earlyStopRows(causes, (workload) => this.losses.earlyExits(workload)),
        ...(this.#model.clusters === undefined ? this.splitBrains.rows(horizonUs) : []),
      ],
      requests: this.users.totals(),
      causes,
      outages: blame.outages().filter(hasUsers),
      pods: this.pods.rows(pendingReasons),
      ...(jobs.length === 0 ? {} : { jobs: jobRows(this.#model, jobs) }),
      nodes: this.usage.nodeRows(horizonUs),
      series: this.usage.series(horizonUs),
      ...this.log.tables(),
      steps,
      warnings,
    };
  }

  /** Returns only what the users saw. Call it in place of `finish`. */
  userRecord(): UserRecord {
    this.users.finishCounting(this.#model.horizonUs);
    const rows = this.#placed.flatMap((of) => this.conditions.outagesOf(of));
    const causes = this.users.causes().concat(rows.map((row) => storeCause(row, this.#model.horizonUs)));
    return { histories: this.serviceHistories(), causes };
  }

  serviceHistories(): UserRecord["histories"] {
    return new Map([
      ...Array.from(this.users.histories(), ([name, history]) => [`service/${name}`, history] as const),
      ...this.#placed.map((of) => [of, storeHistory(this.conditions.outagesOf(of))] as const),
    ]);
  }

  #serviceRtos(failures: readonly FailureRow[]): Measurement[] {
    const patterns = this.#model.metrics.rtoServices?.map(namePattern) ?? [];
    return Object.entries(this.users.backends())
      .filter(([service]) => patterns.some((pattern) => pattern.test(service)))
      .flatMap(([service, workloads]) => serviceRtoMetrics(service, workloads, failures));
  }

  #countMetrics(): Measurement[] {
    return COUNTED.map((metric) => measurement(metric, "cluster", this.#counts.get(metric) ?? 0));
  }

  /** Increments a counter, except during the warm-up. */
  count(name: CountedMetric): void {
    if (this.#now() >= this.#model.warmUpUs) this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }
}
