/**
 * The entry point of the web page. It opens files, shows the summary and the replay, and applies the user's
 * changes.
 */

import type { TextFile } from "../../../kube/read/texts.js";
import { element } from "../../../report/page/colours.js";
import { STYLE } from "../../../report/style.js";
import type { Change } from "../changes.js";
import type { EngineRequest, Folder, InputFile, RunChoice } from "../messages.js";
import { linkName, type MapElement } from "../playback.js";
import { Engine } from "./engine-client.js";
import { Inspector } from "./inspector.js";
import { Player } from "./player.js";
import {
  divergenceText,
  listOf,
  plots,
  type ShownRun,
  scenarioFile,
  summaryPanels,
  timeSeriesSection,
} from "./result.js";
import { runOptions } from "./run-options.js";
import { startSection } from "./start.js";
import { PAGE_STYLE } from "./style.js";
import { actionButton, WhatIfControls } from "./what-if.js";

const style = element("style");
style.textContent = STYLE + PAGE_STYLE;
document.head.append(style);

const script = dataOf<string>("engine");
const engine = new Engine(script);
/** Separate simulator workers that answer questions about the displayed run, such as why a pod is Pending. */
const inspectorEngines = { explain: new Engine(script), nodeViews: new Engine(script) };
const shipped = dataOf<readonly TextFile[]>("scenarios");
const main = document.querySelector("main") ?? document.body;
const header = element("header");
const working = element("section", "working");
const messages = element("section");
const shown = element("div");
working.hidden = true;
messages.setAttribute("role", "status");

/**
 * The URL fragment can preset a run, for example `#scenario=link-cut&until=12m&runs=1&policy=*`. Without
 * `scenario`, the other parameters apply to dropped files.
 */
const urlParameters = new URLSearchParams(location.hash.slice(1));
const urlChoice: RunChoice = {
  policy: urlParameters.get("policy") ?? "",
  horizon: urlParameters.get("until") ?? "",
  runs: urlParameters.get("runs") ?? "",
};
let player: Player | undefined;
/** The node, rack, centre or link that is selected on the map. It stays selected from one run to the next. */
let selected: MapElement | undefined;
let redraw = (): void => {};

header.append(
  element("p", "study", `Seatrial ${document.body.dataset.version ?? ""}`),
  element("h1", "", "What do your users notice when a node, a zone or a network link fails?"),
);
const start = startSection({
  shipped,
  onFiles: (files) => void open(files),
  onScenario: (folder) => void run(folder, [], urlChoice),
  onRejected: (line) => showErrors([line]),
});
main.append(header, start, working, messages, shown);
new ResizeObserver(() => redraw()).observe(main);
openFromUrl();
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => redraw());

/** Runs the shipped scenario that the URL names, if any. */
function openFromUrl(): void {
  const path = `${urlParameters.get("scenario") ?? ""}/scenario.yaml`;
  if (shipped.some((file) => file.path === path)) void run({ path, files: shipped }, [], urlChoice);
}

function dataOf<Data>(id: string): Data {
  return JSON.parse(document.getElementById(id)?.textContent ?? "null") as Data;
}

/** Collapses the start section, so that the result comes first. */
function collapseStart(): void {
  if (start.parentElement !== main) {
    start.parentElement?.removeAttribute("open");
    return;
  }
  const aside = element("details", "other");
  start.replaceWith(aside);
  aside.append(element("summary", "", "Open other files or another scenario"), start);
}

async function open(files: readonly InputFile[]): Promise<void> {
  const reply = await requestWithProgress({ kind: "open", files }, "Reading");
  if (reply?.kind !== "opened") return;
  await run(reply.folder, [], urlChoice, undefined, reply.notes);
}

/** Runs the scenario with `changes`, and shows the result next to `before` if that is given. */
async function run(
  folder: Folder,
  changes: readonly Change[],
  choice: RunChoice,
  before?: ShownRun,
  notes: readonly string[] = [],
): Promise<void> {
  const reply = await requestWithProgress({ kind: "run", folder, changes, choice }, "Simulating");
  if (reply?.kind !== "ran") return;
  const all = [...notes, ...reply.warnings];
  show({ result: reply, changes }, { folder, choice, before, notes: all });
}

/**
 * Sends a request to the engine and shows a progress bar with a Stop button. If the request fails or is
 * stopped, shows a message and returns undefined.
 */
