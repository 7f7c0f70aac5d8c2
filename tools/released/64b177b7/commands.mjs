// The contracts of this release. They cover what was new in it; ../README.md describes the format.
// Record without helm, kustomize and kubectl on the PATH. With them, the conditions also cover what they render.
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

const installed = (program) =>
  process.env.PATH.split(delimiter).some((folder) => existsSync(join(folder, program)));
const check = (rest) => `check ${rest} --workers 0 --out OUT`;
const simulate = (rest) => `${rest} --workers 0 --out OUT --json`;
const OUTAGE = "stored/outage/scenario.yaml";
const idOf = (name) => `single-replica:deployment/office/${name}`;
const found = (findings, name = "notes") => findings.find(({ id }) => id === idOf(name));
const renderedOrListed = (isInstalled, { findings, unchecked }, name) =>
  found(findings, name) || (!isInstalled && unchecked.some(({ type }) => type === "source"));
/** The cells of a column that no quoted cell precedes. */
function column(text, name) {
  const [header, ...rows] = text
    .trimEnd()
    .split("\n")
    .map((line) => line.split(","));
  return rows.map((row) => row[header.indexOf(name)]);
}

export const contracts = [
  {
    command: simulate(`run ${OUTAGE} --try-fixes`),
    exit: 1,
    holds: ({ objectives }, read) =>
      ["zone-a", "node-b"].every(
        (name) =>
          objectives.some(({ failure }) => failure === name) &&
          column(read("OUT/recovery.csv"), "failure").includes(name),
      ) &&
      column(read("OUT/recovery.csv"), "result").includes("missed") &&
      column(read("OUT/recovery.csv"), "rtoEndedBy").includes("automatic") &&
      read("OUT/improvements.csv").trimEnd().includes("\n"),
  },
  {
    command: simulate(
      `run ${OUTAGE} --each-failure --published-rates --primary rto:deployment/office/portal --horizon 6m --replications 1`,
    ),
    exit: 1,
    holds: ({ answer }, read) =>
      answer.recovery.failures.length > 2 &&
      column(read("OUT/recovery.csv"), "downtimePerYearSeconds").some((cell) => Number(cell) > 0),
  },
  {
    command: simulate(
      "compare stored/fields/scenario.yaml --policy default --policy BestFit --replications 2 --primary evictions --until 90%",
    ),
    holds: ({ failed }) => failed.length === 0,
  },
  {
    command: simulate(
      "plan docs/examples/budget.yaml --survive anyZone --growth 4% --growth-of shop/web=20% --months 3 --start 2027-01 --lead-time 6w --currency EUR --no-simulate",
    ),
    exit: 0,
    holds: (_, read) =>
      ["2027-01", "2027-03"].every((month) => column(read("OUT/plan.csv"), "date").includes(month)),
  },
  {
    command: simulate(
      `plan ${OUTAGE} --survive anyZone --forecast stored/forecast.csv --prices stored/prices.csv --load 150% --scale-fixed --no-simulate`,
    ),
    exit: 0,
    holds: (_, read) => column(read("OUT/plan.csv"), "date").includes("2027-03"),
  },
  {
    command: check("stored/preview --diff --no-cache --quiet"),
    exit: 1,
    holds: (text, read) =>
      /^- {2}replicas: 1\n\+ {2}replicas: [2-9]$/m.test(text) &&
      read("stored/preview/app.yaml").includes("replicas: 1\n"),
  },
  {
    command: check("stored/unsafe --fix --unsafe-fixes --quiet"),
    exit: 0,
    holds: (_, read) => /\n {2}replicas: [2-9]\n/.test(read("stored/unsafe/app.yaml")),
  },
  {
    command: check("stored/sources --json"),
    exit: 1,
    // Code hosts match the alerts of two commits by the fingerprints.
    holds: ({ findings }, read) =>
      found(findings).fix.applicability === "safe" &&
      ["live", "test"].every(
        (name) =>
          findings.some(({ environmentIds }) => environmentIds.includes(`${idOf("notes")}@${name}`)) &&
          read(`OUT/environments/${name}/fixes/patches/kustomization.yaml`) &&
          JSON.parse(read("OUT/findings.sarif")).runs[0].results.some(
            ({ partialFingerprints }) =>
              partialFingerprints["seatrialFinding/v1"] === `${idOf("notes")}@${name}`,
          ),
      ),
  },
  {
    // The stored baseline has two environments. A corrected figure may make the finding worse than the stored one, but never new.
    command: check("stored/sources --environment live --no-fixes --baseline stored/baseline.json --json"),
    holds: ({ findings, environments }) =>
      ["known", "worse"].includes(found(findings).baseline.state) && environments.length === 1,
  },
  {
    command: check("stored/annotated --no-fixes --json"),
    exit: 1,
    holds: ({ findings, accepted }) =>
      found(accepted).accepted.reason === "The notes are kept in memory." &&
      !found(findings, "wiki").fails &&
      found(findings, "mailer").isWorker &&
      found(findings, "mailer").fails,
  },
  {
    // Nothing here is remote, so --fetch downloads nothing.
    command: check("stored/gitops --fetch --no-fixes --format junit"),
    exit: 1,
    holds: (_, read) => {
      const result = JSON.parse(read("OUT/findings.json"));
      return (
        found(result.findings) &&
        result.environments[0].name === "live" &&
        renderedOrListed(installed("kustomize") || installed("kubectl"), result, "wiki")
      );
    },
  },
  {
    command: check(
      "stored/chart stored/preview -f stored/chart/values.yaml --values stored/chart-values.yaml --set cpu=200m --set-string tag=2 --release wiki -n office --no-fixes --format junit",
    ),
    exit: 1,
    holds: (_, read) => renderedOrListed(installed("helm"), JSON.parse(read("OUT/findings.json")), "wiki"),
  },
  {
    command: "node stored/checkout.mjs OUT",
    exit: 0,
    holds: ({ watched, status, states, hasHook, hasInputs }) =>
      watched &&
      status === 1 &&
      states[idOf("notes")] === "known" &&
      states[idOf("wiki")] === "new" &&
      hasHook &&
      hasInputs,
  },
  { command: "validate stored/fields/seatrial.yaml docs/examples/bank.yaml --json", exit: 0 },
  // The stored shards and the stored journal are those of a Study whose failures have `separateRuns`.
  {
    command: "merge stored/shards --details --out OUT --json",
    exit: 1,
    holds: (_, read) => column(read("OUT/objectives.csv"), "failure").includes("node-b"),
  },
  {
    command: "run stored/study.yaml --resume --workers 0 --out stored/killed --json",
    exit: 1,
    holds: (_, read) => JSON.parse(read("stored/killed/manifest.json")).complete,
  },
];

/** Items that a correct result may lack, because they depend on the findings or on the wording. They are not recorded. */
export const optional = new RegExp(
  [
    // Of `answer`, only the documented fields that every result of these inputs has.
    String.raw`^key \.answer\.(?!(?:verdict(?:\.(?:status|headline|detail|text|sentences))?|rankings|policy|runs|recovery(?:\.failures)?|facts(?:\.(?:kind|severity|sentences))?|keyNumbers|services|objectives|improvements)$)`,
    String.raw`^key \.(?:assumptions|warnings|runs|trials|unchecked|plan\.oneLess|plan\.now|byMonth\.projection|environments\.findings)\.`,
    String.raw`^key .*\.(?:otherTrials|figures|importance)\.(?!downSeconds$|level$)`,
    String.raw`^key .*\.(?:alternative|caveats|condition|likelihood|oneLess|worseWithMore|zeroFailureUpper95|p\d+Interval|ci95Low|ci95High|sd|lasts|limit|note|effectSize|pValue|pCorrected|detectableDifference)\b`,
    // Columns that are named after the pools, workloads and Services of the input.
    String.raw`^column \S+ .*/`,
  ].join("|"),
);
