/**
 * Go's 64-bit integer arithmetic on doubles that hold integers. The quotient of two integers below 2^53 is
 * correctly rounded, so truncating it gives the exact integer quotient. Only products need special care.
 */

/**
 * Returns a * b / c, truncated toward zero like Go's int64. It is exact even if a * b exceeds 2^53. c must
 * not be 0.
 */
export function multiplyDivide(a: number, b: number, c: number): number {
  const product = a * b;
  if (product <= Number.MAX_SAFE_INTEGER && product >= Number.MIN_SAFE_INTEGER)
    return Math.trunc(product / c);
  return Number((BigInt(a) * BigInt(b)) / BigInt(c));
}
