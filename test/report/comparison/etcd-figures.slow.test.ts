/** Every number on the first screen of an etcd study follows from its CSV files, or is a setting of the input. */
import { testLaw } from "../../laws/law.ts";
import { auditedCommand, picker } from "./audited-command.ts";
import { differencesOf, intervalCell, marginOf, pairsNeeded } from "./paired-runs.ts";
import {
  AMOUNT,
  anyOf,
  type CsvRow,
  type Expected,
  joined,
  numbersOf,
  type ScreenAudit,
  where,
} from "./screen-audit.ts";

const METRICS: Readonly<Record<string, string>> = {
  "Write outage (longest)": "writeOutageLongest",
  "Write outage (total)": "writeOutage",
  "Unnecessary elections": "falseElections",
  Elections: "elections",
};
const [WARM_UP_SECONDS, HORIZON_SECONDS] = [8, 22];
/** The fewest replications that the screen recommends when the runs give no estimate. */
const FEW_RUNS = 5;
const MEMBERS = { "2+1+0": "{ a: 2, b: 1 }", "1+1+1": "{ a: 1, b: 1, c: 1 }" };

interface Input {
  readonly primary: string;
  readonly boundSeconds: number | undefined;
  /** The parameter whose values are the rows. Without it, each variant is one. */
  readonly rankBy: string | undefined;
}

