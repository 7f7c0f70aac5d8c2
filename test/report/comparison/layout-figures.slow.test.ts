/** Every number on the first screen of a comparison of layouts follows from its CSV files, or is a bound of the input. */
import { testLaw } from "../../laws/law.ts";
import { auditedCommand, type Picker, picker } from "./audited-command.ts";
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

const SCREEN_LINES = 30;
const NAMES = ["north", "south", "west"];
const FAILURES = {
  "a-lost": "kind: power, scope: { centre: a }",
  "b-lost": "kind: power, scope: { centre: b }",
  "node-lost": "kind: power, scope: { node: a-app-0 }",
  "a-isolated": "kind: isolate, scope: { centre: a }",
};

interface Input {
  readonly names: readonly string[];
  readonly failures: readonly string[];
  readonly rtoSeconds: number | undefined;
  readonly hasStore: boolean;
  readonly isPriced: boolean;
}

testLaw("the first screen of a comparison of layouts agrees with its CSV files", {
  seeds: [1, 2, 3, 4],
  decidedFractionMin: 1,
  check(seed) {
    const pick = picker(seed);
    const isEachFailure = pick(false, false, true);
    const input: Input = {
      names: NAMES.slice(0, isEachFailure ? 2 : pick(2, 3)),
      failures: isEachFailure ? [] : Object.keys(FAILURES).slice(0, pick(1, 2, 4)),
      rtoSeconds: pick(120, 420, undefined),
      hasStore: pick(true, false),
      isPriced: pick(true, false),
    };
    const files = Object.fromEntries(
      input.names.map((name) => [`${name}.yaml`, layoutOf(name, input, pick)]),
    );
    const flags = [
      ...(isEachFailure ? ["--each-failure", "--no-challenge"] : pick([], ["--no-challenge"])),
      ...(input.rtoSeconds === undefined ? [] : pick([], ["--objectives"])),
      ...["--replications", isEachFailure ? "1" : pick("1", "2"), "--seed", String(seed)],
    ];
    return auditedCommand(files, ["compare", ...Object.keys(files), ...flags], (audit, csv) =>
      checkScreen(audit, csv, input, files),
    );
  },
});

function layoutOf(name: string, { failures, rtoSeconds, hasStore, isPriced }: Input, pick: Picker): string {
  const price = isPriced ? "price: 0.4, " : "";
  const centre = (id: string, count: number): string =>
    `{ name: ${id}, nodePools: [{ name: app, count: ${count}, ${price}allocatable: { cpu: "3", memory: 8Gi } }] }`;
  const workload = (kind: string, app: string, replicas: number): string => `
      - apiVersion: apps/v1
        kind: ${kind}
        metadata: { name: ${app} }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: ${app} } }
          template:
            metadata: { labels: { app: ${app} } }
            spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: ${app === "web" ? 1 : 0.1} } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: ${app} }, spec: { selector: { app: ${app} }, ports: [{ port: 80 }] } }`;
  const listed = Object.entries(FAILURES).filter(([failure]) => failures.includes(failure));
  const objective = `{ metric: rto, of: deployment/default/web, atMost: ${rtoSeconds}s, over: worst }`;
  const store = `
  applications: { rules: [{ of: statefulset/default/db, profile: patroni, replication: { mode: async, lag: ${pick(1, 3)}s } }] }
  data: [{ of: statefulset/default/db, writes: 5/s }]`;
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ${name} }
spec:
  warmUp: 1m
  horizon: 20m
  controlPlane: { managed: true }
  topology:
    sites: [{ name: city, centres: [${centre("a", pick(1, 2))}, ${centre("b", pick(1, 2))}] }]
    links: [{ between: [a, b], oneWay: ${pick(1, 4)}ms }]
  failures: [${listed.map(([failure, what]) => `{ name: ${failure}, ${what}, at: 2m, separateRuns: true }`).join(", ")}]
  objectives: [${rtoSeconds === undefined ? "" : objective}]${hasStore ? store : ""}
  workload:
    traffic: [{ service: default/web, from: { city: 2/s } }]
    objects:${workload("Deployment", "web", pick(1, 2, 4))}${hasStore ? workload("StatefulSet", "db", 2) : ""}
