// The contracts of this release, for ../../tools/released-contracts.mjs. They cover what was new in it.
// Each entry has a command. `exit` is its exit code (default: 0 or 1). `holds` gets the standard output, parsed if it is JSON,
// and a function that reads a file. No entry depends on wording, on a random draw, or on which fix is chosen.
// The only figures are those that follow from the input by arithmetic.
// Deleted from the stored results: the reports, the lock of stored/killed-fixes, and the manifest and other tables of stored/fixes.
// The column `measured` of stored/drill/drill.csv was filled in, and stored/sites/ours.yaml was added. The rest is as the release wrote it.
const simulate = (rest) => `${rest} --workers 0 --out OUT --json`;
const into = (folder, rest) => `node stored/into.mjs stored/${folder} OUT ${rest} --workers 0 --json`;
const patched = (folder, first, second) =>
  `node stored/patched.mjs stored/${folder} OUT ${first} then ${second}`;
/** The rows of a CSV file whose cells have no line breaks, as objects. */
function rows(text) {
  const cellsOf = (line) =>
    [...`${line},`.matchAll(/(?:"((?:[^"]|"")*)"|([^,]*)),/g)].map(([, quoted, plain]) => quoted ?? plain);
  const [header, ...others] = text.trimEnd().split("\n").map(cellsOf);
  return others.map((cells) => Object.fromEntries(header.map((name, index) => [name, cells[index]])));
}
const has = (text, column, values) =>
  values.every((value) => rows(text).some((row) => row[column] === value));
const row = (text, column, value) => rows(text).find((one) => one[column] === value);
const isUnchallenged = ({ status, challenged }) => status !== "fail" && challenged === false;

