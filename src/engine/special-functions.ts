/**
 * Special functions for the distributions and the statistics. They use only `Math.exp`, `log`, `log1p`,
 * `expm1` and `sqrt`, for which V8 ships its own fdlibm port, so results are bit-identical on every Node
 * version and machine.
 */
import { assert } from "../base/assert.ts";

const EPSILON = 1e-16;
const SMALLEST = 1e-300;
const ITERATIONS_MAX = 100_000;

/**
 * Lanczos coefficients for g = 7, n = 9, as tabulated by P. Godfrey. The relative error of Γ is about 1e-15.
 */
const LANCZOS = [
  0.9999999999998099, 676.5203681218851, -1259.1392167224028, 771.3234287776531, -176.6150291621406,
  12.507343278686905, -0.13857109526572012, 9.984369578019572e-6, 1.5056327351493116e-7,
] as const;

/** ln Γ(x) for x > 0, by Lanczos' approximation (C. Lanczos, SIAM J. Numer. Anal. B 1, 1964). */
export function logGamma(x: number): number {
  assert(x > 0, "logGamma needs a positive argument");
  // Use Γ(x) = Γ(x + 1) / x to stay in the range where the series is accurate.
  if (x < 0.5) return logGamma(x + 1) - Math.log(x);
  const z = x - 1;
  let sum: number = LANCZOS[0];
  for (let i = 1; i < LANCZOS.length; i++) sum += (LANCZOS[i] as number) / (z + i);
  const t = z + 7.5;
  return 0.5 * Math.log(2 * Math.PI) + (z + 0.5) * Math.log(t) - t + Math.log(sum);
}

/** The regularised incomplete gamma functions: `lower` = P(shape, x) and `upper` = Q(shape, x) = 1 − P. */
export function incompleteGamma(shape: number, x: number): { lower: number; upper: number } {
  if (x <= 0) return { lower: 0, upper: 1 };
  if (x === Number.POSITIVE_INFINITY) return { lower: 1, upper: 0 };
  const front = Math.exp(shape * Math.log(x) - x - logGamma(shape));
  if (x < shape + 1) {
    const lower = Math.min(1, front * lowerGammaSeries(shape, x));
    return { lower, upper: 1 - lower };
  }
  const upper = Math.min(1, front * upperGammaFraction(shape, x));
  return { lower: 1 - upper, upper };
}

/** The series Σ x^n / (a (a+1) … (a+n)), which is DLMF 8.7.1 divided by x^a e^−x. */
function lowerGammaSeries(shape: number, x: number): number {
  let term = 1 / shape;
  let sum = term;
  for (let n = 1; n < ITERATIONS_MAX; n++) {
    term *= x / (shape + n);
    sum += term;
    if (term < sum * EPSILON) return sum;
  }
  return sum;
}

/**
 * The continued fraction DLMF 8.9.2 divided by x^a e^−x, evaluated by the modified Lentz method (Thompson and
 * Barnett, 1986).
 */
function upperGammaFraction(shape: number, x: number): number {
  let b = x + 1 - shape;
  let c = 1 / SMALLEST;
  let d = 1 / b;
  let h = d;
  for (let i = 1; i < ITERATIONS_MAX; i++) {
    const a = -i * (i - shape);
    b += 2;
    d = 1 / nonZero(a * d + b);
    c = nonZero(b + a / c);
    const factor = d * c;
    h *= factor;
    if (Math.abs(factor - 1) < 1e-15) return h;
  }
  return h;
}

/**
 * Returns the x at which P(shape, x) = u, for 0 ≤ u < 1. It applies Newton's method to the smaller of P and
 * Q, and bisects whenever a step leaves the bracket.
 *
 * |P(shape, x) − u| is below 1e-12 for shapes from 0.05 to 100. For shapes up to 10,000 it is below 1e-10,
 * less than half a step of a 32-bit uniform number; a test checks this. For smaller shapes, a result below
 * 1e-308 becomes 0.
 */
export function inverseLowerGamma(shape: number, u: number): number {
  if (u <= 0) return 0;
  if (u >= 1) return Number.POSITIVE_INFINITY;
  const logScale = logGamma(shape);
  let low = 0;
  let high = Number.POSITIVE_INFINITY;
  let x = gammaGuess(shape, u);
  for (let i = 0; i < 200; i++) {
    if (x === 0) return 0;
    const { lower, upper } = incompleteGamma(shape, x);
    const error = u <= 0.5 ? lower - u : 1 - u - upper;
    if (error === 0) return x;
    if (error > 0) high = x;
    else low = x;
    const density = Math.exp((shape - 1) * Math.log(x) - x - logScale);
    let next = x - error / density;
    if (!(next > low && next < high)) next = high === Number.POSITIVE_INFINITY ? 2 * x : (low + high) / 2;
    if (Math.abs(next - x) <= 2e-15 * x) return next;
    x = next;
  }
  return x;
}

/**
 * The initial guess: the Wilson–Hilferty approximation (1931) or, for small results, the first term of the
 * series, P ≈ x^a / Γ(a+1).
 */
