/** Runs a scenario as the command line does, and makes of its tables what the page shows. */

import { nodePlaces, studyResultOf } from "../../analysis/results/report-input.js";
import { runExperiment } from "../../analysis/runner/experiment.js";
import { evaluateObjectives } from "../../analysis/runner/objectives.js";
import { formatDuration, parseDuration, SECOND } from "../../base/units/time.js";
import type { ScenarioModel } from "../../cluster/model.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { FileSource } from "../../kube/read/files.js";
import { formatProblem } from "../../kube/read/problems.js";
import { NO_FILES, recorded, withTexts } from "../../kube/read/texts.js";
import { POLICY_REGISTRY } from "../../policies/registry.js";
import { pageDataOf } from "../../report/page-data.js";
import { summaryOf } from "../../report/summary.js";
import { loadScenario } from "../../scenario/compile/compile.js";
import { DEFAULT_POLICY } from "../../scenario/compile/policies.js";
import { API_SERVER_DEFAULTS } from "../../scenario/defaults.js";
import { questionOf } from "../../scenario/question.js";
import type { ScenarioFile } from "../../scenario/scenario.js";
import { changedScenario } from "./changed-scenario.js";
import type { Changeable, EngineReply, EngineRequest, Ran, RunChoice } from "./messages.js";
import { type OpenOptions, triedResult } from "./open.js";
import { playbackOf } from "./playback.js";

export type Mistaken = EngineReply & { readonly kind: "invalid" };

export async function runFolder(
  { folder, changes, choice }: EngineRequest & { readonly kind: "run" },
  { workers, tell }: OpenOptions,
): Promise<Ran | Mistaken> {
  const { path } = folder;
  const written = folder.files.find((file) => file.path === path)?.text ?? "";
  const text = changedScenario(written, changes);
  const files = folder.files.map((file) => (file.path === path ? { path, text } : file));
  const { from, read } = recorded(withTexts(NO_FILES, "", files));
  const compiled = compiledStudy(path, from, choice);
  if ("kind" in compiled) return compiled;
  const { study, loaded, lines } = compiled;
  const { model } = study;
  tell({ kind: "progress", text: "Simulating", share: 0 });
  const isAsWritten = choice.horizon === "" && choice.runs === "" && choice.policy === "";
  const result =
    (isAsWritten ? triedResult(text) : undefined) ??
    (await runExperiment(study, {
      workers,
      onProgress: ({ finished, total }) =>
        tell({ kind: "progress", text: `Simulating: ${finished} of ${total} runs`, share: finished / total }),
    }));
  const [failed] = result.failed;
  if (failed !== undefined) throw new Error(`${failed.repeat}: ${failed.error}`);
  const { policies } = result.study;
  const verdicts = evaluateObjectives(loaded.objectives, policies, result.summary);
  const question = questionOf(text);
  const told = studyResultOf(result, verdicts, question, model.terms);
  const places = nodePlaces(model.topology);
  const firsts = result.replications.filter(({ replication }) => replication === 0);
  const [pictured] = firsts;
  if (pictured === undefined) return mistaken("no run finished");
  return {
    kind: "ran",
    name: model.name,
    question,
    folder: { path, files: files.filter((file) => read.has(file.path)) },
    answer: summaryOf(told),
    // The map shows where pods stand.
    data: { ...pageDataOf(told, result.replications, []), placement: null },
    playback: playbackOf(pictured, model, places),
    policies: compiled.policies,
    digests: firsts.map(({ policy, digest }) => ({ policy, digest })),
    replications: study.replications,
    warnings: [...new Set([...lines, ...result.replications.flatMap((run) => run.warnings)])],
    changeable: changeableOf(compiled, study),
  };
}

export interface CompiledRun {
  /** Of the policies that were chosen. */
  readonly study: ScenarioModel;
  readonly loaded: ReturnType<typeof loadScenario>;
  readonly scenario: ScenarioFile;
  /** Names of all policies of the scenario. */
  readonly policies: readonly string[];
  /** What the files have that is no error. */
  readonly lines: readonly string[];
}

