/** Replays a run: the map, the playback controls and the state panel. */
import { termFor } from "../../../base/topology-terms.js";
import { element, legend } from "../../../report/page/colours.js";
import { timeText } from "../../../report/page/time.js";
import { subjectText } from "../../../report/words.js";
import { ClusterState, type MapElement, type Playback } from "../playback.js";
import type { Inspector } from "./inspector.js";
import { ClusterMap } from "./map.js";
import { isNotable, pendingText, StatePanel } from "./state-panel.js";

/** The playback speeds, in simulated seconds per real second. */
const SPEEDS = [1, 10, 60, 300, 1000];
const WORKLOADS_SHOWN = 9;
/**
 * The maximum number of links between centres that are shown as buttons; six centres have 15 links. If there
 * are more, links can be selected only in the "What if?" list.
 */
const LINKS_SHOWN = 15;

export interface PlayerOptions {
  readonly playback: Playback;
  readonly links: readonly string[];
  /** The player opens shortly before this time. */
  readonly startSeconds: number;
  readonly inspector: Inspector;
  readonly onSelect: (target: MapElement) => void;
  /** Called whenever the displayed time changes. */
  readonly onMove: (seconds: number, isPlaying: boolean) => void;
}

export class Player {
  readonly root = element("section");
  readonly #playback: Playback;
  readonly #clusterState: ClusterState;
  readonly #map: ClusterMap;
  readonly #linkNames: readonly string[];
  readonly #inspector: Inspector;
  readonly #onSelect: PlayerOptions["onSelect"];
  readonly #onMove: PlayerOptions["onMove"];
  readonly #slider = element("input");
  readonly #time = element("output");
  readonly #play = element("button", "main", "Play");
  readonly #speed = element("select");
  readonly #pending = element("span", "note");
  readonly #why = element("button", "", "Why?");
  readonly #explanation = element("div");
  readonly #statePanel: StatePanel;
  readonly #linkButtons = element("div", "links");
  #seconds = 0;
  #frame: number | undefined;
  #lastMs: number | undefined;

  constructor({ playback, links, startSeconds, inspector, onSelect, onMove }: PlayerOptions) {
    this.#playback = playback;
    this.#linkNames = links;
    this.#inspector = inspector;
    this.#onSelect = onSelect;
    this.#onMove = onMove;
    this.#clusterState = new ClusterState(playback);
    this.#map = new ClusterMap(playback, this.#clusterState, (target) => this.select(target));
    this.#statePanel = new StatePanel(playback, this.#clusterState, (node) => inspector.nodeViews(node));
    this.#build(links.length > LINKS_SHOWN ? [] : links);
    this.goTo(startSeconds - 5);
  }

  get seconds(): number {
    return this.#seconds;
  }

  /** Redraws the map after the width or the colour scheme has changed. */
  resize(): void {
    this.#map.resize(Math.max(200, this.root.clientWidth));
  }

  has({ kind, name }: MapElement): boolean {
    if (kind === "link") return this.#linkNames.includes(name);
    const field = kind === "node" ? "name" : kind;
    return this.#playback.nodes.some((node) => node[field] === name);
  }

  select(target: MapElement): void {
    this.#statePanel.choose(target);
    this.#map.select(target);
    for (const button of this.#linkButtons.querySelectorAll("button"))
      button.setAttribute("aria-pressed", String(target.kind === "link" && button.value === target.name));
    this.#updateDetails();
    this.#onSelect(target);
  }

  goTo(seconds: number): void {
    this.#seconds = Math.min(Math.max(0, seconds), this.#playback.endSeconds);
    this.#map.draw(this.#clusterState.moveTo(this.#seconds), this.#seconds);
    this.#slider.value = String(this.#seconds);
    const text = timeText(this.#seconds);
    this.#time.value = text;
    this.#slider.setAttribute("aria-valuetext", text);
    this.#onMove(this.#seconds, this.#frame !== undefined);
    this.#updateDetails();
  }

  pause(): void {
    if (this.#frame !== undefined) cancelAnimationFrame(this.#frame);
    this.#frame = undefined;
    this.#lastMs = undefined;
    this.#play.textContent = "Play";
    this.#onMove(this.#seconds, false);
  }

  #build(links: readonly string[]): void {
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
    this.#linkButtons.append(
      ...links.map((name) => {
        const button = element("button", "", name);
        button.type = "button";
        button.value = name;
        button.addEventListener("click", () => this.select({ kind: "link", name }));
        return button;
      }),
    );
    this.#why.type = "button";
    this.#why.addEventListener("click", () => void this.#explain());
    const pendingRow = element("div", "controls");
    pendingRow.append(this.#pending, this.#why);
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
      this.#linkButtons,
      pendingRow,
      this.#explanation,
      this.#statePanel.root,
    );
  }

  #start(): void {
    if (this.#seconds >= this.#playback.endSeconds) this.goTo(0);
    this.#play.textContent = "Pause";
    const tick = (ms: number): void => {
      const elapsedSeconds = this.#lastMs === undefined ? 0 : (ms - this.#lastMs) / 1000;
      this.#lastMs = ms;
      this.goTo(this.#seconds + elapsedSeconds * Number(this.#speed.value));
      if (this.#seconds >= this.#playback.endSeconds) this.pause();
      else this.#frame = requestAnimationFrame(tick);
    };
    this.#frame = requestAnimationFrame(tick);
  }

  #next(): void {
    this.pause();
    const event = this.#playback.events.find((one) => one.at > this.#seconds && isNotable(one));
    this.goTo(event?.at ?? this.#playback.endSeconds);
  }

  /** Shows the output of `seatrial explain` for the pods that are Pending at the selected time. */
  async #explain(): Promise<void> {
    this.pause();
    const seconds = Number(this.#seconds.toFixed(3));
    this.#why.disabled = true;
    const text = await this.#inspector.explain(seconds);
    this.#why.disabled = false;
    const output = element("pre", "", text);
    output.tabIndex = 0;
    this.#explanation.replaceChildren(
      element(
        "p",
        "note",
        `At ${timeText(seconds)}. On the command line: ${this.#inspector.explainCommand(seconds)}`,
      ),
      output,
    );
  }

  #updateDetails(): void {
    const text = pendingText(this.#playback, this.#clusterState);
    if (this.#pending.textContent !== text) this.#pending.textContent = text;
    this.#why.hidden = this.#clusterState.waiting === 0;
    for (const button of this.#linkButtons.children)
      if (button instanceof HTMLButtonElement) button.classList.toggle("down", this.#isDown(button.value));
    this.#statePanel.show(this.#seconds);
  }

  #isDown(link: string): boolean {
    return this.#playback.failures.some(
      ({ from, to, links }) => from <= this.#seconds && this.#seconds < to && links.includes(link),
    );
  }
}