function gammaGuess(shape: number, u: number): number {
  const small = Math.exp((Math.log(u) + logGamma(shape + 1)) / shape);
  if (shape < 1 || small < 0.2 * (shape + 1)) return small;
  const ninth = 1 / (9 * shape);
  const root = 1 - ninth + normalQuantile(u) * Math.sqrt(ninth);
  return root > 0 ? shape * root * root * root : small;
}

/**
 * The regularised incomplete beta function I_x(a, b), from the continued fraction DLMF 8.17.22 by Lentz's
 * method.
 */
export function incompleteBeta(a: number, b: number, x: number): number {
  if (x <= 0) return 0;
  if (x >= 1) return 1;
  // The fraction converges quickly below the mean. Above it, use I_x(a, b) = 1 − I_(1−x)(b, a).
  if (x > (a + 1) / (a + b + 2)) return 1 - incompleteBeta(b, a, 1 - x);
  const front = Math.exp(
    logGamma(a + b) - logGamma(a) - logGamma(b) + a * Math.log(x) + b * Math.log1p(-x) - Math.log(a),
  );
  let c = 1;
  let d = 1 / nonZero(1 - ((a + b) * x) / (a + 1));
  let h = d;
  for (let m = 1; m < ITERATIONS_MAX; m++) {
    const even = (m * (b - m) * x) / ((a + 2 * m - 1) * (a + 2 * m));
    d = 1 / nonZero(1 + even * d);
    c = nonZero(1 + even / c);
    h *= d * c;
    const odd = (-(a + m) * (a + b + m) * x) / ((a + 2 * m) * (a + 2 * m + 1));
    d = 1 / nonZero(1 + odd * d);
    c = nonZero(1 + odd / c);
    const factor = d * c;
    h *= factor;
    if (Math.abs(factor - 1) < 1e-15) break;
  }
  return front * h;
}

/** Replaces a divisor near zero with a tiny value, as Lentz's method requires. */
function nonZero(value: number): number {
  return Math.abs(value) < SMALLEST ? SMALLEST : value;
}

/** Polynomial coefficients, highest power first. */
type Coefficients = readonly [number, number, number, number, number, number, number, number];

// The coefficients of Wichura's algorithm AS 241, which `normalQuantile` implements.
const CENTRE_TOP: Coefficients = [
  2509.0809287301227, 33430.57558358813, 67265.7709270087, 45921.95393154987, 13731.69376550946,
  1971.5909503065513, 133.14166789178438, 3.3871328727963665,
];
const CENTRE_BOTTOM: Coefficients = [
  5226.495278852854, 28729.085735721943, 39307.89580009271, 21213.794301586597, 5394.196021424751,
  687.1870074920579, 42.31333070160091, 1,
];
const MIDDLE_TOP: Coefficients = [
  0.0007745450142783414, 0.022723844989269184, 0.2417807251774506, 1.2704582524523684, 3.6478483247632045,
  5.769497221460691, 4.630337846156546, 1.4234371107496835,
];
const MIDDLE_BOTTOM: Coefficients = [
  1.0507500716444169e-9, 0.0005475938084995345, 0.015198666563616457, 0.14810397642748008, 0.6897673349851,
  1.6763848301838038, 2.053191626637759, 1,
];
const TAIL_TOP: Coefficients = [
  2.0103343992922881e-7, 2.7115555687434876e-5, 0.0012426609473880784, 0.026532189526576124,
  0.29656057182850487, 1.7848265399172913, 5.463784911164114, 6.657904643501103,
];
const TAIL_BOTTOM: Coefficients = [
  2.0442631033899397e-15, 1.421511758316446e-7, 1.8463183175100548e-5, 0.0007868691311456133,
  0.014875361290850615, 0.1369298809227358, 0.599832206555888, 1,
];

/**
 * The standard normal distribution's inverse: M. J. Wichura, algorithm AS 241 (PPND16), Applied Statistics 37 (1988).
 * Relative error about 1e-16. −Infinity at 0, Infinity at 1.
 */
export function normalQuantile(u: number): number {
  const q = u - 0.5;
  if (Math.abs(q) > 0.425) return normalTailQuantile(u);
  const r = 0.180625 - q * q;
  return (q * polynomial(CENTRE_TOP, r)) / polynomial(CENTRE_BOTTOM, r);
}

function normalTailQuantile(u: number): number {
  if (u <= 0) return Number.NEGATIVE_INFINITY;
  if (u >= 1) return Number.POSITIVE_INFINITY;
  const q = u - 0.5;
  const r = Math.sqrt(-Math.log(q < 0 ? u : 1 - u));
  const tail =
    r <= 5
      ? polynomial(MIDDLE_TOP, r - 1.6) / polynomial(MIDDLE_BOTTOM, r - 1.6)
      : polynomial(TAIL_TOP, r - 5) / polynomial(TAIL_BOTTOM, r - 5);
  return q < 0 ? -tail : tail;
}

/**
 * Evaluates a polynomial by Horner's rule. It is unrolled because a loop or destructuring takes three times
 * as long.
 */
function polynomial(of: Coefficients, x: number): number {
  return (
    ((((((of[0] * x + of[1]) * x + of[2]) * x + of[3]) * x + of[4]) * x + of[5]) * x + of[6]) * x + of[7]
  );
}
