/**
 * Checks a cluster snapshot for violations of isolation rules, such as spread and anti-affinity requirements.
 * Nothing is simulated.
 */

import type { IsolationRule } from "../../cluster/isolation/rules/rules.ts";
import {
  auditSnapshot,
  type SnapshotAudit,
  snapshotWorkloads,
} from "../../cluster/isolation/rules/snapshot.ts";
import { BadInput, stopOnErrors, type Warn } from "../../experiments/input/bad-input.ts";
import { userFiles } from "../../experiments/input/files.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { Problems } from "../../kube/read/problems.ts";
import { compileRules } from "../../scenario/compile/isolation.ts";
import { compileTopology } from "../../scenario/compile/topology.ts";
import { parseScenario } from "../../scenario/scenario.ts";
import type { Topology } from "../../topology/topology.ts";
import { openSnapshot, type SnapshotFiles } from "../queries/open-snapshot.ts";

export interface AuditQuery extends Pick<SnapshotFiles, "renderings"> {
  readonly snapshot: readonly string[];
  /**
   * The path of a scenario file. If it is set, the snapshot is also checked against the rules in that
   * scenario's `spec.isolation`.
   */
  readonly rules?: string;
}

/** Checks running pods against the constraints in their manifests, and against a scenario's rules. */
export function auditIsolation(options: AuditQuery, warn: Warn): SnapshotAudit {
  const { snapshot } = openSnapshot(
    { snapshot: options.snapshot, renderings: options.renderings },
    warn,
    false,
  );
  const problems = new Problems();
  const file = options.rules ?? options.snapshot.join(" ");
  const document = { file, positionOf: () => ({ line: 1, column: 1 }) };
  const nodes = snapshot.objects.filter((object) => object.kind === "Node");
  const topology = compileTopology({}, nodes, [], { document, at: [] }, problems);
  stopOnErrors(problems);
  if (topology === undefined) throw new BadInput([`${file}: expected nodes with region and zone labels`]);
  const rules = options.rules === undefined ? [] : rulesOf(options.rules, snapshot.objects, topology);
  return auditSnapshot(snapshot.objects, topology.nodes, rules);
}

export function violatesRequiredRule({ findings }: SnapshotAudit): boolean {
  return findings.some(({ extent, ruling }) => extent > 0 && ruling.level === "required");
}

/** Compiles a scenario's rules against the workloads of the snapshot. */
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
