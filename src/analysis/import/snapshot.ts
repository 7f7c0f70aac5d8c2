/** Converts the output of `kubectl get -o yaml` to manifests and a scenario. */

import { basename } from "node:path";
import { Problems } from "../../kube/read/problems.js";
import { readSnapshotFiles, type Snapshot, topologyOf } from "../../kube/read/snapshot.js";
import { snapshotManifests } from "../../scenario/init/snapshot.js";
import { stopOrWarn, type Warn } from "../input/bad-input.js";
import { userFiles } from "../input/files.js";
import { nameOfPath } from "./names.js";
import { type ImportedScenario, type ImportTarget, writeScenario } from "./write-scenario.js";

export interface SnapshotImportOptions extends ImportTarget {
  /** Keeps the pods that controllers own, so that a run starts from the snapshot's placement. */
  readonly owned?: boolean;
}

export function importSnapshot(
  files: readonly string[],
  options: SnapshotImportOptions,
  warn: Warn,
): ImportedScenario {
  const problems = new Problems();
  const snapshot = readSnapshotFiles(files, userFiles(), problems);
  if (!problems.hasErrors && !snapshot.objects.some(({ kind }) => kind === "Node")) {
    problems.addFileError(files.join(" "), "expected Node objects (kubectl get nodes,… -A -o yaml)");
  }
  stopOrWarn(problems, warn);
  const { unlabelled } = topologyOf(snapshot.objects);
  if (unlabelled.length > 0) {
    warn(
      `warning: ${unlabelled.length} nodes have no zone label, so they are grouped into one separate zone`,
    );
  }
  const manifests = snapshotManifests(snapshot, options.owned === true, warn);
  const scenario = { path: "scenario.yaml", text: snapshotScenario(options.out, files, snapshot) };
  return writeScenario([scenario, ...manifests], options, warn);
}

function snapshotScenario(out: string, files: readonly string[], { objects }: Snapshot): string {
  const { regions } = topologyOf(objects);
  const zone = regions[0]?.zones[0] ?? "zone";
  const services = objects.flatMap((object) =>
    object.kind === "Service" && object.selector !== undefined
      ? [`${object.metadata.namespace}/${object.metadata.name}`]
      : [],
  );
  const traffic = services.map((name) => `  #     - { service: ${name}, from: { ${zone}: 10/s } }`);
  return `${[
    `# Question: what happens to this cluster (${files.map((file) => basename(file)).join(", ")}) when something fails?`,
    "#",
    `# Regions and zones: ${regions.map(({ name, zones }) => `${name} (${zones.join(", ")})`).join(", ")}, from the nodes' labels.`,
    "# Add failures, traffic and objectives, and then run: seatrial run scenario.yaml",
    "apiVersion: seatrial.dev/v1alpha1",
    "kind: Scenario",
    "metadata:",
    `  name: ${nameOfPath(out)}`,
    "spec:",
    '  seed: "1"',
    "  warmUp: 2m",
    "  horizon: 20m",
    "",
    "  workload:",
    "    manifests: [manifests]",
    ...(traffic.length === 0
      ? []
      : ["  #   traffic: # requests per second, by the zone in which they enter", ...traffic]),
    "",
    "  # failures:",
    `  #   - { name: zone-lost, kind: power, scope: { zone: ${zone} }, at: 5m, for: 10m }`,
  ].join("\n")}\n`;
}
