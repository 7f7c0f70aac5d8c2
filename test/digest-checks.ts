/** Checks determinism across commits: the shipped scenarios must give the digests recorded in test/digests.json. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { releasedFailureKind } from "../src/base/failures/released-kinds.ts";
import { simulate } from "../src/cluster/simulate.ts";
import { releasedEventKind } from "../src/etcd/standalone/released-kinds.ts";
import { runEtcdVariant } from "../src/etcd/standalone/run.ts";
import { fileSource } from "../src/kube/read/files.ts";
import { loadScenario } from "../src/scenario/compile/compile.ts";
import { loadEtcdStudy } from "../src/scenario/etcd-study/etcd-study.ts";
import { digestRows, shippedScenarios, shippedStudies, studyDigestRows } from "../tools/digests/cases.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const library = {
  loadScenario,
  loadEtcdStudy,
  fileSource,
  simulate,
  runEtcdVariant,
  releasedFailureKind,
  releasedEventKind,
};
export const REGENERATE =
  "The run of a shipped scenario changed. If that is meant, say why in CHANGELOG.md and regenerate the file: npm run digests. Also rewrite the gallery: SEATRIAL_SCENARIOS=all npm run wording -- docs/gallery";

export const RECORDED = JSON.parse(readFileSync(join(root, "test/digests.json"), "utf8")) as Record<
  string,
  { digest: string; tables: string }
>;

const studies = shippedStudies(root);

/** The names of the shipped scenarios and EtcdStudy files. */
export const SHIPPED = [...shippedScenarios(root), ...studies];

/** Those that `npm test` runs. Together they take about a second. */
export const QUICK = [
  "addresses-used-up",
  "container-networks",
  "dns-zone-lost",
  "etcd-flapping-link",
  "front-doors",
  "late-service",
  "link-cut",
  "node-failure-defaults",
  "retry-storm",
];

export function expectRecordedDigests(name: string): void {
  const rows = studies.includes(name)
    ? studyDigestRows(library, root, name)
    : digestRows(library, root, name);
  const now = Object.fromEntries(
    rows.map(({ policy, digest, tables }) => [`${name}/${policy}`, { digest, tables }]),
  );
  const before = Object.fromEntries(Object.entries(RECORDED).filter(([run]) => run.startsWith(`${name}/`)));
  expect(now, REGENERATE).toEqual(before);
}