async function requestWithProgress(request: EngineRequest, head: string) {
  player?.pause();
  messages.replaceChildren();
  const text = element("span", "", `${head} …`);
  const bar = element("progress");
  bar.setAttribute("aria-label", head);
  working.replaceChildren(
    text,
    bar,
    actionButton("Stop", () => engine.stop()),
  );
  working.hidden = false;
  const reply = await engine.request(request, (message, fraction) => {
    text.textContent = `${message} …`;
    if (fraction > 0) bar.value = fraction;
    else bar.removeAttribute("value");
  });
  working.hidden = true;
  if (reply.kind === "opened" || reply.kind === "ran") return reply;
  if (reply.kind === "stopped") messages.replaceChildren(element("p", "note", "Stopped."));
  if (reply.kind === "invalid") showErrors(reply.lines);
  if (reply.kind === "internalError")
    showErrors(["This is a bug in Seatrial, not an error in your files:", reply.error]);
  return undefined;
}

function showErrors(lines: readonly string[]): void {
  const box = element("div", "errors");
  box.append(element("h2", "", lines.length === 1 ? "Error" : "Errors"), listOf(lines));
  messages.replaceChildren(box);
  messages.scrollIntoView({ block: "nearest" });
}

interface RunContext {
  /** The scenario without any changes. */
  readonly folder: Folder;
  readonly choice: RunChoice;
  readonly before: ShownRun | undefined;
  readonly notes: readonly string[];
}

function show(now: ShownRun, { folder, choice, before, notes }: RunContext): void {
  const { result, changes } = now;
  const centres = [...new Set(result.playback.nodes.map(({ centre }) => centre))];
  const links = centres.flatMap((from, index) => centres.slice(index + 1).map((to) => linkName(from, to)));
  const timeSeries = timeSeriesSection(now, before);
  const { startSeconds, endSeconds } = result.data;
  const current = new Player({
    playback: result.playback,
    links,
    startSeconds: startOf(now),
    inspector: new Inspector(inspectorEngines, result.folder, choice),
    onSelect: (target) => {
      selected = target;
      whatIf.show(target);
    },
    onMove: (seconds, isPlaying) => {
      const fraction = (seconds - startSeconds) / (endSeconds - startSeconds);
      timeSeries.root.style.setProperty("--at", String(Math.min(1, Math.max(0, fraction))));
      timeSeries.root.classList.toggle("playing", isPlaying);
    },
  });
  const whatIf = new WhatIfControls({
    playback: result.playback,
    links,
    changeable: result.changeable,
    now: () => current.seconds,
    onSelect: (target) => current.select(target),
    onChange: (change) => {
      if ((change.atSeconds ?? 0) >= result.playback.endSeconds)
        showErrors(["The selected time is the end of the run. Move the slider to an earlier time."]);
      else void run(folder, [...changes, change], choice, now);
    },
  });
  const charts = plots(now, before);
  const head = element("section");
  const question = element("h2", "question", result.question || result.name);
  question.tabIndex = -1;
  if (result.question !== "") head.append(element("p", "study", result.name));
  head.append(question, summaryPanels(now, before));
  if (before !== undefined) head.append(element("p", "divergence", divergenceText(now, before)));
  head.append(timeSeries.root);
  if (changes.length > 0) {
    const undo = actionButton("Undo the last change", () => void run(folder, changes.slice(0, -1), choice));
    head.append(undo);
  }
  const parts = [
    head,
    current.root,
    whatIf.root,
    charts.root,
    runOptions(now, choice, (newChoice, more) => void run(folder, [...changes, ...more], newChoice)),
    scenarioFile(now),
  ];
  if (notes.length > 0) {
    const warnings = element("details", "notes");
    warnings.append(element("summary", "", `Warnings and assumptions (${notes.length})`), listOf(notes));
    parts.push(warnings);
  }
  player = current;
  collapseStart();
  shown.replaceChildren(...parts);
  let drawn = 0;
  redraw = () => {
    if (shown.clientWidth === 0) return;
    current.resize();
    if (drawn === shown.clientWidth) return;
    drawn = shown.clientWidth;
    timeSeries.draw();
    charts.draw();
  };
  redraw();
  if (selected !== undefined && current.has(selected)) current.select(selected);
  head.scrollIntoView({ block: "start" });
  // The button that the user pressed was removed together with the previous result. Focus therefore moves to
  // the new heading, for keyboard and screen reader users.
  question.focus({ preventScroll: true });
}

/**
 * Returns the time at which the replay opens. This is the time of the user's last change, or else of the
 * first failure, or else the end of the run.
 */
function startOf({ result, changes }: ShownRun): number {
  const times = changes.flatMap(({ atSeconds }) => atSeconds ?? []);
  const { failures, endSeconds } = result.playback;
  return times.at(-1) ?? failures[0]?.from ?? endSeconds;
}
