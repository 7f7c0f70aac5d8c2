/** Law 3 for drills. A sheet that is filled in with its own expected times describes the runs that it was made from. */

import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import { afterAll } from "vitest";
import { compareDrill, writeSheet } from "../../src/app/experiments/drill.ts";
import { isMissed, type ObjectiveMeasurement } from "../../src/assessment/judgement/judge.ts";
import { judgeResults } from "../../src/assessment/judgement/judge-scenario.ts";
import { statusOf } from "../../src/assessment/label.ts";
import type { DrillComparison } from "../../src/drill/types.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { Workspace } from "../app/cli/harness.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const METRICS = ["rto", "rpo", "writesStopped"];

testLaw(
  "a sheet with its own expected times agrees in every stage, and meets the objectives that its runs meet",
  {
    seeds: [6, 2, 3, 1799440124],
    decidedFractionMin: 0.5,
    async check(seed) {
      const random = new RandomStreams(`${seed}`).stream("drill");
      const pick = <Item>(items: readonly Item[]) => items[random.below(items.length)];
      const { files } = combinationOf(seed);
      const scenario = JSON.parse(files["scenario.yaml"] ?? "");
      const { spec } = scenario;
      const hasData = spec.data !== undefined || spec.external !== undefined;
      spec.objectives = METRICS.slice(0, hasData ? 3 : 1).map((metric) => ({
        metric,
        of: "*",
        atMost: pick(metric === "rpo" ? ["0s", "3s", "1m"] : ["10s", "50s", "2m", "10m"]),
        over: pick(["worst", "mean"]),
      }));
      // The failures need names.
      spec.failures = spec.failures?.map((one: object, index: number) => ({ name: `own-${index}`, ...one }));
      const own = spec.failures?.flatMap(({ name, scope }: { name: string; scope: object }) =>
        Object.keys(scope).some((key) => key.startsWith("each")) ? [] : name,
      );
      const failure = pick([
        ...(own ?? []),
        ...(own ?? []),
        "node east-pool-0 lost",
        "node east-pool-0 drained",
        "centre east lost",
      ]);
      for (const [name, text] of Object.entries({ ...files, "scenario.yaml": JSON.stringify(scenario) }))
        workspace.write(`${seed}/${name}`, text);
      const at = (name: string): string => join(workspace.folder, `${seed}`, name);
      const options = {
        failure,
        replications: pick([1, 3, 5]) ?? 1,
        workers: 0,
        out: at("out"),
        warn: () => {},
      };
      await writeSheet(at("scenario.yaml"), options);
      const rows: Record<string, string>[] = parse(workspace.read(`${seed}/out/drill.csv`), {
        columns: true,
      });
      const filled = rows.map((row) => ({ ...row, measured: row.expected }));
      workspace.write(`${seed}/filled.csv`, stringify(filled, { header: true }));
      const { comparison } = await compareDrill(at("scenario.yaml"), {
        ...options,
        measured: at("filled.csv"),
      });
      return {
        isDecided: comparison.totals.some(({ us, objective }) => us > 0 && objective),
        violations: violationsOf(comparison).map((one) => ({ failure, ...one })),
      };
    },
  },
);

function violationsOf({ rows, calibrations, misses, judgement, prediction }: DrillComparison): object[] {
  const namesOf = (verdicts: readonly ObjectiveMeasurement[]): string[] =>
    [...new Set(verdicts.map(({ objective, of }) => `${objective.metric} of ${of}`))].sort();
  const [measured, simulated] = [namesOf(misses), namesOf(prediction.results.objectives.filter(isMissed))];
  const [drill, run] = [statusOf(judgement), statusOf(judgeResults(prediction.results))];
  return [
    ...rows.flatMap(({ stage, result }) =>
      result === "agrees" || result === "given" ? [] : { id: stage.id, result },
    ),
    ...calibrations.map(({ label }) => ({ calibrated: label })),
    ...(measured.join() === simulated.join() ? [] : [{ measured, simulated }]),
    // The runs can also be in doubt about their own simplifications, which a drill does not share.
    ...(run === "pass" && drill !== "pass" ? [{ run, drill, reasons: judgement.reasons }] : []),
  ];
}
