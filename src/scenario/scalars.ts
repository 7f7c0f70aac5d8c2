/**
 * The schemas and parsers of the scalar values and distributions in a scenario. Values are written as in
 * Kubernetes. They are parsed to whole microseconds, rates per second, fractions and exact quantities.
 */

import { z } from "zod";
import { assert, present } from "../base/assert.ts";
import { formatSubject, isPlacedStore, parseSubject } from "../base/metrics/subject.ts";
import { NAME_PATTERN } from "../base/name-pattern.ts";
import { parseQuantity, QUANTITY_EXPECTED, type Quantity } from "../base/units/quantity.ts";
import {
  compactDuration,
  DURATION_EXPECTED,
  DURATION_LIMIT,
  isTooLong,
  type Micros,
  parseDuration,
} from "../base/units/time.ts";
import type { Variate } from "../base/units/variate.ts";
import { logNormalOf } from "../engine/variates.ts";
import { exactlyOne, keysGiven } from "./fields.ts";

/** For editors, which cannot call `parseDuration`: numbers that are each followed by a word. */
const DURATION_PARTS = "[.]?(([0-9]+([.,][0-9]*)?)[ -]?[^-+0-9.,%/ ][^-+0-9,%/]*)+";
const POSITIVE_RATE_PATTERN = /^(?=.*[1-9])([0-9]+(\.[0-9]+)?|\.[0-9]+)\/(s|m|min|h|d)$/;
const RATE_PATTERN = /^([0-9]+(?:\.[0-9]+)?|\.[0-9]+)\/(s|m|min|h|d)$/;
const BANDWIDTH_PATTERN = /^(?=.*[1-9])([0-9]+(?:\.[0-9]+)?)([kKMGT]?)(bit\/s|bps|B\/s)$/;
const SIZE_PATTERN = /^(?=.*[1-9])([0-9]+(?:\.[0-9]+)?)(?:([kKMGTP]?)B|([KMGTP])iB?)$/;
const GROWTH_PATTERN = new RegExp(`${SIZE_PATTERN.source.slice(0, -1)}/(s|m|min|h|d)$`);
const PERCENT_PATTERN = /^(100(\.0+)?|[0-9]{1,2}(\.[0-9]+)?)%$/;
const QUANTITY_PATTERN = /^\+?([0-9]+(\.[0-9]*)?|\.[0-9]+)(Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]+|[numkMGTPE]?)$/;
const REFERENCE_PATTERN = /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

const FRACTION_EXPECTED = 'expected a fraction between 0 and 1, or a percentage such as "99.5%"';
const NAME_EXPECTED = 'expected a name of lower-case letters, digits, "-" and "."';

/** A string that must match `pattern`. Any other value gets the same error message. */
function text(pattern: RegExp, error: string) {
  return z.string({ error }).regex(pattern, { error, abort: true });
}

/** The result is in Go's syntax, because a value can be copied into a manifest or a flag. */
function durationText(error: string, isAllowed: (us: Micros) => boolean) {
  const isValid = (input: string): boolean => {
    const us = parseDuration(input);
    return us !== undefined && !/^\s*[-+]/.test(input) && isAllowed(us);
  };
  return z
    .string({ error })
    .refine((input) => !isTooLong(input), { error: `expected ${DURATION_LIMIT}`, abort: true })
    .refine(isValid, { error, abort: true })
    .overwrite(compactDuration);
}

/** A duration of at least 0. */
export const duration = durationText(`expected ${DURATION_EXPECTED}`, () => true).meta({
  title: "duration",
  pattern: `^(0|${DURATION_PARTS})$`,
});

/** A duration of at least one microsecond. */
export const positiveDuration = durationText(`expected ${DURATION_EXPECTED}, above 0`, (us) => us > 0).meta({
  title: "duration above 0",
  pattern: `^(?=.*[1-9])${DURATION_PARTS}$`,
});

export const rate = text(RATE_PATTERN, 'expected a rate such as "300/s", "6/min" or "20/h"').meta({
  title: "rate",
});

export const positiveRate = text(
  POSITIVE_RATE_PATTERN,
  'expected a rate above 0 such as "300/s", "6/min" or "20/h"',
).meta({ title: "rate above 0" });

