/** The screen of `seatrial init`: the files, the environment, what the result will rest on, and the next step. */
import { basename } from "node:path";
import { present } from "../../base/assert.ts";
import type { Assumption } from "../../base/assumption.ts";
import { displayed, withDisplayNames } from "../../base/display-names.ts";
import { quoted } from "../../base/shell-word.ts";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import { wrapped } from "../../report/terminal/wrap.ts";
import { DAMAGED_DATA } from "../../scenario/init/study/damaged-data.ts";
import type { ClusterStep } from "../experiments/init/cluster-step.ts";
import type { EnvironmentChoice } from "../experiments/init/environments.ts";
import type { InitializedScenario } from "../experiments/init/init.ts";
import { commandFor, type Terminal } from "./terminal.ts";

const ASSUMPTIONS_MAX = 4;
const NO_SERVICE = "No Service with pods was found, so the scenario cannot show what users notice.";
const ONE_ZONE = "Nothing survives if the only zone is lost, so the scenario tries nodes.";
const OTHER_ENVIRONMENTS_MAX = 8;
const GUESSED = { nodes: ["nodes", "zones"], storageclasses: ["StorageClasses"] } as const;

export function initScreen(scenario: InitializedScenario, hasSites: boolean, terminal: Terminal): string[] {
  const { paths, environment, clusterStep, displayNames } = scenario;
  const run = commandFor(terminal, ["run", present(paths[0], "the scenario is the first file")]);
  const counts = countsText(scenario, hasSites);
  const damaged = paths.map((path) => basename(path)).find((name) => name === `${DAMAGED_DATA.name}.yaml`);
  return [
    ...(scenario.services === 0 ? [NO_SERVICE] : []),
    ...paths,
    ...(environment === undefined ? [] : wrapped(environmentText(environment), terminal.width, "  ")),
    ...withDisplayNames(displayNames, () => assumptionLines(scenario, terminal.width)),
    ...(hasSites && damaged !== undefined
      ? [`${damaged} has objectives and placeholders of its own. It asks:`, `  ${DAMAGED_DATA.question}`]
      : []),
    ...(scenario.zones === 1 && !scenario.isDesign ? [ONE_ZONE] : []),
    ...(clusterStep === undefined
      ? [`${counts}; next: ${run}`]
      : [counts, ...clusterStepLines(clusterStep, terminal), `Without access to the cluster: ${run}`]),
  ];
}

function environmentText({ name, others }: EnvironmentChoice): string {
  return `Environment: ${name}. To study another, use --environment: ${listText(others, OTHER_ENVIRONMENTS_MAX)}.`;
}

/** `run` repeats all assumptions, so the screen of a repository has only those that decide a result. */
function assumptionLines({ assumptions, isDesign }: InitializedScenario, width: number): string[] {
  const guesses = assumptions.filter(({ isPlaceholder }) => !isPlaceholder);
  const placeholders = assumptions
    .filter(({ isPlaceholder }) => isPlaceholder)
    .sort((a, b) => (a.line ?? 0) - (b.line ?? 0));
  const shown = isDesign
    ? guesses
    : guesses.filter(({ decidesResult }) => decidesResult).slice(0, ASSUMPTIONS_MAX);
  const texts = shown.map(assumptionText);
  const hiddenCount = guesses.length - shown.length;
  const hidden = `${counted(hiddenCount, shown.length > 0 ? "further value" : "value")}; \`run --details\` lists them`;
  return [
    ...titled("Assumed:", [
      ...(isDesign ? texts : texts.flatMap((text) => wrapped(text, width - 2, "  "))),
      ...(hiddenCount > 0 ? [hidden] : []),
    ]),
    ...titled("Placeholders to replace:", placeholders.map(assumptionText)),
  ];
}

function titled(title: string, items: readonly string[]): string[] {
  return items.length === 0 ? [] : [title, ...items.map((item) => `  ${item}`)];
}

function assumptionText({ text, line }: Assumption): string {
  return `${displayed(text)}${line === undefined ? "" : ` (line ${line})`}`;
}

function countsText(scenario: InitializedScenario, hasSites: boolean): string {
  const { nodes, clusterNodes, zones, objects, services, isDesign } = scenario;
  const guessed = nodes > 0 && !isDesign ? "guessed " : "";
  const places = counted(zones, hasSites ? "centre" : `${guessed}zone`);
  return [
    `${counted(clusterNodes, `${guessed}node`)} in ${places}`,
    counted(objects, "object"),
    `${counted(services, "Service")} with traffic`,
  ].join(", ");
}

function clusterStepLines({ resources, file, args }: ClusterStep, terminal: Terminal): string[] {
  return [
    `Next, replace the guessed ${listText(resources.flatMap((resource) => GUESSED[resource]))} with the real ones:`,
    `  kubectl get ${resources.join(",")} -o yaml > ${quoted(file)}`,
    `  ${commandFor(terminal, args)}`,
  ];
}
