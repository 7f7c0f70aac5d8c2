/** The distribution of waits under each policy, over all runs. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import type { Ranking } from "../../base/metrics/ranking.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { WAIT_BUCKETS_S, type WaitHistogram } from "../../base/metrics/waits.ts";
import { capitalised, nameText, subjectText } from "../../base/words.ts";
import type { AnyChart, DistributionCurve, DistributionGroup } from "./chart-types.ts";

/** A shorter wait is only the scheduler's processing time. */
const WAIT_MIN_S = 1;

/** Returns nothing if each pod or job started at once or never. The chart opens with the first wait that the policies are ranked by. */
export function waitChart({ runs, policies, rankings = [] }: ScenarioResults): AnyChart[] {
  const histograms = runs.flatMap(
    ({ policy, facts }) => facts.waits?.map((wait) => ({ ...wait, policy })) ?? [],
  );
  const groups = [...Map.groupBy(histograms, keyOf)].flatMap(([key, own]) =>
    own.slice(0, 1).map(({ unit, of }) => ({
      key,
      of,
      unit,
      curves: policies.map((name) =>
        curveOf(
          name,
          own.filter(({ policy }) => policy === name),
        ),
      ),
    })),
  );
  const ranked = rankings.map(rankedKey).find((key) => groups.some((group) => group.key === key));
  const waiting = groups.filter(({ curves }) => curves.some(({ steps }) => steps.length > 1));
  const first = groups.find(({ key }) => key === ranked) ?? waiting[0];
  if (first === undefined || waiting.length === 0) return [];
  // Where each job is one pod, the same waits would be offered twice.
  const distinct = Map.groupBy(
    [first, ...groups],
    ({ of, curves }) => `${of} ${curves.map(({ count }) => count)}`,
  );
  return [
    {
      type: "distribution",
      title: "Distribution of waits",
      note: "The fraction that had a node after each wait, over all runs. Higher is better.",
      groups: [...distinct.values()].flatMap((same) =>
        same.slice(0, 1).map(({ unit, of, curves }): DistributionGroup => {
          const isWorkload = !["priority", "queue"].includes(parseSubject(of).kind);
          const name =
            of === "cluster"
              ? `All ${unit}s`
              : `${capitalised(unit)}s of ${isWorkload ? subjectText(of) : nameText(of)}`;
          return { name, noun: unit, curves };
        }),
      ),
    },
  ];
}

function keyOf({ unit, of }: Pick<WaitHistogram, "unit" | "of">): string {
  return `${unit} ${of}`;
}

function rankedKey({ metric, of }: Ranking): string {
  if (metric.startsWith("schedulingWait")) return keyOf({ unit: "pod", of });
  return /^(?:job|admission)Wait|^jobSlowdown/.test(metric) ? keyOf({ unit: "job", of }) : "";
}

function curveOf(name: string, histograms: readonly WaitHistogram[]): DistributionCurve {
  const counts = WAIT_BUCKETS_S.map(() => 0);
  const first = WAIT_BUCKETS_S.indexOf(WAIT_MIN_S);
  for (const [bucket, count] of histograms.flatMap(({ buckets }) => buckets)) {
    const index = Math.max(first, bucket);
    counts[index] = (counts[index] ?? 0) + count;
  }
  let started = 0;
  const steps = WAIT_BUCKETS_S.flatMap((seconds, index) => {
    started += counts[index] ?? 0;
    return index === first || (counts[index] ?? 0) > 0 ? [{ seconds, started }] : [];
  });
  const censored = histograms.reduce((sum, one) => sum + one.censored, 0);
  return { name, count: started + censored, censored, steps };
}
