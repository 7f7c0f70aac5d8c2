/** Time to look at: the map with play, pause, speed, a slider and the next event that matters; what was known when. */
import { termFor } from "../../../base/topology-terms.js";
import { element, legend } from "../../../report/page/colours.js";
import { timeText } from "../../../report/page/time.js";
import { subjectText } from "../../../report/words.js";
import { type Playback, Stage, type Thing } from "../playback.js";
import { Known, matters, waitingText } from "./known.js";
import type { Looker } from "./looker.js";
import { ClusterMap } from "./map.js";

/** Simulated seconds in one of the viewer's. */
const SPEEDS = [1, 10, 60, 300, 1000];
const WORKLOADS_SHOWN = 9;
/** Lines between more centres than six are in the list of things alone. */
const LINES_SHOWN = 15;

export interface PlayerOptions {
  readonly playback: Playback;
  readonly lines: readonly string[];
  /** It opens shortly before. */
  readonly startSeconds: number;
  readonly looker: Looker;
  readonly onThing: (thing: Thing) => void;
  /** Told of each moment that is shown. */
  readonly onMove: (seconds: number, isPlaying: boolean) => void;
}

export class Player {
  readonly root = element("section");
  readonly #playback: Playback;
  readonly #stage: Stage;
  readonly #map: ClusterMap;
  readonly #lineNames: readonly string[];
  readonly #looker: Looker;
  readonly #onThing: PlayerOptions["onThing"];
  readonly #onMove: PlayerOptions["onMove"];
  readonly #slider = element("input");
  readonly #time = element("output");
  readonly #play = element("button", "main", "Play");
  readonly #speed = element("select");
  readonly #waiting = element("span", "note");
  readonly #why = element("button", "", "Why?");
  readonly #explanation = element("div");
  readonly #known: Known;
  readonly #lines = element("div", "links");
  #seconds = 0;
  #frame: number | undefined;
  #lastMs: number | undefined;

  constructor({ playback, lines, startSeconds, looker, onThing, onMove }: PlayerOptions) {
    this.#playback = playback;
    this.#lineNames = lines;
    this.#looker = looker;
    this.#onThing = onThing;
    this.#onMove = onMove;
    this.#stage = new Stage(playback);
    this.#map = new ClusterMap(playback, this.#stage, (thing) => this.select(thing));
    this.#known = new Known(playback, this.#stage, (node) => looker.believe(node));
    this.#build(lines.length > LINES_SHOWN ? [] : lines);
    this.goTo(startSeconds - 5);
  }

  get seconds(): number {
    return this.#seconds;
  }

  /** Draws anew: the width or the colours have changed. */
  resize(): void {
    this.#map.resize(Math.max(200, this.root.clientWidth));
  }

  has({ kind, name }: Thing): boolean {
    if (kind === "link") return this.#lineNames.includes(name);
    const field = kind === "node" ? "name" : kind;
    return this.#playback.nodes.some((node) => node[field] === name);
  }

