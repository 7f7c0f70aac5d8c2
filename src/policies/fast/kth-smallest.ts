/**
 * With at least this many values, `kthSmallest` first counts the values into buckets by their leading bits,
 * and then searches only one bucket.
 */
const MIN_VALUES_FOR_BUCKETS = 16;
const BUCKET_BITS = 6;
/** A reused buffer for the number of values in each bucket. */
const BUCKET_SIZES = new Int32Array(1 << BUCKET_BITS);

/**
 * Returns the k-th smallest (from 0) of the first `count` values, and overwrites them in the process. The
 * values must be distinct integers from 0 to `below`.
 */
export function kthSmallest(values: Int32Array, count: number, k: number, below: number): number {
  return count < MIN_VALUES_FOR_BUCKETS ? select(values, count, k) : selectInBucket(values, count, k, below);
}

function selectInBucket(values: Int32Array, count: number, k: number, below: number): number {
  const shift = Math.max(0, 32 - Math.clz32(below) - BUCKET_BITS);
  const sizes = BUCKET_SIZES.fill(0);
  for (let i = 0; i < count; i++) {
    const bucket = (values[i] as number) >>> shift;
    sizes[bucket] = (sizes[bucket] as number) + 1;
  }
  let bucket = 0;
  let left = k;
  for (; left >= (sizes[bucket] as number); bucket++) left -= sizes[bucket] as number;
  let kept = 0;
  for (let i = 0; i < count; i++) {
    const value = values[i] as number;
    if (value >>> shift === bucket) values[kept++] = value;
  }
  return select(values, kept, left);
}

/** Hoare's quickselect over the first `count` values. */
function select(values: Int32Array, count: number, k: number): number {
  let low = 0;
  let high = count - 1;
  while (low < high) {
    const pivot = values[(low + high) >>> 1] as number;
    let left = low;
    let right = high;
    while (left <= right) {
      while ((values[left] as number) < pivot) left++;
      while ((values[right] as number) > pivot) right--;
      if (left > right) break;
      const swapped = values[left] as number;
      values[left++] = values[right] as number;
      values[right--] = swapped;
    }
    if (k <= right) high = right;
    else if (k >= left) low = left;
    else break;
  }
  return values[k] as number;
}
