/** `seatrial isolation check`: the audit of a snapshot, without a simulation. */

import { BadInput, stopOnErrors } from "../../analysis/input/bad-input.js";
import { userFiles } from "../../analysis/input/files.js";
import { counted, listLines, tableLines } from "../../base/text-table.js";
import type { IsolationRule } from "../../cluster/isolation/rules/rules.js";
import {
  auditSnapshot,
  type Finding,
  type SnapshotAudit,
  snapshotWorkloads,
} from "../../cluster/isolation/rules/snapshot.js";
import { DOMAINS } from "../../cluster/isolation/rules/words.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { Problems } from "../../kube/read/problems.js";
import { compileRules } from "../../scenario/compile/isolation.js";
import { compileTopology } from "../../scenario/compile/topology.js";
import { parseScenario } from "../../scenario/scenario.js";
import type { Topology } from "../../topology/topology.js";
import { EXIT } from "./exit.js";
import { readPlacementFiles } from "./snapshot-files.js";
import type { Terminal } from "./terminal.js";

export interface CheckOptions {
  readonly snapshot: readonly string[];
  readonly rules?: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

/** Exits with 1 where a required rule is broken. */
export function checkSnapshot(options: CheckOptions, terminal: Terminal): number {
  const { snapshot } = readPlacementFiles(options, terminal);
  const problems = new Problems();
  const file = options.rules ?? options.snapshot.join(" ");
  const document = { file, positionOf: () => ({ line: 1, column: 1 }) };
  const nodes = snapshot.objects.filter((object) => object.kind === "Node");
  const topology = compileTopology({}, nodes, [], { document, at: [] }, problems);
  stopOnErrors(problems);
  if (topology === undefined)
    throw new BadInput([`${file}: expected nodes whose labels say where they stand`]);
  const rules = options.rules === undefined ? [] : rulesOf(options.rules, snapshot.objects, topology);
  const audit = auditSnapshot(snapshot.objects, topology.nodes, rules);
  const broken = audit.findings.filter(({ extent, ruling }) => extent > 0 && ruling.level === "required");
  terminal.out(options.json === true ? JSON.stringify(audit, undefined, 2) : textOf(audit).join("\n"));
  return broken.length > 0 ? EXIT.missed : EXIT.fine;
}

/** The rules of a scenario on the workloads of the snapshot. */
function rulesOf(
  path: string,
  objects: readonly KubernetesObject[],
  topology: Topology,
): readonly IsolationRule[] {
  const { scenario, problems } = parseScenario(path, userFiles());
  stopOnErrors(problems);
  const written = scenario?.scenario.spec.isolation;
  if (scenario === undefined || written === undefined) {
    throw new BadInput([`${path}: expected a scenario with spec.isolation`]);
  }
  const place = { document: scenario.document, at: ["spec", "isolation"] };
  const found = new Problems();
  const workloads = snapshotWorkloads(objects);
  const rules = compileRules(written, workloads, { objects, topology }, true, place, found);
  stopOnErrors(found);
  return rules;
}

/** Pods and workloads that are named; the rest is counted. */
const PODS_SHOWN = 3;
const WORKLOADS_SHOWN = 20;

function textOf({ findings, carried }: SnapshotAudit): string[] {
  const wrong = findings.filter(({ extent }) => extent > 0);
  const required = wrong.filter(({ ruling }) => ruling.level === "required");
  const preferred = wrong.filter(({ ruling }) => ruling.level === "preferred");
  const held = findings.length - wrong.length;
  const head = `${counted(required.length, "rule")} broken, ${counted(preferred.length, "preference")} not met, ${held} kept`;
  const section = (title: string, list: readonly Finding[]): string[] =>
    list.length === 0 ? [] : ["", title, ...listLines(list.map(findingCells)).map((line) => `  ${line}`)];
  // By what one centre carries: that is what people plan for.
  const worst = carried
    .filter(({ running }) => running > 1)
    .toSorted((a, b) => b.fullest.centre.pods / b.running - a.fullest.centre.pods / a.running);
  const rows = worst.slice(0, WORKLOADS_SHOWN).map(({ workload, running, fullest }) => [
    workload,
    String(running),
    ...DOMAINS.map((domain) => {
      const { pods, place } = fullest[domain];
      return place === "" ? "–" : `${Math.round((100 * pods) / running)} % ${place}`;
    }),
  ]);
  const more = worst.length - rows.length;
  return [
    head,
    ...section("Broken", required),
    ...section("Not met", preferred),
    ...(rows.length === 0
      ? []
      : ["", ...tableLines({ header: ["Most pods in one", "pods", ...DOMAINS], rows })]),
    ...(more > 0 ? [`and ${counted(more, "workload")} more; --json has all`] : []),
  ];
}

function findingCells({ ruling, extent, pods }: Finding): string[] {
  const { rule, workload, dimension } = ruling;
  const named = pods.slice(0, PODS_SHOWN).join(", ");
  const others = pods.length > PODS_SHOWN ? ` and ${pods.length - PODS_SHOWN} more` : "";
  return [workload === "" ? "all" : workload, dimension, rule, counted(extent, "pod"), `${named}${others}`];
}
