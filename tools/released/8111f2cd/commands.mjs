// The contracts of this release. They cover what was new in it; ../README.md describes the format.
// The policy program needs python3.
// The report of stored/plan and the locks of the two killed commands were deleted. All other stored results are as the release wrote them.
const simulate = (rest) => `${rest} --workers 0 --out OUT --json`;
const into = (folder, rest) => `node stored/into.mjs stored/${folder} OUT ${rest} --workers 0 --json`;
/** The rows of a CSV file whose cells have no line breaks, as objects. */
function rows(text) {
  const cellsOf = (line) =>
    [...`${line},`.matchAll(/(?:"((?:[^"]|"")*)"|([^,]*)),/g)].map(([, quoted, plain]) => quoted ?? plain);
  const [header, ...others] = text.trimEnd().split("\n").map(cellsOf);
  return others.map((cells) => Object.fromEntries(header.map((name, index) => [name, cells[index]])));
}
const has = (text, column, values) =>
  values.every((value) => rows(text).some((row) => row[column] === value));
/** The real Patroni can refuse a switchover, so that refusal would be a correction. */
const performs = (read, kinds) =>
  has(read("OUT/runbooks.csv"), "kind", kinds) &&
  rows(read("OUT/runbooks.csv")).every(({ kind, refusal }) => kind === "switchover" || refusal === "");
/** The order in which the four jobs of log.swf start. Job 3 fits beside job 1, and jobs 2 and 4 need the whole machine. */
const STARTS = {
  Fcfs: "1234",
  EasyBackfill: "1324",
  ShortestJobFirst: "1342",
  NewestFirst: "1342",
  NewestFirstInJavaScript: "1342",
};
const startsOf = (text, name) =>
  rows(text)
    .filter(({ policy }) => policy === name)
    .sort((a, b) => a.startedSeconds - b.startedSeconds)
    .map(({ job }) => job)
    .join("");

