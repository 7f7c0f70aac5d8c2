/**
 * Converts Alibaba's openb trace to nodes and arriving pods. The trace describes a GPU cluster in 2023, and
 * was used to evaluate Fragmentation Gradient Descent (FGD, USENIX ATC '23). GPUs become one extended
 * resource, counted in thousandths of a GPU, so a node with 8 GPUs has 8000.
 */

import { fromMilli, fromWhole } from "../../base/units/quantity.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { NodeSelectorTerm } from "../api/affinity.ts";
import { newMetadata, type ResourceList } from "../api/metadata.ts";
import type { Node } from "../api/nodes.ts";
import { emptyPodSpec, type PodSpec, type PodTemplate } from "../api/pods.ts";
import { GPU_MILLI, GPU_MILLI_PER_GPU, GPU_MODEL_LABEL, LABEL_HOSTNAME } from "../api/well-known.ts";
import { type CsvRow, readCsv } from "../read/csv.ts";
import type { Problems } from "../read/problems.ts";
import type { ArrivalSpec } from "./generators.ts";

export const OPENB_NAMESPACE = "default";
/** The pod capacity of a node in the experiments of the Fragmentation Gradient Descent (FGD) paper. */
const OPENB_PODS_PER_NODE = 1_001;

export interface OpenbNode {
  readonly name: string;
  readonly cpuMilli: number;
  readonly memoryMib: number;
  readonly gpus: number;
  /** The GPU model, or "" for a node without GPUs. */
  readonly model: string;
}

export interface OpenbPod {
  readonly name: string;
  readonly cpuMilli: number;
  readonly memoryMib: number;
  readonly gpus: number;
  /** The requested thousandths of each GPU, from 0 to 1000. */
  readonly gpuMilli: number;
  /** The allowed GPU models as written in the trace, including duplicates. An empty list allows any model. */
  readonly models: readonly string[];
  readonly creationSeconds: number;
  readonly deletionSeconds: number;
  /** Undefined if the pod was never scheduled in production. */
  readonly scheduledSeconds?: number;
}

const OPENB_NODE_COLUMNS = ["sn", "cpu_milli", "memory_mib", "gpu", "model"] as const;

/** Reads a node list (`openb_node_list_*.csv`). Invalid rows are reported and skipped. */
export function readOpenbNodes(text: string, file: string, problems: Problems): OpenbNode[] {
  return rowsOf(text, file, OPENB_NODE_COLUMNS, "node", problems).flatMap((row) => {
    const node: OpenbNode = {
      name: row.text("sn"),
      cpuMilli: row.count("cpu_milli"),
      memoryMib: row.count("memory_mib"),
      gpus: row.count("gpu"),
      model: row.optionalText("model"),
    };
    if (node.gpus > 0 && node.model === "") row.problem("model", "expected the model of the node's GPUs");
    return row.ok ? [node] : [];
  });
}

const OPENB_POD_COLUMNS = ["name", "cpu_milli", "memory_mib", "num_gpu", "gpu_milli"] as const;
const OPENB_TIME_COLUMNS = ["creation_time", "deletion_time"] as const;

/**
 * Reads a pod list (`openb_pod_list_*.csv`). The columns `gpu_spec` and `scheduled_time` are optional, and
 * unknown columns are ignored. The published `multigpu` lists have no times, so they can be read only if
 * `needsTimes` is false. Their times are then 0.
 */
