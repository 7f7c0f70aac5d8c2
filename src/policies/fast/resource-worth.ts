import { CPU, MEMORY, type PodShape } from "../framework/types.js";
import { Axis, Score } from "./layout.js";

/** What NodeResourcesFit's score makes of cpu and memory for one pod: a weighted mean of shares. */
export interface FitTerm {
  readonly cpuWeight: number;
  readonly memoryWeight: number;
  /** What the pod adds. */
  readonly cpuMilli: number;
  readonly memoryBytes: number;
  /** LeastAllocated; otherwise MostAllocated. */
  readonly prefersFree: boolean;
}

/** What NodeResourcesBalancedAllocation's score looks at for one pod. */
export interface BalanceTerm {
  readonly cpuMilli: number;
  readonly memoryBytes: number;
}

/** What the rules about resources bring in for one pod; what is missing adds nothing. */
export interface WorthTerms {
  fit?: FitTerm | undefined;
  fitWeight?: number;
  balance?: BalanceTerm | undefined;
  balanceWeight?: number;
}

/** Weighted scores have to be whole numbers of 30 bits. */
const MOST_WEIGHT = 2 ** 20;

/** What a node's resources are worth to one pod: whether it fits, and the weighted scores that depend on cpu and memory alone. */
export class ResourceWorth {
  /** Pods of one profile for which it is the same find every node worth as much. */
  readonly key: string;
  /** What the pod asks for; -Infinity where nothing: fits everywhere. */
  readonly cpuMilli: number;
  readonly memoryBytes: number;
  readonly fit: FitTerm;
  readonly fitWeight: number;
  readonly balance: BalanceTerm;
  readonly balanceWeight: number;

  constructor(shape: PodShape, { fit, fitWeight = 0, balance, balanceWeight = 0 }: WorthTerms) {
    this.cpuMilli = shape.requestOf(CPU) || Number.NEGATIVE_INFINITY;
    this.memoryBytes = shape.requestOf(MEMORY) || Number.NEGATIVE_INFINITY;
    this.fit = fit ?? { cpuWeight: 1, memoryWeight: 1, cpuMilli: 0, memoryBytes: 0, prefersFree: true };
    this.fitWeight = fit === undefined ? 0 : fitWeight;
    this.balance = balance ?? { cpuMilli: 0, memoryBytes: 0 };
    this.balanceWeight = balance === undefined ? 0 : balanceWeight;
    const ofFit = [fit?.cpuMilli, fit?.memoryBytes, fit?.cpuWeight, fit?.memoryWeight, fit?.prefersFree];
    const ofBalance = [balance?.cpuMilli, balance?.memoryBytes];
    this.key = [this.cpuMilli, this.memoryBytes, ...ofFit, ...ofBalance].join("/");
  }

  /** Are its weights small enough? Otherwise the plugins score for themselves. */
  get isSearchable(): boolean {
    return this.fitWeight + this.balanceWeight <= MOST_WEIGHT;
  }

  /** `used` as for {@link score}. */
  fits({ cpuMax, memoryMax }: Capacity, used: Float64Array, at: number): boolean {
    return (
      (used[at + Axis.CpuUsed] as number) <= cpuMax - this.cpuMilli &&
      (used[at + Axis.MemoryUsed] as number) <= memoryMax - this.memoryBytes
    );
  }

  /**
   * By the plugins' own arithmetic, of a node that {@link isMeasurable}. `used` has its amounts by axis from `at` on.
   * {@link Score.NoRoom} where the pod does not fit, as into NaN.
   */
  score(capacity: Capacity, used: Float64Array, at: number): number {
    if (!this.fits(capacity, used, at)) return Score.NoRoom;
    const { cpuMax, memoryMax } = capacity;
    const cpuUsed = used[at + Axis.CpuUsed] as number;
    const memoryUsed = used[at + Axis.MemoryUsed] as number;
    const { fit, balance } = this;
    let cpu = Math.min(cpuMax, (used[at + Axis.CpuNonZero] as number) + fit.cpuMilli);
    let memory = Math.min(memoryMax, (used[at + Axis.MemoryNonZero] as number) + fit.memoryBytes);
    if (fit.prefersFree) {
      cpu = cpuMax - cpu;
      memory = memoryMax - memory;
    }
    const ofCpu = ((cpu * Score.Most) / cpuMax) | 0;
    const ofMemory = ((memory * Score.Most) / memoryMax) | 0;
    const mean =
      ((fit.cpuWeight * ofCpu + fit.memoryWeight * ofMemory) / (fit.cpuWeight + fit.memoryWeight)) | 0;
    const cpuShare = Math.min(cpuMax, cpuUsed + balance.cpuMilli) / cpuMax;
    const memoryShare = Math.min(memoryMax, memoryUsed + balance.memoryBytes) / memoryMax;
    const ofBalance = ((1 - Math.abs((cpuShare - memoryShare) / 2)) * Score.Most) | 0;
    return this.fitWeight * mean + this.balanceWeight * ofBalance;
  }
}

/** What nodes have to give. */
export interface Capacity {
  readonly cpuMax: number;
  readonly memoryMax: number;
}

const MOST_AMOUNT = Number.MAX_SAFE_INTEGER / Score.Most;

/** Do shares of what this node has mean anything, and are they exact in doubles (up to 81 TiB)? No other node is searched for. */
export function isMeasurable({ cpuMax, memoryMax }: Capacity): boolean {
  return cpuMax > 0 && memoryMax > 0 && cpuMax < MOST_AMOUNT && memoryMax < MOST_AMOUNT;
}