  select(thing: Thing): void {
    this.#known.choose(thing);
    this.#map.select(thing);
    for (const button of this.#lines.querySelectorAll("button"))
      button.setAttribute("aria-pressed", String(thing.kind === "link" && button.value === thing.name));
    this.#tell();
    this.#onThing(thing);
  }

  goTo(seconds: number): void {
    this.#seconds = Math.min(Math.max(0, seconds), this.#playback.endSeconds);
    this.#map.draw(this.#stage.moveTo(this.#seconds), this.#seconds);
    this.#slider.value = String(this.#seconds);
    const text = timeText(this.#seconds);
    this.#time.value = text;
    this.#slider.setAttribute("aria-valuetext", text);
    this.#onMove(this.#seconds, this.#frame !== undefined);
    this.#tell();
  }

  pause(): void {
    if (this.#frame !== undefined) cancelAnimationFrame(this.#frame);
    this.#frame = undefined;
    this.#lastMs = undefined;
    this.#play.textContent = "Play";
    this.#onMove(this.#seconds, false);
  }

  #build(lines: readonly string[]): void {
    const { endSeconds, workloads } = this.#playback;
    this.#slider.type = "range";
    this.#slider.max = String(endSeconds);
    this.#slider.step = "any";
    this.#slider.setAttribute("aria-label", "Simulated time");
    this.#slider.addEventListener("input", () => this.goTo(Number(this.#slider.value)));
    this.#slider.addEventListener("keydown", (event) => {
      const step = { ArrowLeft: -1, ArrowRight: 1, PageDown: -60, PageUp: 60 }[event.key];
      if (step === undefined) return;
      event.preventDefault();
      this.goTo(this.#seconds + step);
    });
    this.#play.type = "button";
    this.#play.addEventListener("click", () => (this.#frame === undefined ? this.#start() : this.pause()));
    this.#speed.setAttribute("aria-label", "Speed");
    this.#speed.append(
      ...SPEEDS.map((speed) => new Option(`${speed} ×`, String(speed), speed === 60, speed === 60)),
    );
    const next = element("button", "", "Next event");
    next.type = "button";
    next.addEventListener("click", () => this.#next());
    const controls = element("div", "controls");
    controls.append(this.#play, this.#speed, next, this.#slider, this.#time);
    this.#lines.append(
      ...lines.map((name) => {
        const button = element("button", "", name);
        button.type = "button";
        button.value = name;
        button.addEventListener("click", () => this.select({ kind: "link", name }));
        return button;
      }),
    );
    this.#why.type = "button";
    this.#why.addEventListener("click", () => void this.#explain());
    const waiting = element("div", "controls");
    waiting.append(this.#waiting, this.#why);
    this.#map.canvas.setAttribute("role", "img");
    this.#map.canvas.setAttribute(
      "aria-label",
      `Map of the ${termFor("centre", this.#playback.terms)}s, racks and nodes with their pods. The list below offers the same choices.`,
    );
    const names = workloads.slice(0, WORKLOADS_SHOWN).map(subjectText);
    this.root.append(
      element("h2", "", "Replay"),
      element(
        "p",
        "note",
        "Grey node: affected by a failure. Red border: marked NotReady. Pale pod: not Ready.",
      ),
      controls,
      legend(workloads.length > WORKLOADS_SHOWN ? [...names, "other pods"] : names),
      this.#map.canvas,
      this.#lines,
      waiting,
      this.#explanation,
      this.#known.root,
    );
  }

  #start(): void {
    if (this.#seconds >= this.#playback.endSeconds) this.goTo(0);
    this.#play.textContent = "Pause";
    const tick = (ms: number): void => {
      const gone = this.#lastMs === undefined ? 0 : (ms - this.#lastMs) / 1000;
      this.#lastMs = ms;
      this.goTo(this.#seconds + gone * Number(this.#speed.value));
      if (this.#seconds >= this.#playback.endSeconds) this.pause();
      else this.#frame = requestAnimationFrame(tick);
    };
    this.#frame = requestAnimationFrame(tick);
  }

  #next(): void {
    this.pause();
    const event = this.#playback.events.find((one) => one.at > this.#seconds && matters(one));
    this.goTo(event?.at ?? this.#playback.endSeconds);
  }

  /** What `seatrial explain` says of the pods that wait at the moment shown. */
  async #explain(): Promise<void> {
    this.pause();
    const seconds = Number(this.#seconds.toFixed(3));
    this.#why.disabled = true;
    const text = await this.#looker.explain(seconds);
    this.#why.disabled = false;
    const said = element("pre", "", text);
    said.tabIndex = 0;
    this.#explanation.replaceChildren(
      element(
        "p",
        "note",
        `At ${timeText(seconds)}. On the command line: ${this.#looker.explainCommand(seconds)}`,
      ),
      said,
    );
  }

  #tell(): void {
    const text = waitingText(this.#playback, this.#stage);
    if (this.#waiting.textContent !== text) this.#waiting.textContent = text;
    this.#why.hidden = this.#stage.waiting === 0;
    for (const button of this.#lines.children)
      if (button instanceof HTMLButtonElement) button.classList.toggle("down", this.#isCut(button.value));
    this.#known.show(this.#seconds);
  }

  #isCut(line: string): boolean {
    return this.#playback.failures.some(
      ({ from, to, lines }) => from <= this.#seconds && this.#seconds < to && lines.includes(line),
    );
  }
}
