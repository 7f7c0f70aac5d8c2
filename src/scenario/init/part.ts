/** The interface between a generated scenario and the files in `parts/`, which each decide one concern. */
import { isMapping } from "../../base/units/plain-data.ts";
import type { ScenarioFields } from "../schema/scenario.ts";
import type { ClusterFacts } from "./facts.ts";

/** A guess that a part has made. */
export interface Guess {
  readonly text: string;
  /** How to settle it. */
  readonly advice?: string;
  readonly decidesResult?: true;
  readonly unexplained?: true;
  readonly missed?: true;
  /** The names of missing parts of charts or overlays. */
  readonly ignores?: string[];
  /** The path below `spec` at which the user can correct it. */
  readonly field?:
    | keyof ScenarioFields
    | `workload.${keyof NonNullable<ScenarioFields["workload"]>}`
    | `${"applications" | "autoscaling" | "controlPlane" | "network" | "topology"}.${string}`
    | `${"actors" | "data" | "failures" | "objectives" | "workload.load" | "workload.traffic"}[${string}`;
  /** The value of `field` that the user must replace. */
  readonly placeholder?: string | number | boolean | Readonly<Record<string, unknown>>;
}

/** How a value is written. */
export interface Format {
  readonly isOneLine?: true;
  /** Equal values with the same anchor are written once, so that one edit changes them all. */
  readonly anchor?: string;
  /** Lines of comment below an item of a list. */
  readonly notes?: readonly string[];
}

/** What one concern adds to the scenario. */
export interface Contribution {
  readonly spec?: ScenarioFields;
  /** A comment for each path below `spec`, such as `workload.timings` or `workload.calls[2]`. */
  readonly comments?: Readonly<Record<string, string>>;
  readonly assumptions?: readonly Guess[];
  /** By the same paths as `comments`. */
  readonly formats?: Readonly<Record<string, Format>>;
}

export type Part = (facts: ClusterFacts) => Contribution;

export function combined(contributions: readonly Contribution[]): Required<Contribution> {
  return {
    spec: mergedFields(...contributions.map(({ spec = {} }) => spec)),
    comments: Object.assign({}, ...contributions.map(({ comments }) => comments)),
    formats: Object.assign({}, ...contributions.map(({ formats }) => formats)),
    assumptions: contributions.flatMap(({ assumptions = [] }) => assumptions),
  };
}

/** Mappings are merged and lists are concatenated. Of other values, the last one counts. */
export function mergedFields(...all: readonly ScenarioFields[]): ScenarioFields {
  return all.reduce(merged, {});
}

function merged<Fields extends object>(base: Fields, added: Fields): Fields {
  const before = new Map<string, unknown>(Object.entries(base));
  const members = Object.entries(added).map(([key, value]) => {
    const old = before.get(key);
    if (isMapping(old) && isMapping(value)) return [key, merged(old, value)];
    return [key, Array.isArray(old) && Array.isArray(value) ? [...old, ...value] : value];
  });
  return { ...base, ...Object.fromEntries(members) };
}