export const contracts = [
  {
    // The exit code is that of the unchanged input. The patch applies and ends the miss, and no output has the password.
    command: patched("base", "run scenario.yaml --try-fixes", "run scenario.yaml"),
    exit: 0,
    holds: ({ exit, answer, isUnedited, isApplied, second }, read) =>
      exit === 1 &&
      answer.improvements.solution.changes.length > 0 &&
      isUnedited &&
      isApplied &&
      second.exit === 0 &&
      read("OUT/fixed.yaml").includes("kind: Scenario") &&
      ["fixed.yaml", "fixes.patch", "improvements.csv", "report.html"].every(
        (name) => !read(`OUT/${name}`).includes("do-not-copy-this"),
      ),
  },
  {
    command: simulate("run stored/fixes/fixed.yaml"),
    exit: 0,
    holds: ({ answer }) => answer.verdict.challenged === true,
  },
  {
    // It continues a search for fixes that was killed.
    command: into("killed-fixes", "run stored/base/scenario.yaml --try-fixes --resume"),
    exit: 1,
    holds: ({ complete }, read) => complete && read("OUT/fixes.patch").includes("app.yaml"),
  },
  {
    // Both pods can be in one centre, but nothing searches for that. The scenario extends a folder.
    command: simulate("run stored/variants/lucky.yaml --no-challenge"),
    exit: 0,
    holds: ({ answer }, read) =>
      isUnchallenged(answer.verdict) && rows(read("OUT/recovery.csv")).every(({ atRisk }) => atRisk === ""),
  },
  {
    // The same input is challenged by default, without --each-failure.
    command: simulate("run stored/variants/lucky.yaml --fail-on-risk"),
    exit: 1,
    holds: ({ answer }, read) =>
      answer.verdict.challenged === true && has(read("OUT/recovery.csv"), "atRisk", ["true"]),
  },
  {
    command: simulate("run stored/variants/lucky.yaml --failure b-lost"),
    exit: 0,
    holds: ({ answer }, read) =>
      isUnchallenged(answer.verdict) &&
      rows(read("OUT/recovery.csv"))
        .map(({ failure }) => failure)
        .join() === "b-lost",
  },
  {
    // BestFit puts both pods on one node, where they wait 5m for their eviction. The objective is 2m.
    command: simulate("compare stored/variants/lucky.yaml --policy BestFit --policy default --no-challenge"),
    exit: 1,
    holds: ({ answer }, read) => {
      const [best, other] = rows(read("OUT/policies.csv"));
      return (
        answer.policyTable.rows.length === 2 &&
        [best.policy, best.chosen, best.baseline, other.chosen, other.result].join() ===
          "default,true,BestFit,false,missed" &&
        Number(other.worstRecoverySeconds) > 120
      );
    },
  },
  {
    // The second answer of a plan. With its patch, the plan needs fewer nodes, and at least the 4 that the requests take.
    command: patched(
      "large",
      "plan scenario.yaml --replications 1",
      "plan scenario.yaml --no-simulate --no-challenge",
    ),
    exit: 0,
    holds: ({ exit, excess, withChanges: { planned, alternative }, isUnedited, isApplied, second }, read) =>
      exit === 0 &&
      excess.boundNodes === 4 &&
      alternative.nodes >= 4 &&
      alternative.nodes < planned.nodes &&
      isUnedited &&
      isApplied &&
      second.plan.search.counts["a/apps"] < planned.nodes &&
      read("OUT/fixed.yaml").includes("kind: Scenario"),
  },
  { command: simulate("run stored/plan/fixed.yaml"), exit: 0 },
  {
    command: "init stored/sites/services.csv --sites town=a,b --sites hills=c --workers 0 --out OUT",
    exit: 0,
    holds: (_, read) =>
      ["standby", "cluster-per-centre", "slow-centre", "way-back"].every((name) =>
        read(`OUT/${name}.yaml`).includes("extends:"),
      ),
  },
  {
    // It extends the stored standby.yaml, whose runbook inherits 25m to decide and 1m to fence.
    command: simulate("run stored/sites/ours.yaml"),
    exit: 1,
    holds: (_, read) => {
      const seconds = (kind) => {
        const { fromSeconds, untilSeconds } = row(read("OUT/runbooks.csv"), "kind", kind);
        return Math.round(untilSeconds - fromSeconds);
      };
      return (
        seconds("after") === 1500 &&
        seconds("fence") >= 60 &&
        has(read("OUT/runbooks.csv"), "kind", ["scaleUp", "promoteReplica"])
      );
    },
  },
  {
    // The stored sheet has 30s of lost writes, at 10 a second. The objective allows 100.
    command: simulate(
      "drill stored/variants/rehearsal.yaml --measured stored/drill/drill.csv --replications 1",
    ),
    exit: 1,
    holds: (_, read) => {
      const stage = (id) => row(read("OUT/stages.csv"), "id", id);
      return (
        stage("dataLoss/external/orders").measuredSeconds === "30" &&
        stage("step/on-call#3").measuredSeconds === "120" &&
        stage("repair").measuredAtSeconds === "600" &&
        read("OUT/record.html").includes("orders") &&
        read("OUT/calibrated.yaml").includes("lag")
      );
    },
  },
  {
    // The shards of a Study whose placements.json has a risk for each variant, and whose replications.csv has `untilRepair`.
    command: "merge stored/shards --fail-on-risk --out OUT --json",
    exit: 1,
    holds: (_, read) =>
      JSON.parse(read("OUT/manifest.json")).complete &&
      rows(read("OUT/objectives.csv")).every(({ met }) => met === "true") &&
      read(`OUT/${/risks\/\S+\.yaml/.exec(read("OUT/.seatrial-files"))}`).includes("kind: Scenario"),
  },
  {
    // `unreplicatedWrites`, `topics`, `readiness` and the metrics of skew. Three pods are spread over three centres.
    command: simulate("run stored/stores/scenario.yaml --no-challenge"),
    exit: 1,
    holds: (_, read) =>
      Number(row(read("OUT/recovery.csv"), "store", "statefulset/office/queue").rpoSeconds) > 0 &&
      has(read("OUT/summary.csv"), "metric", ["nodeSkew", "zoneSkew"]) &&
      row(read("OUT/summary.csv"), "metric", "zoneSkewBeforeFailure").mean === "0",
  },
  {
    // The outage that a step causes lasts at least 3m, and the failure only 2m.
    command: simulate("run stored/variants/restart.yaml --no-challenge"),
    exit: 1,
    holds: (_, read) =>
      Number(row(read("OUT/summary.csv"), "metric", "failureRto").mean) <
        Number(row(read("OUT/summary.csv"), "metric", "rto").mean) &&
      has(read("OUT/failures.csv"), "kind", ["step"]) &&
      has(read("OUT/recovery.csv"), "step", ["cleanup/deletePods"]),
  },
  {
    command: "node stored/library.mjs OUT",
    exit: 0,
    holds: ({ verdict, met, result, unchallenged, hasSheet, drilled, design, wroteResults }) =>
      [verdict.status, result, drilled.status].join() === "fail,missed,fail" &&
      typeof verdict.headline === "string" &&
      met.includes(false) &&
      isUnchallenged(unchallenged) &&
      hasSheet &&
      ["pass", "warn"].includes(design.status) &&
      !wroteResults,
  },
  {
    // Other files that the release wrote, and the new fields that no command above uses.
    command:
      "validate stored/drill/calibrated.yaml stored/plan/planned.yaml stored/plan/counter-example-1.yaml stored/sites/scenario.yaml stored/sites/cluster-per-centre.yaml stored/sites/slow-centre.yaml stored/sites/way-back.yaml stored/sites/etcd-2-2-1.yaml stored/variants/other-fields.yaml stored/variants/shipped.yaml --json",
    exit: 0,
  },
];

/** The documented keys that are new, and that these inputs always have. The contracts of earlier releases have the others. */
const KEYS = [
  String.raw`answer(?:\.(?:verdict(?:\.(?:status|challenged))?|judgement(?:\.result)?|unchallenged|opening(?:\.sentences)?|policyTable(?:\.(?:rows|metrics))?|improvements(?:\.solution)?|choice(?:\.(?:recommended|ranked))?))?`,
  String.raw`status|challenged|excess(?:\.(?:boundNodes|blockers))?|withChanges(?:\.(?:changes|(?:planned|alternative)(?:\.(?:counts|nodes|costs|purchases))?))?`,
];

/** Items that a correct result may lack, because they depend on the findings or on the input's names. They are not recorded. */
export const optional = new RegExp(
  [
    String.raw`^key \.(?!(?:${KEYS.join("|")})$)`,
    String.raw`^column \S+ .*/`,
    // The metrics of policies.csv depend on the result. Those of the success rate stand for the others.
    String.raw`^column policies\.csv (?!availability\.).*\.`,
    // Earlier contracts have these tables, and this release did not change their columns.
    String.raw`^column (?:pods|nodes|timeseries|ledgers|conditions|diagnoses|causes|outages|tornado|runbooks|objectives|cells)\.csv `,
  ].join("|"),
);