/** The scenario at `path` as it is run by choice. */
export function compiledStudy(path: string, from: FileSource, choice: RunChoice): CompiledRun | Mistaken {
  const horizonUs = choice.horizon === "" ? undefined : parseDuration(choice.horizon);
  if (choice.horizon !== "" && horizonUs === undefined)
    return mistaken(`expected a duration such as 30m, got "${choice.horizon}"`);
  if (!/^(?:[1-9][0-9]{0,4})?$/.test(choice.runs))
    return mistaken(`expected a number of runs, got "${choice.runs}"`);
  const loaded = loadScenario(path, from, {
    ...(horizonUs === undefined ? {} : { horizonUs }),
    ...(choice.runs === "" ? {} : { replications: Number(choice.runs) }),
  });
  const lines = loaded.problems.list().map(formatProblem);
  const { scenario } = loaded;
  if (loaded.study === undefined || scenario === undefined) return { kind: "invalid", lines };
  const study = chosen(loaded.study, choice);
  const wrong = mistakeIn(study);
  if (wrong !== undefined) return mistaken(wrong);
  return { study, loaded, scenario, lines, policies: loaded.study.policies.map(({ name }) => name) };
}

function mistaken(line: string): Mistaken {
  return { kind: "invalid", lines: [line] };
}

function chosen(study: ScenarioModel, { policy }: RunChoice): ScenarioModel {
  const [first] = study.policies;
  const named = study.policies.filter(({ name }) => name === policy);
  const alone = named.length > 0 || first === undefined ? named : [first];
  // The timeline of the first run is what is played.
  return { ...study, policies: policy === "*" ? study.policies : alone, eventsOf: 0 };
}

function mistakeIn({ model, policies }: ScenarioModel): string | undefined {
  const own = policies.find(({ file }) => file !== undefined);
  if (own !== undefined)
    return `policy ${own.name} is loaded from a code file, which works only on the command line: seatrial run`;
  if (model.warmUpUs < model.horizonUs) return undefined;
  return `expected a run longer than its warm-up of ${formatDuration(model.warmUpUs)}, got ${formatDuration(model.horizonUs)}`;
}

function changeableOf({ scenario: { scenario }, loaded }: CompiledRun, { model }: ScenarioModel): Changeable {
  const models = new Map<string, string>();
  for (const { name, centre, pool, joinsAtUs } of model.topology.nodes) {
    const key = `${centre}/${pool}`;
    if (joinsAtUs === undefined && !models.has(key)) models.set(key, name);
  }
  const own = (loaded.study?.policies ?? []).filter(
    ({ file, without }) => file === undefined && without === undefined,
  );
  const shelf = POLICY_REGISTRY.filter(({ origin }) => origin === "research");
  const { apiServer } = scenario.spec.controlPlane ?? {};
  return {
    models: [...models.values()],
    policies: [...new Set([...own, { name: DEFAULT_POLICY }, ...shelf].map(({ name }) => name))],
    arePoliciesWritten: scenario.spec.policies !== undefined,
    workloads: model.objects.flatMap(workloadOf),
    timers: {
      nodeMonitorGracePeriod: model.controlPlane.controllerManager.nodeMonitorGracePeriodUs / SECOND,
      defaultUnreachableTolerationSeconds:
        apiServer?.defaultUnreachableTolerationSeconds ??
        API_SERVER_DEFAULTS.defaultUnreachableTolerationSeconds,
    },
  };
}

function workloadOf(object: KubernetesObject): Changeable["workloads"] {
  if (object.kind !== "Deployment" && object.kind !== "StatefulSet") return [];
  const { namespace, name } = object.metadata;
  const kind = object.kind === "Deployment" ? "deployment" : "statefulSet";
  return [{ kind, name: `${namespace}/${name}`, replicas: object.replicas }];
}