export function readOpenbPods(text: string, file: string, problems: Problems, needsTimes = true): OpenbPod[] {
  const columns = [...OPENB_POD_COLUMNS, ...(needsTimes ? OPENB_TIME_COLUMNS : [])];
  return rowsOf(text, file, columns, "pod", problems).flatMap((row) => {
    const time = (column: string): number | undefined =>
      needsTimes ? row.count(column) : row.optionalCount(column);
    const created = time("creation_time") ?? 0;
    const scheduled = row.optionalCount("scheduled_time");
    const pod: OpenbPod = {
      name: row.text("name"),
      cpuMilli: row.count("cpu_milli"),
      memoryMib: row.count("memory_mib"),
      gpus: row.count("num_gpu"),
      gpuMilli: Math.min(row.count("gpu_milli"), GPU_MILLI_PER_GPU),
      models: row
        .optionalValue("gpu_spec")
        .split("|")
        .filter((model) => model !== ""),
      creationSeconds: created,
      deletionSeconds: time("deletion_time") ?? created,
      ...(scheduled === undefined ? {} : { scheduledSeconds: scheduled }),
    };
    checkPod(pod, row);
    return row.ok ? [pod] : [];
  });
}

function rowsOf(
  text: string,
  file: string,
  columns: readonly string[],
  what: string,
  problems: Problems,
): CsvRow[] {
  const before = problems.errorCount;
  const rows = readCsv(text, file, columns, problems);
  if (rows.length === 0 && problems.errorCount === before) {
    problems.addFileError(file, `expected at least one ${what} below the header`);
  }
  return rows;
}

function checkPod(pod: OpenbPod, row: CsvRow): void {
  if (pod.deletionSeconds < pod.creationSeconds)
    row.problem("deletion_time", "expected a time after creation_time");
  if (pod.gpus > 1 && pod.gpuMilli < GPU_MILLI_PER_GPU) {
    row.problem("gpu_milli", "expected 1000 (whole GPUs) when num_gpu is above 1");
  }
  if (pod.gpus === 0 && pod.gpuMilli > 0) row.problem("gpu_milli", "expected 0 when num_gpu is 0");
}

/** Converts the trace's nodes to Node objects. */
export function openbNodeObjects(nodes: readonly OpenbNode[]): Node[] {
  return nodes.map((node) => ({
    kind: "Node",
    metadata: newMetadata(node.name, {
      labels: {
        [LABEL_HOSTNAME]: node.name,
        ...(node.model === "" ? {} : { [GPU_MODEL_LABEL]: node.model }),
      },
    }),
    unschedulable: false,
    taints: [],
    allocatable: {
      cpu: fromMilli(node.cpuMilli),
      memory: mebibytes(node.memoryMib),
      pods: fromWhole(OPENB_PODS_PER_NODE),
      ...(node.gpus === 0 ? {} : { [GPU_MILLI]: fromWhole(node.gpus * GPU_MILLI_PER_GPU) }),
    },
    images: [],
    ready: true,
  }));
}

/**
 * How the trace's pods arrive. With `arrivalsOnly` they arrive in file order at a fixed interval and run
 * forever, as in the published experiment. With `lifetimes` they arrive at their recorded times and run from
 * their scheduling (or creation, if they were never scheduled) to their deletion.
 */
export type OpenbArrivals =
  | { readonly kind: "arrivalsOnly"; readonly spacingUs: Micros }
  /**
   * The pods arrive in a different random order in each replication, until their GPU requests add up to
   * `gpuMilliTotal`. Without that total, each pod of the trace arrives once.
   */
  | { readonly kind: "shuffled"; readonly spacingUs: Micros; readonly gpuMilliTotal?: number }
  | { readonly kind: "lifetimes" };

