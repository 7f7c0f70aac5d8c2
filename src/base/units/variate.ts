/** Probability distributions as plain data. engine/variates.ts samples them. */

/** A distribution. Its parameters have the unit of the field that holds it. */
export type Variate =
  | { readonly kind: "constant"; readonly value: number }
  | { readonly kind: "uniform"; readonly min: number; readonly max: number }
  | { readonly kind: "exponential"; readonly mean: number }
  | { readonly kind: "weibull"; readonly shape: number; readonly scale: number }
  /** The log-normal distribution exp(Normal(mu, sigma)). `mu` is the logarithm of its median. */
  | { readonly kind: "logNormal"; readonly mu: number; readonly sigma: number }
  | { readonly kind: "boundedPareto"; readonly shape: number; readonly min: number; readonly max: number }
  /** This is an Erlang distribution if `shape` is a whole number. */
  | { readonly kind: "gamma"; readonly shape: number; readonly scale: number }
  /** Picks one of `values`, which are ascending. Without `weights`, all are equally likely. */
  | { readonly kind: "empirical"; readonly values: readonly number[]; readonly weights?: readonly number[] };
