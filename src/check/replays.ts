/** The scenarios that repeat the trials of findings. */

import type { Finding } from "../base/check/result.ts";
import { commandLine } from "../base/command-line.ts";
import type { TextFile } from "../kube/read/texts.ts";
import { MANIFESTS_FOLDER, manifestFiles } from "../scenario/init/snapshot.ts";
import { draftOf, QUESTION, scenarioText } from "../scenario/init/text.ts";
import type { ScenarioFields } from "../scenario/schema/scenario.ts";
import type { PendingJob } from "./jobs.ts";

export interface Replay extends Required<Pick<Finding, "id" | "title" | "scenario">> {
  readonly job: PendingJob;
  /** The fields that repeat the trial when they are added to the job's `spec`. */
  readonly fields: ScenarioFields;
}

/** The scenarios of a whole cluster share one folder, because their manifests are large. */
export function scenarioPath(job: PendingJob, id: string): string {
  // Kubernetes names have no underscore, so different ids give different names.
  const name = id.replace(/[^a-z0-9.-]/g, "_");
  return job.parts > 1 ? `cluster/${name}.yaml` : `${name}/scenario.yaml`;
}

export function scenariosById(replays: readonly Replay[]): Record<string, string> {
  return Object.fromEntries(replays.map(({ id, scenario }) => [id, scenario]));
}

/** `out` is the results folder. */
export function withReplay(finding: Finding, scenario: string | undefined, out: string): Finding {
  if (scenario === undefined) return finding;
  return {
    ...finding,
    scenario,
    replay: commandLine(["run", `${out.replace(/\/$/, "")}/${scenario}`]),
  };
}

export function replayFiles(replays: readonly Replay[], question = "is it true"): TextFile[] {
  return [...Map.groupBy(replays, ({ job }) => job)].flatMap(([pending, own]) => {
    const job = pending.original;
    const files = [...manifestFiles(job.manifests), ...job.files];
    const folders = new Set(own.map(({ scenario }) => scenario.replace(/\/[^/]+$/, "")));
    const scenarios = own.map(({ title, scenario, fields }) => {
      const comments = {
        [QUESTION]: `${question} that ${title}?`,
        "workload.manifests": `a reduced copy of the objects that matter, in ${MANIFESTS_FOLDER}/`,
      };
      const parts = [{ spec: { replications: 1 }, comments }, { spec: job.spec }, { spec: fields }];
      return { path: scenario, text: scenarioText(draftOf(job.name, parts)) };
    });
    return [
      ...scenarios,
      ...[...folders].flatMap((folder) =>
        files.map(({ path, text }) => ({ path: `${folder}/${path}`, text })),
      ),
    ];
  });
}
