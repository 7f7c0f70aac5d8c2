/** `seatrial check --init`: writes the guesses of a check into a seatrial.yaml, and says what to correct. */
import { posix } from "node:path";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import { SETTINGS_FILE } from "../../check/cluster.ts";
import { guessSettings } from "../../check/init/guess.ts";
import { type Guesses, settingsText } from "../../check/init/text.ts";
import { CONFIG_NAMES } from "../../check/open-check.ts";
import { projectName } from "../../experiments/import/names.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { refuseToOverwrite, writeFiles } from "../../experiments/input/files.ts";
import { deliverSignals } from "../../experiments/runner/pool.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { proseLines, proseWidth } from "../../report/terminal/wrap.ts";
import { normalised } from "../../repository/discovery/scan.ts";
import { withoutCheckResults } from "../experiments/check-folder.ts";
import type { Options } from "./commands/check.ts";
import { EXIT } from "./exit.ts";
import { commandFor, type Terminal, warningsTo } from "./terminal.ts";

const NAMES_MAX = 5;

export async function initWith(
  from: FileSource,
  paths: readonly string[],
  options: Options,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<number> {
  const { config, fetch, values = [], quiet } = options;
  if (values.includes("-") || (paths.includes("-") && paths.length > 1))
    throw new BadInput(["--init: expected files that seatrial.yaml can list, got - (standard input)"]);
  // This is where a check of the same paths looks for the file.
  const folders = paths.filter((path) => from.list(path) !== undefined).map(normalised);
  const folder = (paths.length === 1 && folders[0]) || ".";
  const file = config === undefined ? posix.join(folder, SETTINGS_FILE) : normalised(config);
  const rivals = [...new Set([folder, ...folders])].flatMap((one) =>
    CONFIG_NAMES.map((name) => posix.join(one, name)),
  );
  refuseToOverwrite(
    config === undefined ? rivals : [file],
    "edit it, or write the guesses to a new file with --config",
  );
  if (quiet !== true) terminal.status("check: reading and rendering the manifests …");
  const own = {
    ...options,
    file,
    signal,
    name: projectName(paths, "."),
    warn: warningsTo(terminal, options),
  };
  const guesses = await guessSettings(paths, withoutCheckResults(from), own);
  await deliverSignals();
  signal.throwIfAborted();
  writeFiles(posix.dirname(file), [{ path: posix.basename(file), text: settingsText(guesses) }]);
  terminal.status("");
  if (quiet === true) return EXIT.success;
  const next = [
    "check",
    ...paths,
    ...(config === undefined ? [] : ["--config", config]),
    ...(fetch ? ["--fetch"] : []),
  ];
  terminal.styled([
    `Wrote ${file}. Each guess has its reason in a comment.`,
    ...proseLines(summaryTexts(guesses), proseWidth(terminal.width) - 2).map((line) => `  ${line}`),
    `Correct the file, and then run: ${commandFor(terminal, next)}`,
  ]);
  return EXIT.success;
}

function summaryTexts({ sources, unused, environments, importance }: Guesses): string[] {
  const namesIf = (isProduction: boolean): string =>
    listText(
      environments.flatMap((one) => (one.isProduction === isProduction ? one.name : [])),
      NAMES_MAX,
    );
  const critical = importance.filter(({ level }) => level === "critical").length;
  const sourcesIf = (test: (source: Guesses["sources"][number]) => boolean): string =>
    listText(
      [...new Set(sources.filter(test).flatMap(({ entry }) => entry.release ?? entry.kustomization ?? []))],
      NAMES_MAX,
    );
  const facts = {
    Sources: sources.length === 0 ? "all manifests in the checked paths" : String(sources.length),
    "Placeholders for missing values": sourcesIf(({ entry }) => entry.set !== undefined),
    "Not rendered": sourcesIf(({ isRendered }) => !isRendered),
    "Not listed": listText(
      unused.map(({ subject }) => subject),
      NAMES_MAX,
    ),
    Production: namesIf(true),
    "Not production": namesIf(false),
    Critical: `${critical} of ${counted(importance.length, "Service")}`,
  };
  return Object.entries(facts).flatMap(([label, text]) => (text === "" ? [] : `${label}: ${text}`));
}
