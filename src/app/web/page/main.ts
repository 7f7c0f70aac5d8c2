/** The simulator as a page: from files to an answer, a run to look at, and changes by hand. */

import type { TextFile } from "../../../kube/read/texts.js";
import { element } from "../../../report/page/colours.js";
import { STYLE } from "../../../report/style.js";
import type { Change } from "../changes.js";
import type { EngineRequest, Folder, GivenFile, RunChoice } from "../messages.js";
import { lineName, type Thing } from "../playback.js";
import { Engine } from "./engine-client.js";
import { Hand, pressed } from "./hand.js";
import { Looker } from "./looker.js";
import { Player } from "./player.js";
import { answers, course, listOf, plots, type ShownRun, samenessText, scenarioFile } from "./result.js";
import { runOptions } from "./run-options.js";
import { startSection } from "./start.js";
import { PAGE_STYLE } from "./style.js";

const style = element("style");
style.textContent = STYLE + PAGE_STYLE;
document.head.append(style);

const script = dataOf<string>("engine");
const engine = new Engine(script);
/** For questions about a run that is shown. */
const looking = { explain: new Engine(script), nodeViews: new Engine(script) };
const shipped = dataOf<readonly TextFile[]>("scenarios");
const main = document.querySelector("main") ?? document.body;
const header = element("header");
const working = element("section", "working");
const said = element("section");
const shown = element("div");
working.hidden = true;
said.setAttribute("role", "status");

/** What a link can say: `#scenario=link-cut&until=12m&runs=1&policy=*`; without a scenario it counts for files that are dropped. */
const named = new URLSearchParams(location.hash.slice(1));
const asNamed: RunChoice = {
  policy: named.get("policy") ?? "",
  horizon: named.get("until") ?? "",
  runs: named.get("runs") ?? "",
};
let player: Player | undefined;
/** It stays chosen from run to run. */
let chosen: Thing | undefined;
let redraw = (): void => {};

header.append(
  element("p", "study", `Seatrial ${document.body.dataset.version ?? ""}`),
  element("h1", "", "What do your users notice when a node, a zone or a network link fails?"),
);
const start = startSection({
  shipped,
  onFiles: (files) => void open(files),
  onScenario: (folder) => void run(folder, [], asNamed),
  onRefused: (line) => tellMistakes([line]),
});
main.append(header, start, working, said, shown);
new ResizeObserver(() => redraw()).observe(main);
openNamed();
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => redraw());

/** A link can name a shipped scenario. */
function openNamed(): void {
  const path = `${named.get("scenario") ?? ""}/scenario.yaml`;
  if (shipped.some((file) => file.path === path)) void run({ path, files: shipped }, [], asNamed);
}

function dataOf<Data>(id: string): Data {
  return JSON.parse(document.getElementById(id)?.textContent ?? "null") as Data;
}

/** Once there is an answer, it comes first. */
function putStartAside(): void {
  if (start.parentElement !== main) {
    start.parentElement?.removeAttribute("open");
    return;
  }
  const aside = element("details", "other");
  start.replaceWith(aside);
  aside.append(element("summary", "", "Open other files or another scenario"), start);
}

async function open(files: readonly GivenFile[]): Promise<void> {
  const reply = await ask({ kind: "open", files }, "Reading");
  if (reply?.kind !== "opened") return;
  await run(reply.folder, [], asNamed, undefined, reply.notes);
}

/** Runs the scenario with one more change than `before` had, if there is one, and shows both. */
async function run(
  folder: Folder,
  changes: readonly Change[],
  choice: RunChoice,
  before?: ShownRun,
  notes: readonly string[] = [],
): Promise<void> {
  const reply = await ask({ kind: "run", folder, changes, choice }, "Simulating");
  if (reply?.kind !== "ran") return;
  const all = [...notes, ...reply.warnings];
  show({ ran: reply, changes }, { folder, choice, before, notes: all });
}