export const bandwidth = text(
  BANDWIDTH_PATTERN,
  'expected a bandwidth above 0 such as "1Gbit/s", "100Mbit/s" or "125MB/s"',
).meta({ title: "bandwidth" });

export const byteSize = text(SIZE_PATTERN, 'expected a size above 0 such as "2TB", "500Gi" or "200B"').meta({
  title: "size",
});

export const sizeOrPercent = text(
  new RegExp(`${SIZE_PATTERN.source}|${PERCENT_PATTERN.source}`),
  'expected a size such as "40Gi", or a percentage such as "40%"',
).meta({ title: "size or percentage" });

export const growthRate = text(
  GROWTH_PATTERN,
  'expected a size per time such as "100Mi/h", "2GB/d" or "1Mi/s"',
).meta({
  title: "size per time",
});

/** A fraction from 0 to 1, written as a number or a percentage. */
export const fraction = z
  .union(
    [
      z.number().min(0, { error: FRACTION_EXPECTED }).max(1, { error: FRACTION_EXPECTED }),
      text(PERCENT_PATTERN, FRACTION_EXPECTED),
    ],
    { error: FRACTION_EXPECTED },
  )
  .meta({ title: "fraction" });

const UTILISATION_EXPECTED = 'expected a percentage such as "60%", or a number from 0 to 1';

/** A fraction that can exceed 100 %, but only as a percentage, so that `60` is not taken for 6,000 %. */
export const utilisation = z
  .union(
    [
      z.number().min(0, { error: UTILISATION_EXPECTED }).max(1, { error: UTILISATION_EXPECTED }),
      text(/^[0-9]{1,5}(\.[0-9]+)?%$/, UTILISATION_EXPECTED),
    ],
    { error: UTILISATION_EXPECTED },
  )
  .meta({ title: "fraction" });

/** A Kubernetes quantity of at least 0. */
export const quantity = z
  .union(
    [
      z.number().min(0, { error: `expected ${QUANTITY_EXPECTED}` }),
      text(QUANTITY_PATTERN, `expected ${QUANTITY_EXPECTED}`),
    ],
    { error: `expected ${QUANTITY_EXPECTED}` },
  )
  .meta({ title: "quantity" });

/** A Kubernetes-style name of lower-case letters, digits, "-" and ".". */
const SEED_EXPECTED = "expected text or a whole number";
/** For a fraction, zod reports the error of the only alternative that takes numbers, instead of that of the union. */
export const seed = z.union([z.string(), z.int(SEED_EXPECTED)], SEED_EXPECTED);

export const name = text(NAME_PATTERN, NAME_EXPECTED).meta({ title: "name" });

/** The name of a rack, centre or site. It is a label value, so it may have capitals, as in `EU-MADRID-1-AD-1`. */
export const locationName = text(
  /^[A-Za-z0-9]([-A-Za-z0-9._]*[A-Za-z0-9])?$/,
  'expected a name of letters, digits, "-", "_" and "."',
).meta({ title: "name" });