`;
}

const CLASSES: Readonly<Record<string, string>> = {
  "Centre lost": "anyCentre",
  "Site lost": "anySite",
  "Cluster lost": "anyCluster",
  Isolation: "anyIsolation",
  "Node lost": "anyNode",
  "Link down": "anyLink",
};

function checkScreen(
  audit: ScreenAudit,
  csv: (file: string) => CsvRow[],
  input: Input,
  files: Readonly<Record<string, string>>,
): void {
  const [metrics, recovery] = [csv("layouts.csv"), csv("recovery.csv")];
  const highest = (layout: string, column: string, values: CsvRow = {}): number =>
    Math.max(...numbersOf(where(metrics, { layout, ...values }), column));
  const failuresOf = (layout: string): string[] => distinct(where(recovery, { layout }), "failure");
  const shared = distinct(recovery, "failure").filter((failure) =>
    input.names.every((layout) => failuresOf(layout).includes(failure)),
  );

  // The columns are read from left to right, so "Other failures" has what no column before it had.
  const shown = new Set<CsvRow>();
  const omittedLines = new Map<string, number>();
  const table = audit.table(input.names, (layout, title, text) => {
    const rows = where(recovery, { layout });
    if (title === "Nodes") return highest(layout, "nodes");
    if (title === "Price a month") return highest(layout, "pricePerMonth");
    if (title === "Request latency") return twoDigits(highest(layout, "mean", { metric: "normalLatency" }));
    if (title === "db write latency")
      return twoDigits(highest(layout, "mean", { metric: "writeLatency" }) / 1000);
    if (title === "Objectives") return rows.some((row) => row.missedObjectives) ? "missed" : undefined;
    const ofColumn = rows.filter((row) =>
      title === "Other failures"
        ? !shown.has(row)
        : row.class === CLASSES[title] || title === `Under ${row.failure}`,
    );
    for (const row of ofColumn) shown.add(row);
    if (ofColumn.length === 0) return undefined;
    const lines = worstOf(ofColumn);
    const isBrief = rows.some((row) => row.missedObjectives) && !text.includes(" / ");
    if (isBrief) omittedLines.set(layout, Math.max(omittedLines.get(layout) ?? 0, lines.length - 1));
    return joined(isBrief ? lines.slice(0, 1) : lines, " / ");
  });
  const omitted = [...omittedLines.values()].reduce((sum, count) => sum + count, 0);
  audit.require(
    omitted === 0 || audit.lineCount + omitted > SCREEN_LINES,
    "the row of a layout that fails is shortened only on a full screen",
  );
  audit.require(table.titles.includes("Nodes"), "the table has the nodes");
  audit.require(shown.size === recovery.length, "every failure counts in a column");
  audit.require(
    table.chosen.every((name, row) => table.names[row] === name),
    "the choice is the first row",
  );

  const [best = ""] = table.names;
  const counts = input.names.map((layout) => failuresOf(layout).length);
  const failing = input.names.filter((layout) =>
    where(recovery, { layout }).some((row) => row.missedObjectives),
  );
  const harmless = ["", "dataLoss", "pending", "scaledDown"];
  const recovered = shared.filter((failure) =>
    where(recovery, { layout: best, failure }).every(({ shortfall = "" }) => harmless.includes(shortfall)),
  );
  const [name, failure] = [anyOf(input.names), anyOf(distinct(recovery, "failure"))];
  const simulated = audit.sentence(
    `Simulated: ${AMOUNT} layouts, each under ${AMOUNT}(?: to ${AMOUNT})? failures?, with ${AMOUNT} runs? per`,
    () => [input.names.length, Math.min(...counts), Math.max(...counts), highest(best, "replications")],
  );
  audit.require(simulated === 1, "the screen says what was simulated");
  audit.sentence(`^${AMOUNT} OF ${AMOUNT} FAIL`, () => [failing.length, input.names.length]);
  audit.sentence(`for ${AMOUNT} a month`, () => [highest(best, "pricePerMonth")]);
  audit.sentence(`recovers? by (?:itself|themselves) from ${AMOUNT} of ${AMOUNT}`, () => [
    recovered.length,
    shared.length,
  ]);
  audit.sentence(
    `((?:${name})(?:(?:,| and) (?:${name}))*), under (${failure}): The RTO of web is ${AMOUNT}`,
    (layouts, lost) => {
      const rows = where(recovery, { layout: layouts.split(/,| /)[0] ?? "", failure: lost });
      return [layouts, lost, Math.max(...numbersOf(rows, "rtoSeconds"))];
    },
  );
  // The tests of failed-candidates.ts compare a cause with that of `run`.
  audit.sentence(String.raw`Cause: [^.]*\.|--seed \d+`, () => []);
  audit.sentence(`(?:≤|the objective is(?: at most)?) ${AMOUNT}`, () => [input.rtoSeconds]);
  audit.sentence(
    `With (${name}), ([a-zA-Z ]+) under (?:${failure}), (?:${failure}) and ${AMOUNT} more`,
    (layout, clause) => {
      const shortfall = Object.entries(SHORTFALLS).find(([word]) => clause.includes(word))?.[1] ?? clause;
      return [layout, clause, distinct(where(recovery, { layout, shortfall }), "failure").length - 2];
    },
  );
  audit.sentence(`lack them: (?:${failure})(?:, (?:${failure}))* and ${AMOUNT} more`, () => [
    distinct(recovery, "failure").length - shared.length - 3,
  ]);
  audit.sentence(`With (${name}), after [a-z ]+, all ${AMOUNT} pods of web`, (layout) => [
    layout,
    // The first workload of a layout is web.
    Number(/replicas: (\d+)/.exec(files[`${layout}.yaml`] ?? "")?.[1]),
  ]);
  // A fix names settings and their line, and the count is that of the notes of --details. Neither is a result.
  audit.sentence(String.raw`replicas \d -> \d|\w+\.yaml:\d+|--details has \d+ further`, () => []);
  audit.ignoreNames(distinct(recovery, "failure"));
}

/** A word of each clause about a shortfall. */
const SHORTFALLS = {
  repair: "untilRepair",
  quorum: "noQuorum",
  data: "dataLoss",
  Pending: "pending",
  ended: "unknown",
};

/** Returns the lines of a cell. */
function worstOf(rows: readonly CsvRow[]): Expected[] {
  const having = (rtoCourse: string): CsvRow[] => where(rows, { rtoCourse });
  const longest = (course: string): number => Math.max(...numbersOf(having(course), "rtoSeconds"));
  const mark = rows.some((row) => row.missedObjectives) ? "✕ " : "";
  const [slowest] = having("recovers").filter((row) => Number(row.rtoSeconds) === longest("recovers"));
  const time =
    having("untilRepair").length > 0
      ? ["until repair"]
      : having("unknown").length > 0
        ? [joined(["unknown after ", longest("unknown")])]
        : [
            longest("recovers"),
            ...(["noQuorum", "unknown"].includes(slowest?.shortfall ?? "") ? ["no quorum"] : []),
          ];
  const rpoSeconds = Math.max(0, ...numbersOf(rows, "rpoSeconds"));
  const loss = rows.some((row) => row.noCopyLeft === "true")
    ? ["db RPO no copy"]
    : rpoSeconds > 0
      ? [joined(["db RPO ", rpoSeconds])]
      : [];
  const isServed = ({ failure = "" }: CsvRow): boolean =>
    where(having("untilRepair"), { failure }).length === 0;
  const pending = Math.max(0, ...numbersOf(rows.filter(isServed), "pendingPods"));
  const lines = [
    ...time,
    ...loss,
    ...(pending > 0 ? [joined([pending, " Pending"])] : []),
    ...(rows.some((row) => row.atRisk === "true") ? ["at risk"] : []),
  ];
  return lines.map((line, index) => (index === 0 ? joined([mark, line]) : line));
}

function distinct(rows: readonly CsvRow[], column: string): string[] {
  return [...new Set(rows.map((row) => row[column] ?? ""))];
}

function twoDigits(value: number): number {
  return Number(value.toPrecision(2));
}
