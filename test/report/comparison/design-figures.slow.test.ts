/** Every number on the screen of `plan --layouts` follows from its CSV files, or is a setting of the input. */
import { testLaw } from "../../laws/law.ts";
import { auditedCommand, picker } from "./audited-command.ts";
import {
  AMOUNT,
  amountOf,
  anyOf,
  type CsvRow,
  type Expected,
  joined,
  numbersOf,
  type ScreenAudit,
  where,
} from "./screen-audit.ts";

testLaw("the screen of a plan of layouts agrees with its CSV files", {
  seeds: [1, 2],
  decidedFractionMin: 1,
  check(seed) {
    const pick = picker(seed);
    const boundSeconds = pick(30, 180, 1_800);
    const scenario = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  seed: "${seed}"
  replications: 1
  warmUp: 1m
  horizon: 8m
  topology:
    sites:
      - name: city
        centres: [{ name: a, nodePools: [{ name: app, count: ${pick(1, 2)}, price: ${pick(0.3, 1)}, allocatable: { cpu: "4", memory: 16Gi } }] }]
      - name: remote
        centres: [{ name: far }]
    links: [{ between: [a, far], oneWay: ${pick(3, 9)}ms }]
  controlPlane: { price: 0.1, etcd: { members: { a: 3 } } }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: ${boundSeconds}s, over: worst, under: { site: city } }]
  plan:
    layouts:
      only: ${pick("[stretched, hotStandby]", "[stretched, warmStandby]", "[hotStandby]")}
      etcd: [{ a: 2, far: 1 }, { a: 3 }]
      times: { decide: ${pick(1, 4)}m, restoreEtcd: 2m, fence: 30s }
  workload:
    traffic: [{ service: default/web, from: { city: 2/s } }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: ${pick(1, 2)}
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: web, resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
`;
    const args = ["plan", "scenario.yaml", "--layouts", "--no-challenge"];
    return auditedCommand({ "scenario.yaml": scenario }, args, (audit, csv) =>
      checkScreen(audit, csv, boundSeconds),
    );
  },
});

function checkScreen(audit: ScreenAudit, csv: (file: string) => CsvRow[], boundSeconds: number): void {
  const [designs, trials, alternatives] = [csv("designs.csv"), csv("trials.csv"), csv("alternatives.csv")];
  const designOf = (name: string): CsvRow =>
    only(where(designs, { design: where(trials, { name })[0]?.design ?? "" }));
  const table = audit.table([...new Set(trials.map(({ name = "" }) => name))], (name, title) => {
    const [design, rows] = [designOf(name), where(trials, { name })];
    const missed = new Set(where(rows, { met: "false" }).map(({ objective }) => objective)).size;
    if (title === "Nodes") return Object.values(nodesOf(design)).reduce((sum, count) => sum + count, 0);
    if (title === "Price a month") return Number(design.pricePerMonth);
    if (title === "Request latency") return Number(Number(design.requestLatencyMs).toPrecision(2)) / 1000;
    if (title === "Result")
      return design.result !== "failed" ? "met" : missed > 0 ? `${missed} missed` : undefined;
    if (title !== "City lost") return undefined;
    const losses = rows.filter(({ failure = "" }) => ["centre a lost", "site city lost"].includes(failure));
    return where(losses, { recovers: "false" }).length > 0
      ? "until repair"
      : Math.max(...numbersOf(losses, "recoverySeconds"));
  });
  audit.require(table.titles.includes("Nodes"), "the table has the nodes");
  const [best] = where(designs, { result: "chosen" });
  audit.require(
    best === undefined || designOf(table.chosen[0] ?? "") === designOf(table.names[0] ?? ""),
    "the choice is the first row",
  );
  audit.require(
    table.chosen.every((name) => designOf(name) === best),
    "the mark is that of the choice",
  );
  if (best) checkAnswer(audit, best, only(where(designs, { layout: "today" })), trials, alternatives);

  const count = (values: CsvRow): number => where(designs, values).length;
  audit.sentence(`(?:cheapest|None) of ${AMOUNT} designs`, () => [designs.length]);
  audit.sentence(`${AMOUNT} failed by arithmetic`, () => [
    count({ result: "failed", decidedBy: "arithmetic" }),
  ]);
  audit.sentence(`${AMOUNT} failed in simulation`, () => [
    count({ result: "failed", decidedBy: "simulation" }),
  ]);
  audit.sentence(`${AMOUNT} would cost no less`, () => [
    count({ result: "dearer" }) + count({ result: "met" }),
  ]);
  audit.sentence(`does not recover \\(objective: ${AMOUNT}\\)`, () => [boundSeconds]);
  audit.sentence(String.raw`See it fail: seatrial run out/failed-\w+\.yaml`, () => []);
  audit.sentence(
    `([a-z ]+): under ([a-z ]+), the RTO of web is ${AMOUNT} \\(objective: ${AMOUNT}\\)`,
    (layout, failure) => {
      const rows = where(trials, { failure }).filter(({ name = "" }) => name.startsWith(layout.trim()));
      return [layout, failure, Math.max(...numbersOf(rows, "value")), boundSeconds];
    },
  );
  // A bound is rounded up, so that the design still meets it.
  audit.sentence(
    `With RTO of web ≤ ${AMOUNT}, site city: [a-z ]+(?:\\d[+\\d]+)?, for ${AMOUNT} a month`,
    () => {
      const { value, pricePerMonth } = only(where(alternatives, { change: "looser" }));
      return [Math.ceil(Number(value)), Number(pricePerMonth)];
    },
  );
  audit.sentence(`does: ${AMOUNT} a month`, () =>
    numbersOf(where(alternatives, { change: "fixes" }), "pricePerMonth"),
  );
  audit.sentence(`reaches ${AMOUNT} \\(`, () => numbersOf(where(alternatives, { change: "fixes" }), "value"));
  audit.sentence(`RTO of web ≤ ${AMOUNT}`, () => [boundSeconds]);
  audit.sentence("Simulated: 1 Service,", () => []);
  // A fix names settings, and the last count is that of the report's assumptions. Neither is a result.
  audit.sentence(
    String.raw`(?:Fixes|without success): .*?\.(?= |$)|\d+ (?:more|further causes?) \(in the report\)`,
    () => [],
  );
  audit.ignoreNames(designs.flatMap(({ etcd }) => (etcd ? `etcd ${etcd}` : [])));
}

function checkAnswer(
  audit: ScreenAudit,
  best: CsvRow,
  today: CsvRow,
  trials: readonly CsvRow[],
  alternatives: readonly CsvRow[],
): void {
  const price = Number(best.pricePerMonth);
  const rows = where(trials, { design: best.design ?? "" });
  const alternativeCell = (change: string): Expected | undefined => {
    const [row] = where(alternatives, { change });
    return (
      row &&
      joined([
        row.value ? Number(row.value) : "dropped",
        ": ",
        Number(row.pricePerMonth) - price,
        row.withFixes === "true" ? "*" : "",
      ])
    );
  };
  audit.table([...new Set(rows.flatMap(({ objective }) => objective || []))], (objective, title) =>
    title === "REACHED"
      ? Math.max(...numbersOf(where(rows, { objective }), "value"))
      : alternativeCell(title.toLowerCase()),
  );
  const headlines = audit.sentence(`(?<!does): ${AMOUNT} a month`, () => [price]);
  audit.require(headlines === 1, "the verdict has the price");
  const runs = new Map(rows.map(({ trial, runs }) => [trial, Number(runs)]));
  audit.sentence(`passed ${AMOUNT} runs`, () => [[...runs.values()].reduce((sum, count) => sum + count, 0)]);
  audit.sentence(
    `With RTO of web ≤ ${AMOUNT}, site city: (?:${AMOUNT} (?:less|more)|the same price)`,
    (bound) => {
      const row = alternatives.find(({ value }) => Math.ceil(Number(value)) === amountOf(bound).value);
      return [Math.ceil(Number(row?.value)), Math.abs(Number(row?.pricePerMonth) - price)];
    },
  );
  audit.sentence(`(${anyOf(["a/app", "far/app"])}) ${AMOUNT} -> ${AMOUNT}`, (pool) => [
    pool,
    nodesOf(today)[pool] ?? 0,
    nodesOf(best)[pool] ?? 0,
  ]);
  // Today's members are those of the input. Each cluster of a design with two has the members of its row.
  audit.sentence(String.raw`etcd: 3\+0 -> (\d[+\d]*)(?:, (\d))?`, () => [best.etcd, best.etcd]);
}

function nodesOf({ nodes = "" }: CsvRow): Record<string, number> {
  return Object.fromEntries(
    [...nodes.matchAll(/([\w/]+)=(\d+)/g)].map(([, pool, count]) => [pool, Number(count)]),
  );
}

function only(rows: readonly CsvRow[]): CsvRow {
  const [row, second] = rows;
  if (row === undefined || second !== undefined) throw new Error(`expected one row, found ${rows.length}`);
  return row;
}
