/** A scenario as a snapshot: its nodes, and what its manifests ask for, waiting for a node or placed on one. */

import { PlanEstate } from "../../analysis/capacity/estate.js";
import { BadInput, stopOnErrors } from "../../analysis/input/bad-input.js";
import { movedPod } from "../../analysis/snapshot/changes.js";
import type { RawObject } from "../../analysis/snapshot/read.js";
import { formatDuration, type Micros } from "../../base/units/time.js";
import { objectsAt } from "../../cluster/store/objects-at.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { expandPaths, type FileSource } from "../../kube/read/files.js";
import { readDocuments } from "../../kube/read/json-documents.js";
import { formatProblem, Problems } from "../../kube/read/problems.js";
import { loadScenario } from "../../scenario/compile/compile.js";
import { pathBeside } from "../../scenario/paths.js";
import type { ScenarioSpec } from "../../scenario/schema/scenario.js";
import type { PlacementInput } from "./snapshot-files.js";
import type { Terminal } from "./terminal.js";

/** Whether the file is a scenario, by its first lines: a snapshot may be too large to be read twice. */
export function isScenario(path: string, from: FileSource): boolean {
  if (path === "-" || from.list(path) !== undefined) return false;
  for (const chunk of from.readChunks?.(path, { offset: 0, length: HEAD_BYTES }) ?? []) {
    return /^kind: *["']?Scenario\b/m.test(new TextDecoder().decode(chunk));
  }
  return false;
}
const HEAD_BYTES = 1 << 14;

export interface ScenarioMoment {
  /** The pods run where the scenario's first policy puts them; else they wait. */
  readonly isSettled: boolean;
  /** As everything stands then in the first run; undefined: before it. */
  readonly atUs: Micros | undefined;
}

export function scenarioSnapshot(
  file: string,
  from: FileSource,
  { isSettled, atUs }: ScenarioMoment,
  quiet: boolean,
  terminal: Terminal,
): PlacementInput {
  const { study, scenario, problems } = loadScenario(file, from);
  stopOnErrors(problems);
  if (!quiet) for (const problem of problems.list()) terminal.err(formatProblem(problem));
  const profiles = study?.policies[0]?.profiles ?? [];
  const nothing = {
    objects: [],
    raw: new Map<KubernetesObject, RawObject>(),
    leftOut: new Map<string, number>(),
  };
  if (study === undefined || scenario === undefined) return { snapshot: nothing, added: nothing, profiles };
  const [policy] = study.policies;
  if (atUs !== undefined && policy !== undefined) {
    const { horizonUs } = study.model;
    if (atUs > horizonUs)
      throw new BadInput([
        `--at: expected a moment of the run, which ends at ${formatDuration(horizonUs)}, got ${formatDuration(atUs)}`,
      ]);
    const objects = objectsAt(study.model, policy, 0, atUs);
    return { snapshot: { ...nothing, objects }, added: nothing, profiles, volumes: true };
  }
  const estate = new PlanEstate(study.model, { profiles, seed: study.model.seed, survive: [] });
  const { objects } = estate.made({});
  const raw = writtenObjects(study.model.objects, scenario.scenario.spec, file, from);
  if (!isSettled) return { snapshot: { ...nothing, objects, raw }, added: nothing, profiles };
  const placed = estate.place({});
  const pods = Array.from(placed.pods, ({ object, node }) =>
    node === undefined ? object : movedPod(object, node),
  );
  const others = objects.filter(({ kind }) => kind !== "Pod");
  return { snapshot: { ...nothing, objects: [...others, ...pods], raw }, added: nothing, profiles };
}

/** The objects as their author wrote them. */
function writtenObjects(
  objects: readonly KubernetesObject[],
  { workload = {} }: ScenarioSpec,
  file: string,
  from: FileSource,
): Map<KubernetesObject, RawObject> {
  const problems = new Problems();
  const paths = (workload.manifests ?? []).map((path) => pathBeside(file, path));
  const written = new Map<string, RawObject>();
  const add = (value: RawObject): void => {
    const { kind, metadata } = value;
    const { name, namespace = "default" } = (metadata ?? {}) as { name?: string; namespace?: string };
    written.set(`${String(kind)}/${namespace}/${name}`, value);
  };
  for (const path of expandPaths(paths, from, problems)) {
    for (const { data } of readDocuments(path, from, problems)) {
      const { items } = data as { readonly items?: unknown };
      for (const one of Array.isArray(items) ? items : [data]) add(one as RawObject);
    }
  }
  for (const object of workload.objects ?? []) add(object);
  return new Map(
    objects.flatMap((object) => {
      const { kind, metadata } = object;
      const found = written.get(`${kind}/${metadata.namespace}/${metadata.name}`);
      return found === undefined ? [] : [[object, found] as const];
    }),
  );
}
