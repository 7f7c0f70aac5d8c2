/** The loss of acknowledged writes, if the scenario measures it. */

import { isNoCleanCopy } from "../../../base/metrics/damage-facts.ts";
import { amountText } from "../../../base/metrics/metric-text.ts";
import type { RunValue } from "../../../base/metrics/replication.ts";
import { parseSubject } from "../../../base/metrics/subject.ts";
import { inClustersText, nameText } from "../../../base/words.ts";
import { DATA_METRICS } from "../../../experiments/runner/objectives.ts";
import { clustersWithLoss, damageRowOf, hasLostData } from "../../../outages/data-losses.ts";
import { lossOf, storeThatLost } from "../../../remedies/list/losses.ts";
import { textOf } from "../../../remedies/list/remedy.ts";
import { cleanCopySentences } from "../../damage-text.ts";
import type { PolicyResults } from "../spread.ts";
import { type Fact, type FactNumber, type FactSources, worstNumber } from "./fact.ts";

export function dataFacts(sources: FactSources): Fact[] {
  const { input, results, recovery } = sources;
  const stores =
    recovery?.failures.find(({ failure }) => failure === (input.failure ?? failure))?.stores ?? [];
  const caches = stores.flatMap(({ store, isCache, objective }) => (isCache && !objective ? store : []));
  const subjects = results.subjects("rpo").filter((of) => !caches.includes(of));
  const tested = subjects.filter((of) => results.values({ metric: "rpo", of }).length > 0);
  const lost = tested.filter((of) => lossClauses(results, of).length > 0);
  const isBounded = (of: string): boolean =>
    input.objectives.some((one) => one.of === of && DATA_METRICS.includes(one.objective.metric));
  // An application's data matters more than that of etcd, which comes first.
  const missed = stores.find(({ store, objective }) => objective === "missed" && lost.includes(store))?.store;
  const of = missed ?? lost.findLast((one) => !isBounded(one)) ?? lost.at(-1);
  if (of !== undefined) {
    const sentence = `${lossClauses(results, of).join(". ")}.`;
    const fact = { severity: "problem", of, isEssential: true, ...lossCause(sources, of) } as const;
    if (of === missed) return [{ ...fact, severity: "answer", sentences: [sentence] }];
    // A loss within its objective needs no remedy.
    if (isBounded(of))
      return [{ severity: "result", of, isEssential: true, sentences: [sentence], beyondTable: [] }];
    const sentences = [sentence, "No RPO objective covers that."];
    const number = of === "etcd" ? undefined : lossNumber(results, of);
    return [{ ...fact, sentences, number, reason: "dataLoss" }];
  }
  const untested = subjects.find((one) => !tested.includes(one));
  if (untested !== undefined) {
    const sentence = `The RPO of ${nameText(untested)} was not tested, because it never accepted a write.`;
    return [
      {
        severity: "problem",
        of: untested,
        sentences: [sentence],
        isEssential: true,
        reason: "untestedStore",
      },
    ];
  }
  if (tested.length === 0 || stores.some(({ rpo }) => rpo?.isOpen)) return [];
  const sentence = `No acknowledged write was lost${caches.length > 0 ? " outside the caches" : ""}.`;
  return [{ severity: "result", sentences: [sentence], isEssential: true }];
}

/** Says why the writes were lost, and what prevents that. */
export function lossCause({ input, results }: FactSources, owner: string): Pick<Fact, "cause" | "highlight"> {
  const of = storeThatLost(owner, input, (one) => results.spread({ metric: "rpo", of: one })?.worst?.value);
  const { censored = false, replication = 0 } = results.spread({ metric: "rpo", of })?.worst ?? {};
  const run = results.run(replication) ?? {};
  const { sentence, remedy } = lossCauseIn(run, of, censored, input);
  const highlight = { title: "Why writes were lost", rows: [], sentences: [sentence, `Fix: ${remedy}`] };
  return { highlight, cause: { sentence, remedy } };
}

/** `isTotal` means that no copy of the store's data was left in the run. */
export function lossCauseIn(
  run: Partial<FactSources["input"]["runs"][number]>,
  of: string,
  isTotal: boolean,
  input: FactSources["input"],
): { readonly sentence: string; readonly remedy: string } {
  const [usual, remedies] = lossOf(of, isTotal, run, input);
  const damage = damageRowOf(run, of);
  const sentence = damage ? cleanCopySentences(damage, input.settingLines).join(" ") : usual;
  return { sentence, remedy: textOf(remedies) };
}

function lossClauses(results: PolicyResults, of: string): string[] {
  const writes = new Map(results.values({ metric: "writesLost", of }).map((one) => [one.replication, one]));
  const values = results
    .values({ metric: "rpo", of })
    .filter((rpo) => hasLostData({ rpo, lostWrites: writes.get(rpo.replication) ?? null }));
  const destroyed = values.filter(({ censored }) => censored);
  const behind = values.filter(({ censored }) => !censored);
  const isUpperBound = results.values({ metric: "writesStranded", of }).some(({ value }) => value > 0);
  const bound = isUpperBound ? ", if clients keep writing to its old primary" : "";
  const where = inClustersText([...new Set(results.runs.flatMap((run) => clustersWithLoss(run, of)))]);
  const name = nameText(of) + where;
  const rows = results.runs.flatMap(({ conditions = [] }) =>
    conditions.filter((one) => one.of === of && one.condition === "dataLost"),
  );
  const action =
    rows.length > 0 && rows.every(({ cause }) => cause === "sinceBackup") ? "restore" : "failover";
  // The damage can be that of the storage below it.
  const isDamaged =
    rows.length > 0
      ? rows.some(({ cause }) => cause === "sinceCleanCopy" || isNoCleanCopy(cause))
      : results.runs.some((run) => run.conditions?.some(({ condition }) => condition === "dataDamaged"));
  const ofStore = isDamaged ? `A restore of ${name} from before the damage` : `A ${action} of ${name}`;
  const recovery = parseSubject(of).kind === "etcd" ? `Recovering etcd${where} from a copy` : ofStore;
  return [
    ...(destroyed.length > 0
      ? [`No ${isDamaged ? "clean " : ""}copy of ${name} was left${results.inRuns(destroyed)}`]
      : []),
    ...(behind.length > 0
      ? [`${recovery} loses ${lossText(behind, writes, isUpperBound)}${results.inRuns(behind)}${bound}`]
      : []),
  ];
}

/** For example `5s of writes (400)`. */
function lossText(
  values: readonly RunValue[],
  writes: ReadonlyMap<number, RunValue>,
  isUpperBound: boolean,
): string {
  const worst = values.reduce((a, b) => (b.value > a.value ? b : a));
  const time = amountText(worst.value, "s");
  const upTo = !isUpperBound && values.every(({ value }) => amountText(value, "s") === time) ? "" : "up to ";
  const count = writes.get(worst.replication)?.value;
  return `${upTo}${time} of acknowledged writes${count === undefined ? "" : ` (${amountText(Math.round(count), "writes")})`}`;
}

function lossNumber(results: PolicyResults, of: string): FactNumber | undefined {
  const spread = results.spread({ metric: "rpo", of });
  if (spread === null) return undefined;
  const number = worstNumber("Data loss (RPO)", spread, "s");
  const total = spread.worst.censored && { text: "all", notes: ["no copy was left", ...number.notes] };
  return { ...number, ...total, subject: nameText(of), health: spread.worst.censored ? "down" : "degraded" };
}
