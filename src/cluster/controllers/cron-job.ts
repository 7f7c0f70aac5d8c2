/**
 * The CronJob controller (pkg/controller/cronjob/cronjob_controllerv2.go), which starts a Job when its
 * schedule is due. If runs were missed, because there was no leader or an earlier Job was still active, only
 * the most recent one is started, and only within its starting deadline.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { gracePeriodUs } from "../../kube/api/pods.ts";
import type { ApiClient, ClusterCore, Controller } from "../core.ts";
import type { CronJobModel } from "../model/workload.ts";
import type { JobRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";

/** The controller wakes up this long after a scheduled time (nextScheduleDelta). */
const DELTA_US: Micros = 100 * MILLISECOND;

interface Schedule {
  readonly model: CronJobModel;
  /** The id of the Job for each scheduled run. */
  readonly jobs: readonly number[];
  /**
   * The index of the first run that has been neither started nor skipped. It stands for
   * `status.lastScheduleTime`.
   */
  next: number;
}

export class CronJobController implements Controller {
  readonly name = "cronjob-controller";
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #schedules: readonly Schedule[];
  #centre = -1;
  #generation = 0;

  /** The initial objects must already be in the store. */
  constructor(core: ClusterCore) {
    const { clientQps, clientBurst } = core.model.controlPlane.controllerManager;
    this.#core = core;
    this.#client = core.api.client(this.name, () => this.#centre, clientQps, clientBurst);
    const ids = new Map(core.store.jobs.map(({ id, namespace, name }) => [`${namespace}/${name}`, id]));
    this.#schedules = (core.model.cronJobs ?? []).map((model) => {
      const jobs = model.runs.map(({ job }) => ids.get(`${model.namespace}/${job}`) ?? -1);
      return { model, jobs, next: 0 };
    });
  }

  readonly handlers = { "cron-job": (index: number, generation: number) => this.due(index, generation) };

  /**
   * Syncs a CronJob whose next run is due. A timer from an earlier `generation`, that is, from a previous
   * leader, is ignored.
   */
  due(index: number, generation: number): void {
    if (generation === this.#generation) this.#sync(index);
  }

  start(centre: number): void {
    this.#centre = centre;
    this.#generation++;
    this.#schedules.forEach((_, index) => {
      this.#sync(index);
    });
  }

  stop(): void {
    this.#centre = -1;
    this.#generation++;
    this.#client.reset();
  }

  /** Syncs a CronJob when one of its Jobs finishes, because that Job may have blocked the next run. */
  onChange(change: ApiChange): void {
    if (change.type !== "workload" || change.kind !== "Job") return;
    if (this.#core.store.job(change.id).finished === "") return;
    const index = this.#schedules.findIndex(({ jobs }) => jobs.includes(change.id));
    if (index >= 0) this.#sync(index);
  }

  #sync(index: number): void {
    const schedule = this.#schedules[index];
    if (schedule === undefined) return;
    const { sim } = this.#core;
    const { runs, concurrencyPolicy, startingDeadlineUs } = schedule.model;
    let last = schedule.next - 1;
    while ((runs[last + 1]?.atUs ?? Number.POSITIVE_INFINITY) <= sim.now) last++;
    const upcoming = runs[last + 1];
    if (upcoming !== undefined) {
      sim.schedule(upcoming.atUs + DELTA_US, sim.kinds["cron-job"], index, this.#generation);
    }
    const due = runs[last];
    if (last < schedule.next || due === undefined || sim.now - due.atUs > startingDeadlineUs) return;
    const active = this.#active(schedule);
    if (active.length > 0 && concurrencyPolicy === "Forbid") return;
    schedule.next = last + 1;
    if (concurrencyPolicy === "Replace") for (const job of active) this.#delete(job);
    this.#client.submit({ type: "resumeJob", job: schedule.jobs[last] ?? -1 });
  }

  #active({ jobs, next }: Schedule): JobRecord[] {
    return jobs
      .slice(0, next)
      .map((id) => this.#core.store.job(id))
      .filter(({ suspended, finished }) => !suspended && finished === "");
  }

  #delete(job: JobRecord): void {
    this.#client.submit({ type: "jobFinished", job: job.id, outcome: "Failed" });
    for (const pod of job.pods) {
      this.#client.submit({
        type: "deletePod",
        pod: pod.id,
        gracePeriodUs: gracePeriodUs(pod.template.spec),
      });
    }
  }
}
