/** The exponent of a positive number in scientific notation. Unlike Math.log10, it is exact in every engine. */
export function decimalExponent(value: number): number {
  return Number(value.toExponential().split("e")[1]);
}