testLaw("the first screen of an etcd study agrees with its CSV files", {
  seeds: [1, 2, 3, 4],
  decidedFractionMin: 1,
  check(seed) {
    const pick = picker(seed);
    const input: Input = {
      primary: pick("writeOutageLongest", "writeOutage"),
      boundSeconds: pick(undefined, 2, 5),
      rankBy: pick(undefined, "layout"),
    };
    const timeouts = input.rankBy ? "\n    spec.etcd.electionTimeout: [500ms, 1s]" : "";
    const objective = `{ metric: ${pick("writeOutageLongest", "writeOutage")}, of: clients, atMost: ${input.boundSeconds}s }`;
    const study = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: study }
spec:
  seed: "${seed}"
  replications: ${pick(1, 2, 3)}
  warmUp: ${WARM_UP_SECONDS}s
  horizon: ${HORIZON_SECONDS}s
  primary: { metric: ${input.primary} }
  ${input.rankBy ? `rankBy: ${input.rankBy}` : ""}
  objectives: [${input.boundSeconds === undefined ? "" : objective}]
  network: { centres: [a, b, c], betweenCentres: { oneWay: ${pick(1, 20)}ms } }
  clients: [{ name: writer, centre: b, pause: 200ms, timeout: 1s }]
  events: [{ name: lost, kind: power, scope: ${pick("{ centre: a }", "{ leader: true }")}, at: 9s, for: ${pick(4, 7)}s }]
  vary:
    layout: { ${Object.entries(MEMBERS).map(([name, members]) => `${name}: { spec.members: ${members} }`)} }${timeouts}
`;
    return auditedCommand({ "study.yaml": study }, ["etcd", "study.yaml"], (audit, csv) =>
      checkScreen(audit, csv, input),
    );
  },
});

function checkScreen(
  audit: ScreenAudit,
  csv: (file: string) => CsvRow[],
  { primary, boundSeconds, rankBy }: Input,
): void {
  const runs = csv("replications.csv");
  const variants = [...new Set(runs.map(({ cell = "" }) => cell))];
  const rowOf = (cell: string): string => (rankBy ? `${rankBy}=${where(runs, { cell })[0]?.[rankBy]}` : cell);
  const names = [...new Set(variants.map(rowOf))];
  /** The runs of the row's worst variant. */
  const valuesOf = (name: string, metric: string): number[] =>
    variants
      .filter((cell) => rowOf(cell) === name)
      .map((cell) => numbersOf(where(runs, { cell, metric }), "value"))
      .reduce((worst, values) => (mean(values) > mean(worst) ? values : worst));
  const meanOf = (name: string, metric = primary): number => mean(valuesOf(name, metric));
  const missesOf = (name: string): CsvRow[] =>
    boundSeconds === undefined
      ? []
      : csv("objectives.csv").filter(({ variant = "", met }) => rowOf(variant) === name && met === "false");
  const runCount = valuesOf(names[0] ?? "", primary).length;
  const changesOf = (name: string, baseline: string): number[] =>
    differencesOf(valuesOf(name, primary), valuesOf(baseline, primary));
  const differenceOf = (name: string, baseline: string): Expected => {
    if (name === baseline) return "";
    const [row] = where(csv("differences.csv"), {
      table: "ranking",
      metric: primary,
      baseline,
      candidate: name,
    });
    const change = meanOf(name) - meanOf(baseline);
    if (runCount === 1) return change;
    const margin = marginOf(changesOf(name, baseline), Number(row?.comparisons));
    return intervalCell(change, margin, -meanOf(baseline), 1, Math.abs(change) > margin + 1e-9 ? " *" : "");
  };

  const table = audit.table(names, (name, title) => {
    if (title.startsWith("vs ")) return differenceOf(name, title.slice("vs ".length));
    if (title === "Worst run") return Math.max(...valuesOf(name, primary));
    if (title === "Objectives") return missesOf(name).length > 0 ? "missed" : undefined;
    const metric = METRICS[title];
    return (
      metric &&
      joined([missesOf(name).some((miss) => miss.metric === metric) ? "✕ " : "", meanOf(name, metric)])
    );
  });
  audit.require(
    table.chosen.every((name, row) => table.names[row] === name),
    "the choice is the first row",
  );

  const name = `(${anyOf(names)})`;
  const means = names.map((row) => meanOf(row));
  const simulated = audit.sentence(
    `Simulated: ${AMOUNT} variants, each in ${AMOUNT} runs? of ${AMOUNT}`,
    () => [variants.length, runCount, HORIZON_SECONDS - WARM_UP_SECONDS],
  );
  audit.require(simulated === 1, "the screen says what was simulated");
  audit.sentence(
    `${name} has the lowest [a-z ()]+: ${AMOUNT}, ${AMOUNT} less than ${name} \\(${AMOUNT}\\)`,
    (best, _, __, other) => [
      best,
      Math.min(...means),
      Number((1 - meanOf(best) / meanOf(other)).toPrecision(2)),
      other,
      meanOf(other),
    ],
  );
  audit.sentence(
    `${name} has the lowest [a-z ()]+: ${AMOUNT}, against ${AMOUNT} with ${name}`,
    (best, _, __, other) => [best, Math.min(...means), meanOf(other), other],
  );
  audit.sentence(
    `(?:With ${name}, the|${name} has the best|it has the best) write outage \\([a-z]+\\)(?: is|,) ${AMOUNT}`,
    (first, second) => [first, second, meanOf(first || second || (table.names[0] ?? ""))],
  );
  audit.sentence(`${name} has ${AMOUNT}, but`, (row) => [row, meanOf(row)]);
  audit.sentence(
    `write outage \\([a-z]+\\)(?: in each of ${AMOUNT} runs)? \\(${AMOUNT}(?: to ${AMOUNT})?\\)`,
    () => [runCount, Math.min(...means), Math.max(...means)],
  );
  audit.sentence(`about ${AMOUNT} replications would test it`, () => {
    // A lead that held in every run needs as many pairs as its least certain difference.
    const best = table.names[0] ?? "";
    const needed = where(csv("differences.csv"), { table: "ties", metric: primary, baseline: best })
      .filter(({ replicationsToSeparate }) => replicationsToSeparate !== "")
      .map(({ candidate = "", comparisons }) => ({ changes: changesOf(candidate, best), comparisons }))
      .filter(({ changes }) => changes.every((change) => change > 0))
      .map(({ changes, comparisons }) => pairsNeeded(changes, Number(comparisons)));
    return [needed.length > 0 ? Math.max(...needed) : Math.max(FEW_RUNS, 2 * runCount)];
  });
  audit.sentence(`(?:Means of|With only|which|each of) ${AMOUNT} runs`, () => [runCount]);
  audit.sentence(`(?:[Tt]he|All) ${AMOUNT} (?:variants|values)`, () => [names.length]);
  const separation = `About ${AMOUNT} replications might separate ${name} from ${name}`;
  audit.sentence(separation, (_, candidate, baseline) => {
    const ties = where(csv("differences.csv"), { table: "ties", metric: primary, candidate, baseline });
    return [Number(numbersOf(ties, "replicationsToSeparate")[0]?.toPrecision(2)), candidate, baseline];
  });
  audit.sentence(`≤ ${AMOUNT}`, () => [boundSeconds]);
  checkCauses(audit, csv("diagnoses.csv"), variants, runCount);
  audit.ignoreNames([...names, ...variants, "95 %"]);
}

function checkCauses(
  audit: ScreenAudit,
  diagnoses: readonly CsvRow[],
  variants: readonly string[],
  runCount: number,
): void {
  const period = `(?:for up to ${AMOUNT}|from ${AMOUNT} to ${AMOUNT})`;
  audit.sentence(`With (${anyOf(variants)}): etcd had no leader ${period}`, (cell) => {
    const rows = where(diagnoses, { cell, state: "noLeader" });
    const [from, until] = [numbersOf(rows, "fromSeconds"), numbersOf(rows, "untilSeconds")];
    return [cell, Math.max(...until.map((end, run) => end - (from[run] ?? Number.NaN))), from[0], until[0]];
  });
  // Only the loss of centre a in 2+1+0 takes a quorum.
  audit.sentence(`${AMOUNT} of ${AMOUNT} members are down \\(a\\)`, () => [2, 3]);
  audit.sentence(`in ${AMOUNT} of ${AMOUNT} runs`, () => [
    new Set(diagnoses.map(({ replication }) => replication)).size,
    runCount,
  ]);
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
