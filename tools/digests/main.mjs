/** `npm run digests` writes test/digests.json again. The tests compare the shipped scenarios with that file. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { digestRows, shippedScenarios, shippedStudies, studyDigestRows } from "./cases.mjs";

const MODULES = [
  "scenario/compile/compile.ts",
  "scenario/etcd-study/etcd-study.ts",
  "kube/read/files.ts",
  "cluster/simulate.ts",
  "etcd/standalone/run.ts",
  "base/failures/released-kinds.ts",
  "etcd/standalone/released-kinds.ts",
];

const root = fileURLToPath(new URL("../..", import.meta.url));
const parts = await Promise.all(MODULES.map((file) => import(`../../src/${file}`)));
const library = Object.assign({}, ...parts);
const rows = [
  ...shippedScenarios(root).flatMap((scenario) => digestRows(library, root, scenario)),
  ...shippedStudies(root).flatMap((name) => studyDigestRows(library, root, name)),
];
const entries = rows.map(({ scenario, policy, digest, tables }) => [
  `${scenario}/${policy}`,
  { digest, tables },
]);
writeFileSync(
  join(root, "test", "digests.json"),
  `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`,
);
console.log(`${rows.length} digests written to test/digests.json`);
