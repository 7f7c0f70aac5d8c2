/**
 * Generates a small synthetic trace in the format of Alibaba's "openb" GPU cluster trace, so that a scenario
 * can run without the real files. Its node and pod sizes resemble a GPU cluster, with mostly single-GPU and
 * fractional-GPU pods and a few large ones. It contains no row of the real trace.
 */
import type { RandomStream, RandomStreams } from "../../src/engine/random.ts";

export interface OpenbSampleSize {
  readonly nodes: number;
  readonly pods: number;
  /** The length in seconds of the period in which the pods are created. */
  readonly spanSeconds: number;
}

interface Weighted {
  readonly weight: number;
}

interface NodeShape extends Weighted {
  readonly cpuCores: number;
  readonly memoryGib: number;
  readonly gpus: number;
  readonly model: string;
}

/** Four generations of GPU machines, and one machine type without GPUs. */
const NODE_SHAPES: readonly NodeShape[] = [
  { weight: 36, cpuCores: 96, memoryGib: 384, gpus: 8, model: "G2" },
  { weight: 26, cpuCores: 104, memoryGib: 512, gpus: 2, model: "T4" },
  { weight: 9, cpuCores: 24, memoryGib: 128, gpus: 2, model: "P100" },
  { weight: 9, cpuCores: 48, memoryGib: 256, gpus: 4, model: "V100M16" },
  { weight: 20, cpuCores: 64, memoryGib: 256, gpus: 0, model: "" },
];

interface PodShape extends Weighted {
  readonly gpus: number;
  readonly gpuMilli: readonly number[];
  readonly cpuMilli: readonly number[];
  readonly memoryMib: readonly number[];
}

const WHOLE = [1000];
const POD_SHAPES: readonly PodShape[] = [
  {
    weight: 13,
    gpus: 0,
    gpuMilli: [0],
    cpuMilli: [2000, 4000, 8000, 16000, 32000],
    memoryMib: [4096, 16384, 32768, 65536],
  },
  {
    weight: 38,
    gpus: 1,
    gpuMilli: [150, 250, 350, 450, 500, 650, 800],
    cpuMilli: [2500, 3500, 6000, 9000],
    memoryMib: [6144, 12288, 20480, 30720],
  },
  {
    weight: 48,
    gpus: 1,
    gpuMilli: WHOLE,
    cpuMilli: [4000, 8000, 10000, 12000, 14000],
    memoryMib: [16384, 32768, 49152, 57344],
  },
  { weight: 0.5, gpus: 2, gpuMilli: WHOLE, cpuMilli: [16000, 24000], memoryMib: [65536, 98304] },
  { weight: 0.5, gpus: 8, gpuMilli: WHOLE, cpuMilli: [64000, 88000], memoryMib: [262144, 327680] },
];

/**
 * The median lifetime of a pod, and the number of doublings between the shortest and the longest lifetime.
 */
const LIFETIME_MEDIAN_SECONDS = 600;
const LIFETIME_DOUBLINGS = 6;

/** Returns a node list and a pod list as CSV text. They depend only on the size and the seed. */
export function generateOpenbSample(
  size: OpenbSampleSize,
  streams: Pick<RandomStreams, "stream">,
): { readonly nodeList: string; readonly podList: string } {
  return {
    nodeList: nodeList(size, streams.stream("openb-sample/nodes")),
    podList: podList(size, streams.stream("openb-sample/pods")),
  };
}

function nodeList(size: OpenbSampleSize, random: RandomStream): string {
  const lines = ["sn,cpu_milli,memory_mib,gpu,model"];
  for (let n = 0; n < size.nodes; n++) {
    const shape = choose(NODE_SHAPES, random);
    lines.push(
      [
        `sample-node-${digits(n)}`,
        shape.cpuCores * 1000,
        shape.memoryGib * 1024,
        shape.gpus,
        shape.model,
      ].join(","),
    );
  }
  return `${lines.join("\n")}\n`;
}

function podList(size: OpenbSampleSize, random: RandomStream): string {
  const lines = [
    "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,creation_time,deletion_time,scheduled_time",
  ];
  const creations = Array.from({ length: size.pods }, () => Math.floor(random.uniform() * size.spanSeconds));
  creations.sort((a, b) => a - b);
  for (const [n, creation] of creations.entries()) {
    const shape = choose(POD_SHAPES, random);
    const spec = shape.gpus === 1 && random.uniform() < 0.1 ? "T4" : "";
    const wait = Math.floor(random.uniform() * 5);
    const lifetime = Math.max(
      1,
      Math.round(LIFETIME_MEDIAN_SECONDS * approximateExp2((random.uniform() - 0.5) * LIFETIME_DOUBLINGS)),
    );
    const cells = [
      `sample-pod-${digits(n)}`,
      pick(shape.cpuMilli, random),
      pick(shape.memoryMib, random),
      shape.gpus,
      pick(shape.gpuMilli, random),
      spec,
      random.uniform() < 0.6 ? "LS" : "BE",
      "Succeeded",
      creation,
      creation + wait + lifetime,
      creation + wait,
    ];
    lines.push(cells.join(","));
  }
  return `${lines.join("\n")}\n`;
}

/**
 * Approximates 2^x by interpolating linearly between integer powers. Unlike Math.pow, it gives the same bits
 * on every Node.js version.
 */
function approximateExp2(x: number): number {
  const whole = Math.floor(x);
  const scale = whole >= 0 ? 2 ** whole : 1 / 2 ** -whole;
  return scale * (1 + (x - whole));
}

function choose<Choice extends Weighted>(choices: readonly Choice[], random: RandomStream): Choice {
  let left = random.uniform() * choices.reduce((sum, { weight }) => sum + weight, 0);
  for (const choice of choices) {
    left -= choice.weight;
    if (left < 0) return choice;
  }
  return choices[choices.length - 1] as Choice;
}

function pick(values: readonly number[], random: RandomStream): number {
  return values[random.below(values.length)] as number;
}

function digits(n: number): string {
  return String(n).padStart(4, "0");
}
