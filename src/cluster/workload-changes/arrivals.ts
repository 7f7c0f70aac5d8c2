/** Creates the Jobs and the bare pods of the scenario's arrival streams during the run. */
import { assert } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { jobPodTemplate } from "../../kube/rules/desired-pods.ts";
import { type Arrival, generateArrivals } from "../../kube/traces/generators.ts";
import { KueueJobs } from "../../policies/kueue/jobs.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { ArrivalClass, ArrivalModel } from "../model/workload.ts";
import type { ApiWrite, NewPod } from "../store/writes.ts";

/**
 * The delay before a failed or timed-out creation is retried. A conflict on the retry means that the first
 * request succeeded.
 */
const RETRY_US: Micros = SECOND;
/** The delay before a creation that a quota rejected is retried. The value is an assumption. */
const REFUSED_RETRY_US: Micros = 10 * SECOND;
/**
 * An `arrival` event carries twice the pod's index in its stream, plus this bit if the event is a retry. A
 * retry does not schedule the next arrival.
 */
const RETRY_BIT = 1;

interface Source {
  readonly model: ArrivalModel;
  readonly list: readonly Arrival[];
}

export class Arrivals {
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #sources: readonly Source[];
  readonly #manifests = new Map<ArrivalClass, Job>();
  readonly #kueue: KueueJobs;
  #uncreatedCount = 0;

  constructor(core: ClusterCore) {
    this.#core = core;
    this.#client = core.api.client("users", () => centreWithApi(core), 0, 0);
    this.#sources = core.model.arrivals.map((model) => ({
      model,
      list: generateArrivals(model, core.streams, core.model.horizonUs),
    }));
    this.#kueue = new KueueJobs(core.model.objects);
    for (const kind of core.model.arrivals.flatMap(({ classes }) => classes)) {
      // Isolation rules may have changed the template of the class.
      const { job, template } = kind;
      if (job !== undefined)
        this.#manifests.set(kind, job.template === template ? job : { ...job, template });
    }
  }

  /** Schedules the first arrival of each source. Each arrival then schedules the next one. */
  start(): void {
    for (let source = 0; source < this.#sources.length; source++) this.#schedule(source, 0);
  }

  /** Whether something has arrived that the API server has not accepted yet. */
  get isCreating(): boolean {
    return this.#uncreatedCount > 0;
  }

  readonly handlers = {
    arrival: (source: number, detail: number) => this.#arrive(source, detail),
  };

  #schedule(source: number, index: number): void {
    const { sim } = this.#core;
    const arrival = this.#sources[source]?.list[index];
    if (arrival !== undefined) sim.schedule(arrival.atUs, sim.kinds.arrival, source, 2 * index);
  }

  #arrive(source: number, detail: number): void {
    const { sim } = this.#core;
    const index = Math.floor(detail / 2);
    if (detail % 2 !== RETRY_BIT) {
      this.#schedule(source, index + 1);
      this.#uncreatedCount++;
    }
    this.#client.submit(this.#creationOf(source, index), (outcome) => {
      if (outcome === "ok" || outcome === "conflict") {
        this.#uncreatedCount--;
        return;
      }
      const wait = outcome === "forbidden" ? REFUSED_RETRY_US : RETRY_US;
      sim.after(wait, sim.kinds.arrival, source, 2 * index + RETRY_BIT);
    });
  }

  #creationOf(source: number, index: number): ApiWrite {
    const { model, list } = this.#sources[source] ?? {};
    const arrival = list?.[index];
    const kind = arrival === undefined ? undefined : model?.classes[arrival.template];
    assert(model !== undefined && arrival !== undefined && kind !== undefined, "an arrival has a class");
    const name = `${model.name}-${arrival.ordinal}`;
    const workload = `arrival/${model.name}`;
    const durationUs = withinRun(arrival.durationUs, this.#core.model.horizonUs);
    const fullDurationUs = Number.isFinite(durationUs) ? undefined : arrival.durationUs;
    const manifest = this.#manifests.get(kind);
    if (manifest !== undefined) {
      const template = templateOf(manifest, name);
      const awaitsAdmission = this.#kueue.queueNameOf(manifest.metadata) !== undefined;
      const [{ ordinal }, { logged }] = [arrival, kind];
      const job = {
        manifest,
        name,
        workload,
        template,
        durationUs,
        fullDurationUs,
        awaitsAdmission,
        arrival: ordinal,
        logged,
      };
      return { type: "createJob", job };
    }
    const pod: NewPod = {
      namespace: kind.namespace,
      name,
      workload,
      template: kind.template,
      owner: { kind: "None" },
      ordinal: arrival.ordinal,
      incarnation: 0,
      revision: 0,
      onlyNode: -1,
      durationUs,
      fullDurationUs,
    };
    return { type: "createPod", pod };
  }
}

/**
 * A Job gets a template of its own only if its name can matter to the scheduler, through its gang or a
 * selector on the job-name label. Pods that share a template are scheduled faster.
 */
function templateOf(manifest: Job, name: string): PodTemplate {
  const { affinity, topologySpreadConstraints } = manifest.template.spec;
  const selectsPods =
    (affinity?.podAffinity ?? affinity?.podAntiAffinity ?? topologySpreadConstraints[0]) !== undefined;
  if (manifest.gang === undefined && !selectsPods) return manifest.template;
  return jobPodTemplate(manifest, name);
}

/**
 * Returns the pod's run time, or Infinity if that is longer than the whole run. A heavy-tailed distribution
 * could otherwise yield times that the simulation clock cannot represent.
 */
function withinRun(durationUs: Micros | undefined, horizonUs: Micros): Micros {
  return durationUs === undefined || durationUs > horizonUs ? Number.POSITIVE_INFINITY : durationUs;
}
