// The contracts of this release, for ../../tools/released-contracts.mjs. They cover what was new in it.
// Each entry has a command. `exit` is its exit code (default: 0 or 1). `holds` gets the standard output, parsed if it is JSON,
// and a function that reads a file. No entry depends on wording, on a random draw, or on which fix is chosen.
// The only figures are those that follow from the input by arithmetic.
// The release wrote stored/study (from stored/tables/services.xlsx), stored/chart/generated and stored/chart/fixes, whose other files
// were deleted. Its web page wrote stored/page/services.zip. The other files are inputs.
import { spawnSync } from "node:child_process";

for (const program of ["helm", "kustomize"])
  if (spawnSync(program, ["version"]).error)
    console.log(`released 8eaa2b24: the contracts that need ${program} are skipped`);

const simulate = (rest) => `${rest} --workers 0 --out OUT --json`;
/** Runs commands in a copy of a stored folder. They write to OUT/inputs/step-N, so that no item is recorded which a skip would lose. */
const needing = (program, folder, commands, holds) => ({
  command: `node stored/needs.mjs ${program} stored/${folder} OUT ${commands.join(" then ")}`,
  exit: 0,
  holds: ({ skipped, steps }, read) => skipped === true || holds(steps, (file) => read(`OUT/inputs/${file}`)),
});
/** The rows of a CSV file whose cells have no line breaks, as objects. */
function rows(text) {
  const cellsOf = (line) =>
    [...`${line},`.matchAll(/(?:"((?:[^"]|"")*)"|([^,]*)),/g)].map(([, quoted, plain]) => quoted ?? plain);
  const [header, ...others] = text.trimEnd().split("\n").map(cellsOf);
  return others.map((cells) => Object.fromEntries(header.map((name, index) => [name, cells[index]])));
}
const valuesOf = (text, column, where = {}) =>
  rows(text)
    .filter(
      (row) => row[column] !== "" && Object.entries(where).every(([name, value]) => row[name] === value),
    )
    .map((row) => row[column]);
const rpoOf = (read, failure) => Number(valuesOf(read("OUT/recovery.csv"), "rpoSeconds", { failure })[0]);
const rtoOf = (read, failure) =>
  Math.max(...valuesOf(read("OUT/recovery.csv"), "rtoSeconds", { failure }).map(Number));
const isWithin = (value, least, most) => value >= least && value <= most;
const lacksPassword = (read, files) => files.every((file) => !read(file).includes("do-not-copy-this"));
const ONCE = "--replications 1 --no-challenge";

