/** Helpers for typed arrays that grow. */

/** Returns a longer copy, padded with zeros. */
export function withLength<T extends Float64Array | Int32Array | Uint16Array>(column: T, length: number): T {
  const longer = new (column.constructor as new (length: number) => T)(length);
  longer.set(column);
  return longer;
}
