/** From files that were dropped on the page to a scenario: the one among them, or a first one made of manifests. */

import { declaredKind } from "../../analysis/input/file-kind.js";
import { type ExperimentResult, runExperiment } from "../../analysis/runner/experiment.js";
import { decodeText } from "../../base/units/text.js";
import { NO_FILES, type TextFile, withTexts } from "../../kube/read/texts.js";
import { generateScenario, SCENARIO_FILE } from "../../scenario/init/generate.js";
import { scenarioName } from "../../scenario/init/name.js";
import type { EngineReply, GivenFile, Opened } from "./messages.js";

export interface OpenOptions {
  readonly workers: number;
  readonly tell: (progress: EngineReply & { readonly kind: "progress" }) => void;
}

/** A scenario that was made here, with the runs that it was tried by. */
let trial: { readonly text: string; readonly result: ExperimentResult } | undefined;

/** What running the scenario as it is written comes to, where its trial has shown it. */
export function triedResult(text: string): ExperimentResult | undefined {
  return trial?.text === text ? trial.result : undefined;
}

type Mistaken = EngineReply & { readonly kind: "invalid" };

export async function openFiles(
  given: readonly GivenFile[],
  options: OpenOptions,
): Promise<Opened | Mistaken> {
  const files = given.map(({ path, bytes }) => ({ path, text: decodeText(bytes) }));
  const written = files.flatMap((file) => {
    const kind = kindOf(file);
    return kind === undefined ? [] : [{ path: file.path, kind }];
  });
  const [scenario, ...others] = written
    .filter(({ kind }) => kind === "Scenario")
    .sort((a, b) => rank(a.path) - rank(b.path) || (a.path < b.path ? -1 : 1));
  if (scenario !== undefined) {
    const notes =
      others.length === 0
        ? []
        : [`Showing ${scenario.path}; other scenarios among the files: ${others.length}`];
    return { kind: "opened", folder: { path: scenario.path, files }, notes };
  }
  const [study] = written;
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

/** `scenario.yaml` before others, what lies higher before what lies deeper. */
function rank(path: string): number {
  return path.split("/").length * 2 + (/(?:^|\/)scenario\.yaml$/.test(path) ? 0 : 1);
}

/** As `seatrial init` makes it. */
async function firstScenario(
  files: readonly TextFile[],
  { workers, tell }: OpenOptions,
): Promise<Opened | Mistaken> {
  const notes: string[] = [];
  const note = (line: string): void => {
    notes.push(line);
  };
  const given = withTexts(NO_FILES, "", files);
  const paths = [...new Set(files.map(({ path }) => path.split("/", 1)[0] ?? path))];
  const name = scenarioName((paths[0] ?? "").replace(/\.(?:ya?ml|json)$/, ""), "cluster");
  let result: ExperimentResult | undefined;
  const generated = await generateScenario({ paths, name, out: "" }, given, {
    workers,
    tell: note,
    onSource: () => tell({ kind: "progress", text: "Sizing the nodes", share: 0 }),
    // Its first run is the one that is played.
    run: async (study, how) => {
      result = await runExperiment({ ...study, eventsOf: 0 }, how);
      return result;
    },
    onNodes: () => tell({ kind: "progress", text: "Running a trial", share: 0 }),
    onProgress: ({ finished, total }) =>
      tell({ kind: "progress", text: "Running a trial", share: finished / total }),
  });
  if ("mistakes" in generated) return { kind: "invalid", lines: generated.mistakes };
  const { files: made, source } = generated;
  const isNamed = ({ path }: TextFile): boolean =>
    source.manifests.some((named) => path === named || path.startsWith(`${named}/`));
  trial = result && { text: made[0]?.text ?? "", result };
  const kept = files.filter((file) => isNamed(file) && !made.some(({ path }) => path === file.path));
  return { kind: "opened", folder: { path: SCENARIO_FILE, files: [...made, ...kept] }, notes };
}
