/** Compares one simulated run with the ranges of its trial. */
import { mean } from "d3-array";
import type { Prediction } from "./predict.ts";
import type { Trial } from "./recording.ts";

/** A success rate from which a prediction counts as healthy. */
const HEALTHY_SHARE = 0.9;
/** A real repeat misses one lossy trial in six, and a small folder may have few others. */
const AGREEING_FRACTION = 2 / 3;

export interface Check {
  readonly name: string;
  readonly range: readonly [number, number];
  readonly predicted: number;
  readonly agrees: boolean;
}

export interface Comparison {
  readonly trial: string;
  readonly checks: readonly Check[];
  readonly agrees: boolean;
  /** Whether a client is predicted as healthy although most of its real writes failed. */
  readonly missesOutage: boolean;
}

export function compare({ trial, expected, runs }: Trial, prediction: Prediction): Comparison {
  const { clients, newPrimary, writesLost } = expected;
  const checks = Object.entries(clients).flatMap(([centre, ranges]) =>
    (["share", "mean", "p99"] as const).flatMap((name) => {
      const range = ranges[name];
      return range ? check(`${name} in ${centre}`, range, prediction.client(centre)[name]) : [];
    }),
  );
  if (newPrimary !== "not scored")
    checks.push(
      check("new primary", newPrimary === "never" ? [Infinity, Infinity] : newPrimary, prediction.newPrimary),
    );
  checks.push(check("writes lost", [writesLost, writesLost], prediction.writesLost));
  const missesOutage = Object.entries(clients).some(
    ([centre, { share }]) =>
      share !== undefined &&
      (mean(runs, (run) => run.clients[centre]?.share) ?? 1) < 0.5 &&
      prediction.client(centre).share >= HEALTHY_SHARE,
  );
  return { trial, checks, agrees: checks.every(({ agrees }) => agrees), missesOutage };
}

export function passes(all: readonly Comparison[]): boolean {
  const agreeing = all.filter(({ agrees }) => agrees);
  return agreeing.length >= AGREEING_FRACTION * all.length && !all.some(({ missesOutage }) => missesOutage);
}

function check(name: string, range: Check["range"], predicted: number): Check {
  return { name, range, predicted, agrees: predicted >= range[0] && predicted <= range[1] };
}
