/** So many values are first counted by their leading bits. */
const MANY = 16;
const BUCKET_BITS = 6;
/** By bucket, of the last call. */
const SIZES = new Int32Array(1 << BUCKET_BITS);

/** The k-th smallest of the first `count` whole numbers from 0 to `below`, which come in any order, each once, and change places. */
export function kthSmallest(values: Int32Array, count: number, k: number, below: number): number {
  return count < MANY ? select(values, count, k) : selectInBucket(values, count, k, below);
}

function selectInBucket(values: Int32Array, count: number, k: number, below: number): number {
  const shift = Math.max(0, 32 - Math.clz32(below) - BUCKET_BITS);
  const sizes = SIZES.fill(0);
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

/** Hoare's quickselect among the first `count`. */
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