export const contracts = [
  {
    // Routing, DNS failover, overrides, objectives with `under`, and a runbook with its way back. No recovery meets an RTO of 1s.
    command: simulate("run stored/dr/stretched.yaml"),
    exit: 1,
    holds: (_, read) =>
      performs(read, [
        "fence",
        "waitUntil",
        "promoteReplica",
        "relaxReplication",
        "addNodes",
        "rebuildReplica",
        "restoreReplication",
        "switchover",
      ]) && has(read("OUT/summary.csv"), "metric", ["singleCopy"]),
  },
  {
    command: simulate("run stored/dr/clusters.yaml --replications 1"),
    exit: 0,
    holds: (_, read) =>
      performs(read, ["scaleUp", "restoreData"]) && has(read("OUT/nodes.csv"), "cluster", ["main", "spare"]),
  },
  {
    // etcd's size, disks and a memory leak. The pods restart, which leaves the exit code at 0.
    command: simulate("run stored/wear/scenario.yaml"),
    exit: 0,
    holds: ({ answer }, read) =>
      answer.diagnoses.length > 0 &&
      rows(read("OUT/diagnoses.csv")).length > 0 &&
      performs(read, ["deleteKeys", "compact", "defragment", "disarm"]),
  },
  {
    command: simulate("etcd stored/wear/etcd.yaml --replications 1"),
    exit: 0,
    holds: (_, read) => has(read("OUT/summary.csv"), "metric", ["fileSize", "sizeInUse", "noSpace"]),
  },
  {
    command: "init stored/services.csv --workers 0 --out OUT",
    exit: 0,
    holds: (_, read) =>
      ["front-desk", "StatefulSet", "seatrial.dev/node-pool"].every((word) =>
        read("OUT/services.yaml").includes(word),
      ),
  },
  {
    // The stored plan has four months and a record of its files. The new plan replaces them, and keeps the user's notes.
    command: into(
      "plan",
      "plan stored/budget/scenario.yaml --survive anyZone --months 6 --start 2027-01 --range 25% --no-simulate",
    ),
    exit: 0,
    holds: (_, read) =>
      has(read("OUT/plan.csv"), "date", ["2027-06"]) &&
      ["orders.csv", "planned.yaml"].every((name) => read(`OUT/${name}`) !== read(`stored/plan/${name}`)) &&
      rows(read("OUT/orders.csv")).some(
        ({ action, nodes, price }) => action === "buy" && Number(price) === 4800 * nodes,
      ) &&
      read("OUT/notes.txt") === read("stored/plan/notes.txt"),
  },
  {
    command: simulate("run stored/plan/planned.yaml"),
    exit: 0,
    holds: ({ objectives }) => objectives.length > 0,
  },
  {
    // A year at 146 a month, less 30 %, is 1226.4.
    command: simulate(
      "plan stored/budget/rented.yaml --survive anyZone --growth 1% --months 12 --prices stored/budget/prices.csv --usage stored/budget/cpu.csv --percentile 50 --no-simulate",
    ),
    exit: 0,
    holds: (_, read) =>
      rows(read("OUT/orders.csv")).some(
        ({ action, unitPrice }) => action === "commit" && Math.abs(unitPrice - 1226.4) < 1,
      ) && has(read("OUT/usage.csv"), "workload", ["office/portal"]),
  },
  {
    // It continues a search that was killed. Only a standby survives the loss of the home site.
    command: into("killed-plan", "plan stored/dr/designs.yaml --layouts --replications 1 --resume"),
    exit: 0,
    holds: ({ kind }, read) =>
      kind === "layouts" &&
      has(read("OUT/designs.csv"), "layout", ["today", "homeOnly", "warmStandby", "hotStandby"]) &&
      rows(read("OUT/designs.csv"))
        .find(({ result }) => result === "chosen")
        .layout.endsWith("Standby") &&
      read("OUT/planned.yaml").includes("clusters:"),
  },
  {
    command: "import swf stored/jobs/log.swf --resample --no-requeue --out OUT",
    exit: 0,
    holds: (_, read) => rows(read("OUT/tasks.csv")).length === 4,
  },
  {
    command: simulate(
      "compare stored/jobs/imported/scenario.yaml --policy Fcfs --policy EasyBackfill --policy ShortestJobFirst --policy stored/jobs/newest-first.py --policy stored/jobs/newest-first.js",
    ),
    exit: 0,
    holds: (_, read) =>
      Object.entries(STARTS).every(([policy, order]) => startsOf(read("OUT/jobs.csv"), policy) === order) &&
      has(read("OUT/summary.csv"), "metric", ["jobWaitMean", "jobSlowdown", "fairness"]),
  },
  {
    command: simulate("run stored/tuning.yaml"),
    exit: 0,
    holds: (_, read) =>
      ["KubeSchedulerConfiguration", "MostAllocated", "percentageOfNodesToScore"].every((word) =>
        read("OUT/tuned-scheduler.yaml").includes(word),
      ),
  },
  // The stored shards and the stored journal are those of a Study with two clusters.
  {
    command: "merge stored/shards --out OUT --json",
    exit: 0,
    holds: (_, read) => has(read("OUT/objectives.csv"), "under", ["anyCluster"]),
  },
  {
    command: into("killed", "run stored/dr/study.yaml --resume"),
    exit: 0,
    holds: (_, read) => JSON.parse(read("OUT/manifest.json")).complete,
  },
  {
    // A corrected figure may make a finding worse than the stored one, but never new.
    command: simulate("check stored/repo --no-fixes --no-cache --baseline stored/baseline.json"),
    holds: ({ findings }) => {
      const found = (name) => findings.find(({ id }) => id === `single-replica:deployment/office/${name}`);
      return (
        ["known", "worse"].includes(found("portal").baseline.state) &&
        found("preview").isOutsideProduction &&
        !found("preview").fails
      );
    },
  },
  {
    command:
      "validate stored/seatrial-every.yaml docs/examples/tuning/scheduler.yaml docs/examples/disaster.yaml docs/examples/designs.yaml --kubernetes-version 1.34 --json",
    exit: 0,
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
    // Keys that the manual does not describe.
    String.raw`^key \.(?:contexts|tuning\.|breakdown\.|monthsByRequests\.|capacity\.other|byMonth\.(?:costsIfKept|replacesIn)|objectives\.sharedWith)`,
    // Columns that are named after the pools, workloads and Services of the input.
    String.raw`^column \S+ .*/`,
  ].join("|"),
);
