/**
 * Turns the files dropped on the page into a scenario. It uses a scenario among the files, or else generates
 * one from the manifests.
 */

import { declaredKind } from "../../analysis/input/file-kind.js";
import { type ExperimentResult, runExperiment } from "../../analysis/runner/experiment.js";
import { decodeText } from "../../base/units/text.js";
import { NO_FILES, type TextFile, withTexts } from "../../kube/read/texts.js";
import { generateScenario, SCENARIO_FILE } from "../../scenario/init/generate.js";
import { scenarioName } from "../../scenario/init/name.js";
import type { EngineReply, InputFile, Opened } from "./messages.js";

export interface OpenOptions {
  readonly workers: number;
  readonly report: (progress: EngineReply & { readonly kind: "progress" }) => void;
}

/** The last generated scenario, with the result of its trial run. */
let trial: { readonly text: string; readonly result: ExperimentResult } | undefined;

/**
 * Returns the cached result of the trial run if `text` is the scenario that was generated last. The caller
 * then does not need to simulate it again.
 */
export function trialResult(text: string): ExperimentResult | undefined {
  return trial?.text === text ? trial.result : undefined;
}

type InvalidInput = EngineReply & { readonly kind: "invalid" };

export async function openFiles(
  input: readonly InputFile[],
  options: OpenOptions,
): Promise<Opened | InvalidInput> {
  const files = input.map(({ path, bytes }) => ({ path, text: decodeText(bytes) }));
  const declared = files.flatMap((file) => {
    const kind = kindOf(file);
    return kind === undefined ? [] : [{ path: file.path, kind }];
  });
  const [scenario, ...others] = declared
    .filter(({ kind }) => kind === "Scenario")
    .sort((a, b) => rank(a.path) - rank(b.path) || (a.path < b.path ? -1 : 1));
  if (scenario !== undefined) {
    const notes =
      others.length === 0
        ? []
        : [`Showing ${scenario.path}; other scenarios among the files: ${others.length}`];
    return { kind: "opened", folder: { path: scenario.path, files }, notes };
  }
  const [study] = declared;
  if (study !== undefined) {
    const command = `seatrial ${study.kind === "EtcdStudy" ? "etcd" : "run"} ${study.path}`;
    const line = `${study.path}: expected a scenario or manifests, found a study, which runs only on the command line: ${command}`;
    return { kind: "invalid", lines: [line] };
  }
  return firstScenario(files, options);
}

function kindOf({ text }: TextFile): string | undefined {
  if (!/^apiVersion: *["']?seatrial\.dev\//m.test(text)) return undefined;
  return declaredKind(text);
}

/** Sorts shallower paths first, and `scenario.yaml` before other files at the same depth. */
function rank(path: string): number {
  return path.split("/").length * 2 + (/(?:^|\/)scenario\.yaml$/.test(path) ? 0 : 1);
}

/** Generates a scenario as `seatrial init` does. */
async function firstScenario(
  files: readonly TextFile[],
  { workers, report }: OpenOptions,
): Promise<Opened | InvalidInput> {
  const notes: string[] = [];
  const note = (line: string): void => {
    notes.push(line);
  };
  const input = withTexts(NO_FILES, "", files);
  const paths = [...new Set(files.map(({ path }) => path.split("/", 1)[0] ?? path))];
  const name = scenarioName((paths[0] ?? "").replace(/\.(?:ya?ml|json)$/, ""), "cluster");
  let result: ExperimentResult | undefined;
  const generated = await generateScenario({ paths, name, out: "" }, input, {
    workers,
    warn: note,
    onSource: () => report({ kind: "progress", text: "Sizing the nodes", fraction: 0 }),
    // The page replays the first run, so its events are recorded.
    run: async (study, runOptions) => {
      result = await runExperiment({ ...study, eventsOf: 0 }, runOptions);
      return result;
    },
    onNodes: () => report({ kind: "progress", text: "Running a trial", fraction: 0 }),
    onProgress: ({ finished, total }) =>
      report({ kind: "progress", text: "Running a trial", fraction: finished / total }),
  });
  if ("errors" in generated) return { kind: "invalid", lines: generated.errors };
  const { files: generatedFiles, source } = generated;
  const isNamed = ({ path }: TextFile): boolean =>
    source.manifests.some((named) => path === named || path.startsWith(`${named}/`));
  trial = result && { text: generatedFiles[0]?.text ?? "", result };
  const kept = files.filter(
    (file) => isNamed(file) && !generatedFiles.some(({ path }) => path === file.path),
  );
  return { kind: "opened", folder: { path: SCENARIO_FILE, files: [...generatedFiles, ...kept] }, notes };
}
