/**
 * Bounding boxes for the k-d trees of node usage. A box bounds the CPU and memory usage of a set of cluster
 * nodes. It is stored in an Int32Array as its low corner followed by its high corner, with one value per
 * {@link Axis} in each.
 */
import { Axis, Branch, Entry, Fraction } from "./layout.js";

/**
 * Computes the smallest bounding box around the resource usage of `count` cluster nodes, which are stored
 * consecutively in `entries`. It writes the box to `boxes` at offset `at`. If `count` is 0, the box's minimum
 * usage is set above 100 %, so that searches skip it.
 */
export function enclose(
  boxes: Int32Array,
  at: number,
  entries: Int32Array,
  from: number,
  count: number,
): void {
  const end = from + count * Entry.Size;
  for (let axis = 0; axis < Axis.Count; axis++) {
    let low = 2 * Fraction.All;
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

/**
 * Widens the bounding box at offset `at` to include a point (one node's resource usage). Returns false if the
 * box already contained the point.
 */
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

/**
 * Sets the bounding box at offset `at` to the smallest box that contains the boxes at `first` and `second`.
 * Returns false if it did not change.
 */
export function unite(boxes: Int32Array, at: number, first: number, second: number): boolean {
  let changes = 0;
  for (let low = 0, high = Branch.High; low < Axis.Count; low++, high++) {
    const min = smaller(boxes[first + low] as number, boxes[second + low] as number);
    const max = larger(boxes[first + high] as number, boxes[second + high] as number);
    changes |= (min ^ (boxes[at + low] as number)) | (max ^ (boxes[at + high] as number));
    boxes[at + low] = min;
    boxes[at + high] = max;
  }
  return changes !== 0;
}

/**
 * Branch-free minimum and maximum: `(a - b) >> 31` is all ones if a < b, and 0 otherwise. A branch here would
 * be mispredicted half of the time.
 */
const smaller = (a: number, b: number): number => (b + ((a - b) & ((a - b) >> 31))) | 0;
const larger = (a: number, b: number): number => (a - ((a - b) & ((a - b) >> 31))) | 0;

/**
 * Returns true if the point (one node's resource usage) lies on the border of the bounding box, so that
 * removing it might shrink the box. The box must contain other points too.
 */
export function isOnBorder(boxes: Int32Array, at: number, points: Int32Array, point: number): boolean {
  for (let axis = 0; axis < Axis.Count; axis++) {
    const value = points[point + axis] as number;
    // If the value equals both the minimum and the maximum, the box has no width on this axis and cannot
    // shrink along it.
    if ((value === boxes[at + axis]) !== (value === boxes[at + Branch.High + axis])) return true;
  }
  return false;
}

/** Returns true if all nodes in the bounding box have the same resource usage. */
export function isPoint(boxes: Int32Array, at: number): boolean {
  for (let axis = 0; axis < Axis.Count; axis++)
    if (boxes[at + axis] !== boxes[at + Branch.High + axis]) return false;
  return true;
}
