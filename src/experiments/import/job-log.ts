/**
 * Fits the jobs of a supercomputer's log to a machine.
 *
 * A log says how many processors a job had, but not on which nodes. A job therefore gets one pod for each processor, so
 * that it can use any free ones, and the shape of the nodes does not change when it starts. On a single node, one large
 * pod has the same effect and is simulated faster.
 */
import { counted } from "../../base/text-table.ts";
import type { LoggedMachine, TraceTask } from "../../kube/traces/format.ts";
import { DEFAULT_MACHINE } from "./task-table.ts";

export interface JobLogOptions {
  /** The CPU of a node in millicores, and its memory in MiB. */
  readonly cpu?: number;
  readonly memory?: number;
  readonly nodes?: number;
  /** Whether each replication samples the jobs with replacement. */
  readonly resample?: boolean;
  /** Whether a job that loses a pod runs again. The default is true. */
  readonly requeue?: boolean;
}

export interface LogMachine {
  readonly nodes: number;
  readonly cpus: number;
}

/** A run with this many pods needs up to 5 GB. */
const MANY_PODS = 1_000_000;

export class JobLog {
  readonly #options: JobLogOptions;
  #header: LoggedMachine = {};
  #hasJobs = false;
  #oversizedCount = 0;
  #unestimatedCount = 0;
  #nodesForLargestJob = 1;

  constructor(options: JobLogOptions) {
    this.#options = options;
  }

  /** Only the header above the first job counts. */
  describe(machine: LoggedMachine): void {
    if (!this.#hasJobs) this.#header = { ...this.#header, ...machine };
  }

  /** Takes a job with one pod for each processor. Returns undefined if it can never run. */
  fitted(job: TraceTask): TraceTask | undefined {
    this.#hasJobs = true;
    const { nodes = Number.MAX_SAFE_INTEGER, cpuMilli } = this.#shape();
    const { memory } = this.#options;
    const memoryMib = memory === undefined ? 0 : Math.round(job.memoryMib);
    const perNode = Math.floor(Math.min(cpuMilli / job.cpuMilli, (memory ?? 1) / memoryMib));
    if (job.pods > nodes * perNode) {
      this.#oversizedCount++;
      return undefined;
    }
    if (job.job?.requestedSeconds === undefined) this.#unestimatedCount++;
    this.#nodesForLargestJob = Math.max(this.#nodesForLargestJob, Math.ceil(job.pods / perNode));
    if (nodes > 1) return { ...job, memoryMib };
    return { ...job, pods: 1, cpuMilli: job.pods * job.cpuMilli, memoryMib: job.pods * memoryMib };
  }

  /** `nodesForLoad` is the number of nodes to use if neither the header nor the options give one. */
  machine(nodesForLoad: number): LogMachine {
    const { nodes = Math.max(nodesForLoad, this.#nodesForLargestJob), cpuMilli } = this.#shape();
    return { nodes, cpus: cpuMilli / 1000 };
  }

  warnings(nodesForLoad: number, pods: number): string[] {
    const { nodes, cpus } = this.machine(nodesForLoad);
    const size = `${counted(nodes, "node")} of ${counted(cpus, "CPU")}`;
    const logged = this.#processors;
    const isGiven = this.#options.nodes !== undefined && this.#options.cpu !== undefined;
    const warnings = [
      logged === undefined &&
        !isGiven &&
        `the header has neither MaxProcs nor MaxNodes, so the scenario gets ${size}; set --nodes and --cpu`,
      logged !== undefined &&
        logged !== nodes * cpus &&
        `the scenario has ${size}, but the log's machine had ${counted(logged, "processor")}`,
      this.#oversizedCount > 0 &&
        `a job that is larger than the machine is left out (${counted(this.#oversizedCount, "row")}); raise --nodes, --cpu or --memory`,
      this.#unestimatedCount > 0 &&
        `a job has no requested time, so policies plan with its actual run time (${counted(this.#unestimatedCount, "row")})`,
      pods > MANY_PODS && `${pods} pods need several gigabytes`,
    ];
    return warnings.flatMap((text) => (text === false ? [] : `warning: ${text}`));
  }

  /** Returns the flags that give the same waits with one pod for each job, unless nodes can strand capacity. */
  singleNodeFlags(nodesForLoad: number): string | undefined {
    const { nodes, cpus } = this.machine(nodesForLoad);
    const { cpu, memory } = this.#options;
    if (memory !== undefined || !Number.isInteger(cpus)) return undefined;
    const keepsSize = cpu === undefined && nodes * cpus === this.#processors;
    return keepsSize ? "--nodes 1" : `--nodes 1 --cpu ${nodes * cpus}`;
  }

  get #processors(): number | undefined {
    return this.#header.processors ?? this.#header.nodes;
  }

  /** What the options leave open is chosen so that the machine keeps the size in the header. */
  #shape(): { readonly nodes: number | undefined; readonly cpuMilli: number } {
    const { nodes, cpu } = this.#options;
    const processors = this.#processors;
    if (processors === undefined) return { nodes, cpuMilli: cpu ?? DEFAULT_MACHINE.cpuMilli };
    if (cpu !== undefined) return { nodes: nodes ?? Math.ceil((1000 * processors) / cpu), cpuMilli: cpu };
    const logged = this.#header.nodes ?? processors;
    const count = nodes ?? (processors % logged === 0 ? logged : processors);
    return { nodes: count, cpuMilli: 1000 * Math.ceil(processors / count) };
  }
}
