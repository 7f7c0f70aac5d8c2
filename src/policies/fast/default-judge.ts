/** A {@link ShareJudge}'s two bounds with half of the arithmetic, for the weights that kube-scheduler comes with. */
import { Axis, Branch, Entry, Score, Share } from "./layout.js";
import type { NodeRows } from "./node-rows.js";
import type { Capacity, ResourceWorth } from "./resource-worth.js";
import { ShareJudge, shareOf } from "./share-judge.js";

/** The quickest one that is right for such pods. */
export function judgeFor(worth: ResourceWorth, rows: NodeRows): ShareJudge {
  const { cpuMilli, memoryBytes, fit, fitWeight, balance, balanceWeight } = worth;
  const isDefault =
    fit.prefersFree &&
    [fitWeight, balanceWeight, fit.cpuWeight, fit.memoryWeight].every((weight) => weight === 1) &&
    [fit, balance].every((term) => term.cpuMilli === cpuMilli && term.memoryBytes === memoryBytes);
  return isDefault ? new DefaultJudge(worth, rows) : new ShareJudge(worth, rows);
}

/** Free shares count, all weights are 1, and both terms count the pod for what it needs room for. */
class DefaultJudge extends ShareJudge {
  /** What the pod leaves of an empty node, with the margin; below 0 where it does not fit there. */
  #cpuLeft = 0;
  #memoryLeft = 0;

  protected override turnTo(capacity: Capacity): void {
    super.turnTo(capacity);
    this.#cpuLeft = leftBy(this.worth.cpuMilli, capacity.cpuMax);
    this.#memoryLeft = leftBy(this.worth.memoryBytes, capacity.memoryMax);
  }

  override listHopeful(
    entries: Int32Array,
    from: number,
    count: number,
    least: number,
    scored: Int32Array,
  ): number {
    const cpuLeft = this.#cpuLeft | 0;
    const memoryLeft = this.#memoryLeft | 0;
    const needed = least | 0;
    let end = 0;
    for (let at = from | 0, last = (from + count * Entry.Size) | 0; at < last; at = (at + Entry.Size) | 0) {
      // What is in use never counts for less in the fit term.
      const cpu = (cpuLeft - (entries[at + Axis.CpuUsed] as number)) | 0;
      const memory = (memoryLeft - (entries[(at + Axis.MemoryUsed) | 0] as number)) | 0;
      const sign = (cpu - memory) >> 31;
      const balance = (Share.Even - ((cpu - memory) ^ sign) + sign) >> (Share.Bits + 1);
      const fit = ((cpu >> Share.Bits) + (memory >> Share.Bits)) >> 1;
      scored[end] = at;
      end = (end + (2 & ~((fit + balance - needed) >> 31))) | 0;
    }
    return end;
  }

  /** Both terms together are no more than the lower free share, and all of the balance. */
  override most(branches: Int32Array, at: number): number {
    const cpuLeft = this.#cpuLeft;
    const memoryLeft = this.#memoryLeft;
    const cpu = (cpuLeft - (branches[at + Axis.CpuUsed] as number)) | 0;
    const memory = (memoryLeft - (branches[(at + Axis.MemoryUsed) | 0] as number)) | 0;
    if ((cpu | memory) < 0) return Score.NoRoom;
    const cpuAhead =
      (memoryLeft - (branches[(at + (Branch.High + Axis.MemoryUsed)) | 0] as number) - cpu) | 0;
    const memoryAhead =
      (cpuLeft - (branches[(at + (Branch.High + Axis.CpuUsed)) | 0] as number) - memory) | 0;
    const ofCpu = (cpuLeft - (branches[(at + Axis.CpuNonZero) | 0] as number)) >> Share.Bits;
    const ofMemory = (memoryLeft - (branches[(at + Axis.MemoryNonZero) | 0] as number)) >> Share.Bits;
    // `x & ~(x >> 31)` is x above 0, written out: V8 has a budget for the calls that it replaces by their code.
    const each =
      (((ofCpu & ~(ofCpu >> 31)) + (ofMemory & ~(ofMemory >> 31))) >> 1) +
      ((Share.Even - (cpuAhead & ~(cpuAhead >> 31)) - (memoryAhead & ~(memoryAhead >> 31))) >>
        (Share.Bits + 1));
    const lower = (memory + ((cpu - memory) & ((cpu - memory) >> 31))) >> Share.Bits;
    const over = each - lower - Score.Most;
    return each - (over & ~(over >> 31));
  }
}

function leftBy(asked: number, capacity: number): number {
  return asked > capacity ? -1 : Share.All + Share.Margin - shareOf(asked, capacity);
}
