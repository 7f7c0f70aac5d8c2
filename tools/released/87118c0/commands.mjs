// The contracts of this release. ../README.md describes the format.
import { filesOf, textOf } from "../release-files.mjs";

const COMMIT = "87118c0";
const MAIN = "scenarios/production-centre-lost/scenario.yaml";
const ONE = "scenarios/node-failure-defaults/scenario.yaml";
const SNAPSHOT = "--snapshot docs/examples/cluster.yaml";

function simulate(file) {
  return /^kind: EtcdStudy/m.test(textOf(COMMIT, file))
    ? `etcd ${file} --replications 2 --out OUT --quiet`
    : `compare ${file} --replications 1 --out OUT --quiet`;
}

/** A script may look for any metric that the release wrote. */
function keepsMetrics(_, read) {
  const metricsOf = (text) =>
    text
      .trimEnd()
      .split("\n")
      .map((line) => line.split(",")[2]);
  const today = new Set(metricsOf(read("OUT/replications.csv")));
  const released = textOf(COMMIT, "results/reference/production-centre-lost/replications.csv");
  return metricsOf(released).every((metric) => today.has(metric));
}

export const contracts = [
  ...filesOf(COMMIT, /^scenarios\/([^/]+)\/scenario\.yaml$/).map((file) => ({
    command: simulate(file),
    holds: file === MAIN ? keepsMetrics : undefined,
  })),
  ...[
    `run ${ONE} --replications 2 --seed a --workers 2 --out OUT --json`,
    "compare scenarios/gpu-packing/scenario.yaml --policy BestFit --policy docs/examples/least-memory.ts --replications 1 --out OUT --quiet",
    `plan ${ONE} --replications 1 --quiet`,
    `explain ${SNAPSHOT}`,
    `schedule ${SNAPSHOT} -o json`,
    `schedule ${SNAPSHOT} --add docs/examples/shop.yaml`,
    "validate scenarios/link-cut/scenario.yaml",
    "schema",
    "import snapshot docs/examples/cluster.yaml --out OUT && run OUT/scenario.yaml --replications 1 --horizon 5m --out OUT/results --quiet",
    "policies",
  ].map((command) => ({ command })),
  ...filesOf(COMMIT, /^docs\/examples\/(.+)\.mjs$/).map((file) => ({ command: `node ${file}`, exit: 0 })),
];