/** Asks the engine, with progress and a way to stop; tells what went wrong. Undefined where that was something. */
async function ask(request: EngineRequest, head: string) {
  player?.pause();
  said.replaceChildren();
  const text = element("span", "", `${head} …`);
  const bar = element("progress");
  bar.setAttribute("aria-label", head);
  working.replaceChildren(
    text,
    bar,
    pressed("Stop", () => engine.stop()),
  );
  working.hidden = false;
  const reply = await engine.ask(request, (words, share) => {
    text.textContent = `${words} …`;
    if (share > 0) bar.value = share;
    else bar.removeAttribute("value");
  });
  working.hidden = true;
  if (reply.kind === "opened" || reply.kind === "ran") return reply;
  if (reply.kind === "stopped") said.replaceChildren(element("p", "note", "Stopped."));
  if (reply.kind === "invalid") tellMistakes(reply.lines);
  if (reply.kind === "internalError")
    tellMistakes(["This is a bug in Seatrial, not an error in your files:", reply.error]);
  return undefined;
}

function tellMistakes(lines: readonly string[]): void {
  const box = element("div", "errors");
  box.append(element("h2", "", lines.length === 1 ? "Error" : "Errors"), listOf(lines));
  said.replaceChildren(box);
  said.scrollIntoView({ block: "nearest" });
}

interface Around {
  /** Without any changes. */
  readonly folder: Folder;
  readonly choice: RunChoice;
  readonly before: ShownRun | undefined;
  readonly notes: readonly string[];
}

function show(now: ShownRun, { folder, choice, before, notes }: Around): void {
  const { ran, changes } = now;
  const centres = [...new Set(ran.playback.nodes.map(({ centre }) => centre))];
  const lines = centres.flatMap((from, index) => centres.slice(index + 1).map((to) => lineName(from, to)));
  const over = course(now, before);
  const { startSeconds, endSeconds } = ran.data;
  const current = new Player({
    playback: ran.playback,
    lines,
    startSeconds: startOf(now),
    looker: new Looker(looking, ran.folder, choice),
    onThing: (thing) => {
      chosen = thing;
      hand.show(thing);
    },
    onMove: (seconds, isPlaying) => {
      const share = (seconds - startSeconds) / (endSeconds - startSeconds);
      over.root.style.setProperty("--at", String(Math.min(1, Math.max(0, share))));
      over.root.classList.toggle("playing", isPlaying);
    },
  });
  const hand = new Hand({
    playback: ran.playback,
    lines,
    changeable: ran.changeable,
    now: () => current.seconds,
    onThing: (thing) => current.select(thing),
    onChange: (change) => {
      if ((change.atSeconds ?? 0) >= ran.playback.endSeconds)
        tellMistakes(["The selected time is the end of the run. Move the slider to an earlier time."]);
      else void run(folder, [...changes, change], choice, now);
    },
  });
  const pictures = plots(now, before);
  const head = element("section");
  const question = element("h2", "question", ran.question || ran.name);
  question.tabIndex = -1;
  if (ran.question !== "") head.append(element("p", "study", ran.name));
  head.append(question, answers(now, before));
  if (before !== undefined) head.append(element("p", "divergence", samenessText(now, before)));
  head.append(over.root);
  if (changes.length > 0) {
    const back = pressed("Undo the last change", () => void run(folder, changes.slice(0, -1), choice));
    head.append(back);
  }
  const parts = [
    head,
    current.root,
    hand.root,
    pictures.root,
    runOptions(now, choice, (otherwise, more) => void run(folder, [...changes, ...more], otherwise)),
    scenarioFile(now),
  ];
  if (notes.length > 0) {
    const left = element("details", "notes");
    left.append(element("summary", "", `Warnings and assumptions (${notes.length})`), listOf(notes));
    parts.push(left);
  }
  player = current;
  putStartAside();
  shown.replaceChildren(...parts);
  let drawn = 0;
  redraw = () => {
    if (shown.clientWidth === 0) return;
    current.resize();
    if (drawn === shown.clientWidth) return;
    drawn = shown.clientWidth;
    over.draw();
    pictures.draw();
  };
  redraw();
  if (chosen !== undefined && current.has(chosen)) current.select(chosen);
  head.scrollIntoView({ block: "start" });
  // The button that was pressed is gone with the run before; who reads or types goes on here.
  question.focus({ preventScroll: true });
}

/** The moment worth looking at: of the last change, else of the first failure. */
function startOf({ ran, changes }: ShownRun): number {
  const moments = changes.flatMap(({ atSeconds }) => atSeconds ?? []);
  const { failures, endSeconds } = ran.playback;
  return moments.at(-1) ?? failures[0]?.from ?? endSeconds;
}