/** A policy's name may contain capital letters, because it is often the name of a plugin. */
export const policyName = text(
  /^[A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?$/,
  'expected a name of letters, digits, "-" and "."',
).meta({ title: "name" });

/** The path of a request, without the query string. */
export const urlPath = text(/^\/[^?#\s]*$/, 'expected a path that begins with "/"').meta({
  title: "URL path",
});

/** `namespace/name`, or a name in the namespace `default`. */
export const namespacedName = text(REFERENCE_PATTERN, 'expected "namespace/name"').meta({
  title: "namespace/name",
});

/**
 * `kind/namespace/name`, as workloads are named in the results, or `kind/name` in the namespace `default`.
 */
export const workloadReference = text(
  /^[a-z]+\/([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/,
  'expected "kind/namespace/name", such as "deployment/shop/web"',
).meta({ title: "kind/namespace/name" });

/** Adds the namespace `default` to a workload reference that has none. */
export function fullReference(input: string): string {
  return isPlacedStore(input) ? input : formatSubject({ namespace: "default", ...parseSubject(input) });
}

/** The schema title that marks a field as a file path, so that `mapPaths` can find such fields. */
export const FILE_PATH_TITLE = "path";

/** A path, relative to the scenario file. */
export const path = z
  .string({ error: "expected a path, relative to this file" })
  .min(1, { error: "expected a path, relative to this file" })
  .meta({ title: FILE_PATH_TITLE });

export function wholeNumber(min: number, max?: number) {
  const error = `expected a whole number ${max === undefined ? `of at least ${min}` : `from ${min} to ${max}`}`;
  const schema = z.int({ error }).min(min, { error });
  return max === undefined ? schema : schema.max(max, { error });
}

export function positiveNumber() {
  const error = "expected a number above 0";
  return z.number({ error }).gt(0, { error });
}

const uniform = z
  .strictObject({ min: duration, max: duration })
  .refine((value) => durationUs(value.min) <= durationUs(value.max), {
    error: "expected min to be at most max",
  });

const logNormal = z
  .strictObject({
    median: positiveDuration.optional(),
    p90: positiveDuration.optional(),
    p99: positiveDuration.optional(),
    sigma: z.number().min(0).optional(),
    mean: positiveDuration.optional(),
    sd: duration.optional(),
  })
  .refine((value) => LOG_NORMAL_FORMS.includes(keysGiven(value).sort().join("+")), {
    error: "expected median with one of p90, p99 and sigma, or mean with sd",
  })
  .refine((value) => highPercentileUs(value) >= durationUs(value.median ?? "0"), {
    error: "expected the percentile to be at least the median",
  });

const LOG_NORMAL_FORMS = ["median+p90", "median+p99", "median+sigma", "mean+sd"];

function highPercentileUs(value: {
  readonly p90?: string | undefined;
  readonly p99?: string | undefined;
}): number {
  const input = value.p99 ?? value.p90;
  return input === undefined ? Number.POSITIVE_INFINITY : durationUs(input);
}

const pareto = z
  .strictObject({ shape: positiveNumber(), min: positiveDuration, max: positiveDuration })
  .refine((value) => durationUs(value.min) < durationUs(value.max), {
    error: "expected min to be below max",
  });

const gamma = z
  .strictObject({
    shape: positiveNumber().max(10_000),
    scale: positiveDuration.optional(),
    mean: positiveDuration.optional(),
  })
  .refine((value) => (value.scale === undefined) !== (value.mean === undefined), {
    error: "expected shape with one of scale and mean",
  });

const distributionObject = exactlyOne({
  uniform: uniform.describe("A uniform distribution between `min` and `max`.").optional(),
  exponential: z
    .strictObject({ mean: positiveDuration })
    .describe("An exponential distribution with the given mean.")
    .optional(),
  logNormal: logNormal
    .describe(
      "A log-normal distribution. Give `median` with one of `p90`, `p99` and `sigma` (the standard deviation of the logarithm). Alternatively, give `mean` with `sd` (the standard deviation).",
    )
    .optional(),
  weibull: z
    .strictObject({ shape: positiveNumber(), scale: positiveDuration })
    .describe(
      "A Weibull distribution. A shape below 1 models early failures, and a shape above 1 models wear.",
    )
    .optional(),
  pareto: pareto.describe("A bounded Pareto distribution, whose heavy tail ends at `max`.").optional(),
  gamma: gamma
    .describe(
      "A gamma distribution. Give `shape` with either `scale` or `mean`. A whole-number shape gives an Erlang distribution.",
    )
    .optional(),
  empirical: z
    .array(duration)
    .min(1)
    .describe("A list of durations, each of which is equally likely.")
    .optional(),
});

/** A duration, or a distribution of durations. */
export const distribution = z
  .union([duration, distributionObject], {
    error: `expected ${DURATION_EXPECTED}, or a distribution such as {uniform: {min: 1s, max: 3s}}`,
  })
  .meta({ id: "Distribution" });

export type DistributionSpec = z.infer<typeof distribution>;

/** Converts a validated duration to whole microseconds. */
export function durationUs(input: string): Micros {
  return present(parseDuration(input), `the schema accepted ${input} as a duration`);
}

const SECONDS_PER: Readonly<Record<string, number>> = { s: 1, m: 60, min: 60, h: 3_600, d: 86_400 };

/** Converts a validated rate to events per second. */
export function ratePerSecond(input: string): number {
  const found = present(RATE_PATTERN.exec(input), `the schema accepted ${input} as a rate`);
  return Number(found[1]) / present(SECONDS_PER[found[2] ?? ""], "a rate's unit is known");
}

const DECIMAL_PREFIXES: Readonly<Record<string, number>> = {
  k: 1e3,
  K: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
};

/** Converts a validated size to bytes. */
export function bytesOf(input: string): number {
  const [, amount, decimal = "", binary] = present(
    SIZE_PATTERN.exec(input),
    `the schema accepted ${input} as a size`,
  );
  if (binary === undefined) return Number(amount) * (DECIMAL_PREFIXES[decimal] ?? 1);
  return [..."KMGTP".slice(0, "KMGTP".indexOf(binary) + 1)].reduce((bytes) => bytes * 1024, Number(amount));
}

/** Converts a validated size per time to bytes per second. */
export function growthPerSecondOf(input: string): number {
  const [size = "", unit] = input.split("/");
  return bytesOf(size) * ratePerSecond(`1/${unit}`);
}

/** Converts a validated bandwidth to bytes per second. */
export function bytesPerSecondOf(input: string): number {
  const [, amount, prefix = "", unit] = present(
    BANDWIDTH_PATTERN.exec(input),
    `the schema accepted ${input} as a bandwidth`,
  );
  return (Number(amount) * (DECIMAL_PREFIXES[prefix] ?? 1)) / (unit === "B/s" ? 1 : 8);
}

/** Converts a validated number or percentage to a fraction from 0 to 1. */
export function fractionOf(input: number | string): number {
  return typeof input === "number" ? input : Number(input.slice(0, -1)) / 100;
}

/** Converts a validated quantity to an exact number of nano-units. */
export function quantityOf(input: number | string): Quantity {
  return present(parseQuantity(String(input)), `the schema accepted ${input} as a quantity`);
}

/** Converts a validated duration or distribution to a random variate in microseconds. */
export function variateUs(input: DistributionSpec): Variate {
  if (typeof input === "string") return { kind: "constant", value: durationUs(input) };
  const { uniform, exponential, logNormal, weibull, pareto, gamma, empirical } = input;
  if (uniform !== undefined)
    return { kind: "uniform", min: durationUs(uniform.min), max: durationUs(uniform.max) };
  if (exponential !== undefined) return { kind: "exponential", mean: durationUs(exponential.mean) };
  if (logNormal !== undefined) return logNormalUs(logNormal);
  if (weibull !== undefined)
    return { kind: "weibull", shape: weibull.shape, scale: durationUs(weibull.scale) };
  if (pareto !== undefined) {
    return {
      kind: "boundedPareto",
      shape: pareto.shape,
      min: durationUs(pareto.min),
      max: durationUs(pareto.max),
    };
  }
  if (gamma !== undefined) {
    const scale =
      gamma.scale === undefined ? durationUs(gamma.mean ?? "0") / gamma.shape : durationUs(gamma.scale);
    return { kind: "gamma", shape: gamma.shape, scale };
  }
  assert(empirical !== undefined, "a distribution has exactly one form");
  return { kind: "empirical", values: empirical.map(durationUs).sort((a, b) => a - b) };
}

function logNormalUs(parameters: z.infer<typeof logNormal>): Variate {
  const { median, p90, p99, sigma, mean, sd } = parameters;
  if (mean !== undefined) return logNormalOf({ mean: durationUs(mean), sd: durationUs(sd ?? "0") });
  const medianUs = durationUs(median ?? "0");
  if (sigma !== undefined) return { kind: "logNormal", mu: Math.log(medianUs), sigma };
  if (p99 !== undefined) return logNormalOf({ median: medianUs, p99: durationUs(p99) });
  return logNormalOf({ median: medianUs, p90: durationUs(p90 ?? "0") });
}

export const poolName = z.string().regex(/^[^/]+\/[^/]+$/, { error: 'expected "centre/pool"' });
