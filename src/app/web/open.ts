/** From files that were dropped on the page to a scenario: the one among them, or a first one made of manifests. */
import { type ExperimentResult, runExperiment } from "../../analysis/runner/experiment.js";
import { decodeText } from "../../base/units/text.js";
import { NO_FILES, type TextFile, withTexts } from "../../kube/read/texts.js";
import { scenarioText } from "../../scenario/init/scenario.js";
import { sourceOf } from "../../scenario/init/source.js";
import { tried } from "../../scenario/init/trial.js";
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

type Mistaken = EngineReply & { readonly kind: "mistakes" };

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
      others.length === 0 ? [] : [`${scenario.path} is shown; there are ${others.length} more scenarios`];
    return { kind: "opened", folder: { path: scenario.path, files }, notes };
  }
  const [study] = written;
  if (study !== undefined) {
    const command = `npx seatrial ${study.kind === "EtcdStudy" ? "etcd" : "run"} ${study.path}`;
    const line = `${study.path}: expected a scenario or manifests, found a study, which runs on the command line: ${command}`;
    return { kind: "mistakes", lines: [line] };
  }
  return firstScenario(files, options);
}

function kindOf({ text }: TextFile): string | undefined {
  if (!/^apiVersion: *["']?seatrial\.dev\//m.test(text)) return undefined;
  return /^kind: *["']?(Scenario|Study|EtcdStudy)\b/m.exec(text)?.[1];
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
  const source = sourceOf({ paths, name: nameFor(paths), out: "" }, given, note);
  if ("mistakes" in source) return { kind: "mistakes", lines: source.mistakes };
  tell({ kind: "progress", text: "Looking for nodes that hold it", share: 0 });
  let result: ExperimentResult | undefined;
  const first = await tried(source, PATH, withTexts(given, "", source.files), {
    workers,
    tell: note,
    // Its first run is the one that is played.
    run: async (study, how) => {
      result = await runExperiment({ ...study, eventsOf: 0 }, how);
      return result;
    },
    onNodes: () => tell({ kind: "progress", text: "A trial run", share: 0 }),
    onProgress: ({ finished, total }) =>
      tell({ kind: "progress", text: "A trial run", share: finished / total }),
  });
  if ("mistakes" in first) return { kind: "mistakes", lines: first.mistakes };
  const isNamed = ({ path }: TextFile): boolean =>
    source.manifests.some((named) => path === named || path.startsWith(`${named}/`));
  const text = scenarioText(first);
  trial = result && { text, result };
  const made = [{ path: PATH, text }, ...source.files];
  const kept = files.filter((file) => isNamed(file) && !made.some(({ path }) => path === file.path));
  return { kind: "opened", folder: { path: PATH, files: [...made, ...kept] }, notes };
}

const PATH = "scenario.yaml";

/** A name as scenarios have them. */
function nameFor([first = ""]: readonly string[]): string {
  const name = first
    .replace(/\.(?:ya?ml|json)$/, "")
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-")
    .slice(0, 63)
    .replace(/^-+|-+$/g, "");
  return name === "" ? "cluster" : name;
}
