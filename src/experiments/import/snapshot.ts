/** Converts the output of `kubectl get -o yaml` to manifests and a scenario. */

import { basename } from "node:path";
import { formatDuration, type Micros } from "../../base/units/time.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readSnapshotFiles, unlabelledNodeCount } from "../../kube/read/snapshot.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { type ClusterFacts, warmUpFor } from "../../scenario/init/facts.ts";
import type { Contribution } from "../../scenario/init/part.ts";
import { MANIFESTS_FOLDER, snapshotFiles } from "../../scenario/init/snapshot.ts";
import { CLUSTER_PARTS, SCENARIO_FILE, starterScenario } from "../../scenario/init/starter.ts";
import { QUESTION, scenarioText } from "../../scenario/init/text.ts";
import { stopOrWarn, type Warn } from "../input/bad-input.ts";
import { userFiles } from "../input/files.ts";
import { nameOfPath } from "./names.ts";
import { type ImportedScenario, type ImportTarget, writeScenario } from "./write-scenario.ts";

export interface SnapshotImportOptions extends ImportTarget {
  /** Set to false to drop the pods that controllers own, so that a run schedules them anew. */
  readonly owned?: boolean;
}

export function importSnapshot(
  files: readonly string[],
  options: SnapshotImportOptions,
  warn: Warn,
): ImportedScenario {
  const problems = new Problems();
  const snapshot = readSnapshotFiles(files, userFiles(), problems, KNOWN_PRODUCTS);
  if (!problems.hasErrors && !snapshot.objects.some(({ kind }) => kind === "Node")) {
    problems.addFileError(files.join(" "), "expected Node objects (kubectl get nodes,… -A -o yaml)");
  }
  stopOrWarn(problems, warn);
  const unlabelled = unlabelledNodeCount(snapshot.objects);
  if (unlabelled > 0)
    warn(`warning: ${unlabelled} nodes have no zone label, so they are grouped into one separate zone`);
  const owned = options.owned !== false;
  const starter = starterScenario(snapshot.objects, {
    configuration: snapshot.configuration,
    isCopied: true,
    name: nameOfPath(options.out),
    manifests: [MANIFESTS_FOLDER],
    parts: [
      ...CLUSTER_PARTS,
      (facts) => durationPart(owned && facts.warmUpUs === 0 ? 0 : warmUpFor(0), files),
    ],
  });
  const scenario = { path: SCENARIO_FILE, text: scenarioText(starter) + suggestionsFor(starter.facts) };
  return writeScenario([scenario, ...snapshotFiles(snapshot, owned)], options, warn);
}

function durationPart(warmUpUs: Micros, files: readonly string[]): Contribution {
  const names = files.map((file) => basename(file)).join(", ");
  return {
    spec: { seed: "1", warmUp: formatDuration(warmUpUs), horizon: "20m" },
    comments: { [QUESTION]: `what happens to this cluster (${names}) when something fails?` },
  };
}

function suggestionsFor({ zones }: ClusterFacts): string {
  return `
  # Add failures and objectives. To give every Service traffic, add "defaultTraffic: { rate: 10/s }" to workload.
  # failures:
  #   - { name: zone-lost, kind: power, scope: { zone: ${zones[0]} }, at: 5m, for: 10m }
`;
}