export const contracts = [
  {
    // The second sheet of a workbook: a formula, a unit in a format, any names, a product, and the columns Talks to, Runs in and RTO.
    command:
      "init stored/tables/services.xlsx --sites 上海=张江,金桥 --sites 北京=亦庄 --workers 0 --out OUT",
    exit: 0,
    holds: (_, read) =>
      ["replicas: 4", "512Mi", "kind: StatefulSet", "nodeAffinity"].every((text) =>
        read("OUT/services.yaml").includes(text),
      ) &&
      ["手机银行", "张江", "to: default/orders-db"].every((text) =>
        read("OUT/scenario.yaml").includes(text),
      ) &&
      /deployment\/default\/reports\b.*atMost: 4h/.test(read("OUT/scenario.yaml")) &&
      read("OUT/damaged-data.yaml").includes("dataDamage"),
  },
  {
    // Chinese headers in GBK, and a row for each environment.
    command: "init stored/tables/gbk.csv --encoding gbk --environment prod --workers 0 --out OUT",
    exit: 0,
    holds: (_, read) =>
      ["name: bank", "replicas: 3", "4Gi"].every((text) => read("OUT/services.yaml").includes(text)) &&
      read("OUT/scenario.yaml").includes("网上银行"),
  },
  {
    // The stored study, with a display name in a flag. Reports runs only in the lost site, and people take 25m to decide.
    command: simulate(`run stored/study/scenario.yaml --failure 上海-lost --horizon 15m ${ONCE}`),
    exit: 1,
    holds: ({ displayNames }, read) =>
      JSON.stringify(displayNames).includes("张江") &&
      valuesOf(read("OUT/recovery.csv"), "displayName").includes("手机银行"),
  },
  {
    // 25m to decide and 30m to restore. The hourly backup is lost with up to 15m until the notice. Ransomware destroys the only backup.
    command: simulate(`run stored/study/damaged-data.yaml --horizon 90m --no-challenge`),
    exit: 1,
    holds: (_, read) =>
      isWithin(rtoOf(read, "wrong-delete"), 3300, 3600) &&
      isWithin(rpoOf(read, "wrong-delete"), 900, 4500) &&
      valuesOf(read("OUT/recovery.csv"), "noCopyLeft", { failure: "ransomware" }).includes("true"),
  },
  {
    // A delayed replica: 25m to decide and 10m to restore. Only the 15m until the notice are lost.
    command: simulate(`run stored/variants/delayed.yaml --failure wrong-delete ${ONCE}`),
    exit: 0,
    holds: (_, read) =>
      isWithin(rtoOf(read, "wrong-delete"), 2100, 2400) && rpoOf(read, "wrong-delete") === 900,
  },
  {
    // A list of backups, with `pointInTime`, `retention` and `protected`. The file has the calculation.
    command: simulate("run scenarios/damaged-data/scenario.yaml --no-challenge"),
    exit: 1,
    holds: (_, read) => rpoOf(read, "wrong-delete") === 1200 && rpoOf(read, "ransomware") === 9 * 86_400,
  },
  {
    // A study that the web page has saved, with the workbook that it wrote.
    command: `node stored/unzipped.mjs stored/page/services.zip OUT run scenario.yaml --failure centre-lost/a ${ONCE} --workers 0 --json`,
    holds: (_, read) => valuesOf(read("OUT/recovery.csv"), "displayName").includes("Web shop <b>new</b>"),
  },
  {
    command: "node stored/unzipped.mjs stored/page/services.zip OUT init services.xlsx --workers 0",
    exit: 0,
    holds: (_, read) =>
      ["replicas: 3", "500m", "1Gi"].every((text) => read("OUT/services.yaml").includes(text)),
  },
  // The patch edits the values, and ends the miss. No output has the password.
  needing(
    "helm",
    "chart",
    ["run scenario.yaml --try-fixes --json", "apply", "run scenario.yaml"],
    ([first, applied, second], read) =>
      first.exit === 1 &&
      Array.isArray(first.answer.improvements.solution.byHand) &&
      applied.exit === 0 &&
      !read("envs/production/values.yaml").includes("replicaCount: 1") &&
      read("charts/shop/values.yaml").includes("replicaCount: 1") &&
      second.exit === 0 &&
      lacksPassword(read, ["step-0/fixes.patch", "step-0/fixed.yaml", "step-0/report.html"]),
  ),
  // A new scenario refers to the chart. The stored one renders it anew, and its only pod is lost with its zone.
  needing(
    "helm",
    "chart",
    [
      "init charts/shop --values envs/staging/values.yaml --set replicaCount=4",
      "run generated/scenario.yaml --replications 7 --no-challenge",
    ],
    ([created, stored], read) =>
      created.exit === 0 &&
      ["charts/shop", "envs/staging/values.yaml", "replicaCount: 4"].every((text) =>
        read("step-0/scenario.yaml").includes(text),
      ) &&
      stored.exit === 1,
  ),
  // A HelmRelease with 2 replicas, and an Application with 4.
  needing(
    "helm",
    "deployers",
    [`run scenario.yaml --replication 0 --no-challenge`],
    ([{ exit }], read) =>
      exit === 0 &&
      Object.entries({ cart: 2, search: 4 }).every(
        ([name, replicas]) =>
          rows(read("step-0/pods.csv")).filter(
            ({ workload, createdSeconds }) => workload.endsWith(`/${name}`) && Number(createdSeconds) < 60,
          ).length === replicas,
      ) &&
      lacksPassword(read, ["step-0/report.html", "step-0/manifest.json"]),
  ),
  // Production has one replica, and its base has three.
  needing(
    "kustomize",
    "overlay",
    ["init . --environment staging", "run scenario.yaml --no-challenge"],
    ([created, stored], read) =>
      created.exit === 0 && read("step-0/scenario.yaml").includes("overlays/staging") && stored.exit === 1,
  ),
  {
    // The fixed.yaml of a chart has a copy of the objects, and needs no helm.
    command: simulate("run stored/chart/fixes/fixed.yaml"),
    exit: 0,
    holds: ({ answer }) => answer.verdict.challenged === true,
  },
  {
    // The strategy Recreate speaks against a second pod. With the flag, there is a patch.
    command: simulate("run stored/variants/singleton.yaml --try-fixes --unsafe-fixes"),
    exit: 1,
    holds: ({ answer }, read) =>
      answer.improvements.solution.changes.length > 0 && read("OUT/fixes.patch").includes("singleton"),
  },
  {
    // The namespaces share the cost of the nodes. guest requests 14 cores, and pay 5.
    command: simulate("plan scenarios/three-tenants/scenario.yaml --months 1 --no-simulate --no-challenge"),
    holds: ({ tenants }, read) =>
      tenants.length > 0 &&
      valuesOf(read("OUT/tenants.csv"), "cpuRequestCores", { namespace: "guest" }).join() === "14" &&
      valuesOf(read("OUT/tenants.csv"), "cpuRequestCores", { namespace: "pay" }).join() === "5",
  },
  {
    // A forecast with dates in a workbook: 48 pods today, then 150 % and 200 % of that.
    command: simulate(
      "plan docs/examples/rented.yaml --survive anyZone --forecast stored/tables/forecast.xlsx --prices stored/tables/prices.xlsx --no-simulate --no-challenge",
    ),
    holds: (_, read) =>
      valuesOf(read("OUT/plan.csv"), "pods").join() === "48,72,96" &&
      valuesOf(read("OUT/plan.csv"), "date").at(-1) === "2027-02",
  },
  {
    command: "node stored/library.mjs OUT",
    exit: 0,
    holds: ({ displayNames, manifests, verdict }) =>
      displayNames.includes("网上银行") && manifests.includes("replicas: 1") && verdict.challenged === true,
  },
  {
    // The other files of the stored study, and the new fields that no command above uses.
    command:
      "validate stored/variants/other-fields.yaml stored/study/slow-centre.yaml stored/study/way-back.yaml stored/study/standby.yaml stored/study/cluster-per-centre.yaml stored/study/etcd-2-2-1.yaml --json",
    exit: 0,
  },
];

/** The documented keys that are new, and that these inputs always have. The contracts of earlier releases have the others. */
const KEYS = [
  "displayNames",
  String.raw`tenants(?:\.(?:month|namespace|pool|requests|requestCost|idleCost))?`,
  String.raw`answer(?:\.improvements(?:\.solution)?)?`,
];

/** Items that a correct result may lack, because they depend on the findings or on the input's names. They are not recorded. */
export const optional = new RegExp(
  [
    String.raw`^key \.(?!(?:${KEYS.join("|")})$)`,
    String.raw`^column \S+ .*/`,
    // Earlier contracts have the other tables, to which this release has added at most these columns.
    String.raw`^column (?!(?:tenants|recovery|improvements|orders)\.csv )\S+ (?!(?:displayName|outcome)$)`,
  ].join("|"),
);