/** Converts the trace's pods to one arrival spec, in which each pod is its own pod class. */
export function openbArrivals(name: string, pods: readonly OpenbPod[], mode: OpenbArrivals): ArrivalSpec {
  if (mode.kind === "shuffled") return shuffledArrivals(name, pods, mode);
  const ordered = mode.kind === "lifetimes" ? [...pods].sort(byCreation) : pods;
  const atUs = ordered.map((pod, index) =>
    mode.kind === "lifetimes" ? pod.creationSeconds * SECOND : index * mode.spacingUs,
  );
  // Thousands of pods have only a few hundred distinct templates. Sharing them lets later steps process each
  // template once.
  const templates = new Map<string, PodTemplate>();
  const templateOf = (pod: OpenbPod): PodTemplate => {
    const key = JSON.stringify([pod.cpuMilli, pod.memoryMib, pod.gpus, pod.gpuMilli, pod.models]);
    return templates.getOrInsertComputed(key, () => openbTemplate(pod));
  };
  return {
    name,
    process: { kind: "times", atUs },
    startUs: 0,
    endUs: (atUs[atUs.length - 1] ?? 0) + 1,
    order: "sequence",
    classes: ordered.map((pod) => ({
      name: pod.name,
      weight: 1,
      namespace: OPENB_NAMESPACE,
      template: templateOf(pod),
      ...(mode.kind === "lifetimes"
        ? { durationUs: { kind: "constant", value: runSeconds(pod) * SECOND } }
        : {}),
    })),
  };
}

function shuffledArrivals(
  name: string,
  pods: readonly OpenbPod[],
  { spacingUs, gpuMilliTotal }: OpenbArrivals & { readonly kind: "shuffled" },
): ArrivalSpec {
  const amounts = pods.map(({ gpus, gpuMilli }) => gpus * gpuMilli);
  const fill = gpuMilliTotal === undefined ? {} : { fill: { amounts, total: gpuMilliTotal } };
  const once = openbArrivals(name, pods, { kind: "arrivalsOnly", spacingUs });
  const process = { kind: "deterministic", intervalUs: spacingUs } as const;
  return { ...once, process, endUs: Number.POSITIVE_INFINITY, order: { kind: "shuffled", ...fill } };
}

/**
 * Returns the expected number of pods that must arrive for their GPU requests to add up to `gpuMilliTotal`.
 */
export function expectedArrivals(pods: readonly OpenbPod[], gpuMilliTotal: number | undefined): number {
  const once = pods.reduce((sum, { gpus, gpuMilli }) => sum + gpus * gpuMilli, 0);
  return gpuMilliTotal === undefined || once === 0 ? pods.length : (pods.length * gpuMilliTotal) / once;
}

function byCreation(a: OpenbPod, b: OpenbPod): number {
  return a.creationSeconds - b.creationSeconds || (a.name < b.name ? -1 : a.name > b.name ? 1 : 0);
}

function runSeconds(pod: OpenbPod): number {
  return Math.max(0, pod.deletionSeconds - (pod.scheduledSeconds ?? pod.creationSeconds));
}

/** Returns the pod's template, with requests equal to limits. A memory request of 0 stays an explicit 0. */
export function openbTemplate(pod: OpenbPod): PodTemplate {
  const amounts: ResourceList = {
    cpu: fromMilli(pod.cpuMilli),
    memory: mebibytes(pod.memoryMib),
    ...(pod.gpus === 0 ? {} : { [GPU_MILLI]: fromWhole(pod.gpus * pod.gpuMilli) }),
  };
  const spec: PodSpec = {
    ...emptyPodSpec([
      { name: "main", image: "", resources: { requests: amounts, limits: amounts }, ports: [] },
    ]),
    ...(pod.models.length === 0 || pod.gpus === 0
      ? {}
      : { affinity: { nodeAffinity: { required: [modelTerm(pod.models)], preferred: [] } } }),
    restartPolicy: "Never",
  };
  return { labels: {}, annotations: {}, spec };
}

function modelTerm(models: readonly string[]): NodeSelectorTerm {
  return { matchExpressions: [{ key: GPU_MODEL_LABEL, operator: "In", values: models }], matchFields: [] };
}

function mebibytes(count: number): bigint {
  return fromWhole(count) << 20n;
}

/** Returns the properties of a pod that matter for GPU packing. */
export function openbKindOf({ cpuMilli, gpus, gpuMilli, models }: OpenbPod) {
  return { cpuMilli, gpus, gpuMilli, models, count: 1 };
}
