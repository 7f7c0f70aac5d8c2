/** Boxes over what is in use on nodes, in rows of numbers: the low corner by axis, then the high one. */
import { Axis, Branch, Entry, Share } from "./layout.js";

/** The smallest box around `count` entries in a row. Around none it has no point, and room for no pod. */
export function enclose(
  boxes: Int32Array,
  at: number,
  entries: Int32Array,
  from: number,
  count: number,
): void {
  const end = from + count * Entry.Size;
  for (let axis = 0; axis < Axis.Count; axis++) {
    let low = 2 * Share.All;
    let high = -1;
    for (let i = from + axis; i < end; i += Entry.Size) {
      const value = entries[i] as number;
      if (value < low) low = value;
      if (value > high) high = value;
    }
    boxes[at + axis] = low;
    boxes[at + Branch.High + axis] = high;
  }
}

/** Widens the box for a point; false where it had it already. */
export function extend(boxes: Int32Array, at: number, points: Int32Array, point: number): boolean {
  let isWider = false;
  for (let axis = 0; axis < Axis.Count; axis++) {
    const value = points[point + axis] as number;
    const low = boxes[at + axis] as number;
    const high = boxes[at + Branch.High + axis] as number;
    if (value >= low && value <= high) continue;
    if (value < low) boxes[at + axis] = value;
    if (value > high) boxes[at + Branch.High + axis] = value;
    isWider = true;
  }
  return isWider;
}

/** The smallest box around two others; false where it was that already. */
export function unite(boxes: Int32Array, at: number, first: number, second: number): boolean {
  let changes = 0;
  for (let low = 0, high = Branch.High; low < Axis.Count; low++, high++) {
    const least = smaller(boxes[first + low] as number, boxes[second + low] as number);
    const most = larger(boxes[first + high] as number, boxes[second + high] as number);
    changes |= (least ^ (boxes[at + low] as number)) | (most ^ (boxes[at + high] as number));
    boxes[at + low] = least;
    boxes[at + high] = most;
  }
  return changes !== 0;
}

/** By signs, for a guess would be wrong half of the time. */
const smaller = (a: number, b: number): number => (b + ((a - b) & ((a - b) >> 31))) | 0;
const larger = (a: number, b: number): number => (a - ((a - b) & ((a - b) >> 31))) | 0;

/** Might the box be smaller without this point, which is not its only one? */
export function isOnBorder(boxes: Int32Array, at: number, points: Int32Array, point: number): boolean {
  for (let axis = 0; axis < Axis.Count; axis++) {
    const value = points[point + axis] as number;
    // A side without length stays as it is.
    if ((value === boxes[at + axis]) !== (value === boxes[at + Branch.High + axis])) return true;
  }
  return false;
}

/** Is the same in use on all nodes in the box? */
export function isPoint(boxes: Int32Array, at: number): boolean {
  for (let axis = 0; axis < Axis.Count; axis++)
    if (boxes[at + axis] !== boxes[at + Branch.High + axis]) return false;
  return true;
}
