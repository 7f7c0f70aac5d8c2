/** What if, by hand: the chosen thing fails or is drained at the moment that is shown, workloads are scaled, timers changed. */

import {
  FAILURE_KIND_NAMES,
  FAILURE_KINDS,
  type FailureKindName,
} from "../../../base/failures/failure-kinds.js";
import { termFor } from "../../../base/topology-terms.js";
import { element } from "../../../report/page/colours.js";
import { capitalised } from "../../../report/words.js";
import { type Change, TIMERS, type TimerName } from "../changes.js";
import type { Changeable } from "../messages.js";
import { elementText, type Playback, type Thing } from "../playback.js";

/** More nodes than these are chosen on the map alone. */
const NODES_LISTED = 500;

export interface HandOptions {
  readonly playback: Playback;
  readonly lines: readonly string[];
  readonly changeable: Changeable;
  /** The moment at which the next change happens, s. */
  readonly now: () => number;
  readonly onThing: (thing: Thing) => void;
  readonly onChange: (change: Change) => void;
}

export class Hand {
  readonly root = element("section");
  readonly #things = element("select");
  readonly #deeds = element("span", "controls");
  readonly #span = element("select");
  readonly #isLast = element("input");
  readonly #options: HandOptions;

  constructor(options: HandOptions) {
    this.#options = options;
    this.root.append(
      element("h2", "", "What if?"),
      element(
        "p",
        "note",
        "A change takes effect at the time selected above. The scenario then runs again, and both results are shown.",
      ),
      this.#failures(),
    );
    if (options.changeable.workloads.length > 0) this.root.append(this.#scaling());
    if (options.changeable.models.length > 0) this.root.append(this.#joining());
    this.root.append(this.#settings());
  }

  show(thing: Thing): void {
    const value = optionOf(thing);
    if (![...this.#things.options].some((option) => option.value === value))
      this.#things.append(new Option(elementText(thing, this.#options.playback), value));
    this.#things.value = value;
    this.#offer(thing);
  }

  #failures(): HTMLElement {
    const { playback, lines, onThing } = this.#options;
    const { nodes } = playback;
    const names = (kind: "centre" | "rack" | "name"): string[] =>
      [...new Set(nodes.map((node) => node[kind]))].filter((name) => name !== "");
    const group = (label: string, kind: Thing["kind"], all: readonly string[]): HTMLOptGroupElement => {
      const made = element("optgroup");
      made.label = label;
      made.append(
        ...all.map((name) => new Option(elementText({ kind, name }, playback), optionOf({ kind, name }))),
      );
      return made;
    };
    this.#things.setAttribute("aria-label", "Failure target");
    const all = [
      group(capitalised(`${termFor("centre", playback.terms)}s`), "centre", names("centre")),
      group("Links", "link", lines),
      group("Racks", "rack", names("rack")),
      group("Nodes", "node", nodes.length > NODES_LISTED ? [] : names("name")),
    ];
    this.#things.append(...all.filter(({ childElementCount }) => childElementCount > 0));
    this.#things.addEventListener("change", () => onThing(thingOf(this.#things.value)));
    this.#span.append(
      new Option("for 1 minute", "60"),
      new Option("for 10 minutes", "600", true, true),
      new Option("permanently", ""),
    );
    this.#span.setAttribute("aria-label", "Failure duration");
    const row = element("div", "controls");
    row.append(this.#things, this.#span, this.#deeds);
    this.#isLast.type = "checkbox";
    this.#isLast.checked = playback.failures.length > 0;
    const isLast = element("label", "");
    isLast.append(this.#isLast, "skip the scenario’s later failures");
    if (playback.failures.length > 0) row.append(isLast);
    if (this.#things.value !== "") this.#offer(thingOf(this.#things.value));
    return row;
  }

  #offer(thing: Thing): void {
    const button = (text: string, failure: FailureKindName): HTMLElement =>
      pressed(text, () => {
        const [from = "", to = ""] = thing.name.split(" – ");
        this.#options.onChange({
          kind: "fail",
          failure,
          scope:
            thing.kind === "link"
              ? { between: [from, to] }
              : { [termFor(thing.kind, this.#options.playback.terms)]: thing.name },
          atSeconds: this.#now(),
          forSeconds: this.#span.value === "" ? null : Number(this.#span.value),
          isLast: this.#isLast.checked,
        });
      });
    const scope = thing.kind === "link" ? "between" : thing.kind;
    const buttons = FAILURE_KIND_NAMES.flatMap((name) => {
      const { button: text, scopes } = FAILURE_KINDS[name];
      return text !== undefined && scopes.includes(scope) ? [button(text, name)] : [];
    });
    this.#deeds.replaceChildren(...buttons);
  }

  #scaling(): HTMLElement {
    const { workloads } = this.#options.changeable;
    const choice = element("select");
    choice.setAttribute("aria-label", "Workload");
    choice.append(...workloads.map(({ name }, index) => new Option(name, String(index))));
    const replicas = numberInput("Replicas", workloads[0]?.replicas ?? 1);
    const chosen = () => workloads[Number(choice.value)];
    choice.addEventListener("change", () => {
      replicas.value = String(chosen()?.replicas ?? 1);
    });
    const row = element("div", "controls");
    const apply = pressed("Scale", () => {
      const workload = chosen();
      if (workload === undefined || !replicas.reportValidity()) return;
      const { kind, name } = workload;
      this.#options.onChange({
        kind: "scale",
        workload: kind,
        name,
        replicas: Number(replicas.value),
        atSeconds: this.#now(),
      });
    });
    row.append(choice, labelled("replicas", replicas), apply);
    return row;
  }

  #joining(): HTMLElement {
    const count = numberInput("Number of nodes to add", 1, 1);
    const choice = element("select");
    choice.setAttribute("aria-label", "Node to copy");
    choice.append(...this.#options.changeable.models.map((name) => new Option(name)));
    const row = element("div", "controls");
    const apply = pressed("Add nodes", () => {
      if (!count.reportValidity()) return;
      const [like, atSeconds] = [choice.value, Math.max(1, this.#now())];
      this.#options.onChange({ kind: "nodes", like, count: Number(count.value), atSeconds });
    });
    row.append(count, labelled("more nodes like", choice), apply);
    return row;
  }

  #settings(): HTMLElement {
    const details = element("details");
    details.append(element("summary", "", "Scheduling policy and timeouts"), this.#policy());
    for (const timer of Object.keys(TIMERS) as TimerName[]) details.append(this.#timer(timer));
    details.append(
      element(
        "p",
        "note",
        "Changing a setting during the run restarts its component, as on a real control plane. The component does no work until it has a leader again.",
      ),
    );
    return details;
  }

  #policy(): HTMLElement {
    const choice = element("select");
    choice.setAttribute("aria-label", "Scheduling policy");
    choice.append(...this.#options.changeable.policies.map((name) => new Option(name)));
    const row = element("div", "controls");
    const apply = pressed("Apply at this time", () =>
      this.#options.onChange({ kind: "policy", policy: choice.value, atSeconds: this.#now() }),
    );
    row.append(labelled("Scheduling policy", choice), apply);
    return row;
  }

  #timer(timer: TimerName): HTMLElement {
    const { text, changesLater } = TIMERS[timer];
    const input = numberInput(text, this.#options.changeable.timers[timer] ?? 0, 1);
    const row = element("div", "controls");
    const apply = (label: string, moment: () => number | null): HTMLElement =>
      pressed(label, () => {
        if (!input.reportValidity()) return;
        this.#options.onChange({ kind: "timer", timer, seconds: Number(input.value), atSeconds: moment() });
      });
    row.append(
      labelled(`${text} (s)`, input),
      ...(changesLater ? [apply("Apply at this time", () => this.#now())] : []),
    );
    row.append(apply("Apply from the start", () => null));
    return row;
  }

  /** To the second: a moment that reads well in the scenario. */
  #now(): number {
    return Math.round(this.#options.now());
  }
}

function optionOf({ kind, name }: Thing): string {
  return `${kind}/${name}`;
}

function thingOf(value: string): Thing {
  const end = value.indexOf("/");
  return { kind: value.slice(0, end) as Thing["kind"], name: value.slice(end + 1) };
}

function numberInput(name: string, value: number, least = 0): HTMLInputElement {
  const input = element("input");
  input.type = "number";
  input.min = String(least);
  input.step = "1";
  input.required = true;
  input.value = String(value);
  input.setAttribute("aria-label", name);
  return input;
}

function labelled(text: string, control: HTMLElement): HTMLElement {
  const label = element("label", "", `${text} `);
  label.append(control);
  return label;
}

export function pressed(text: string, onClick: () => void, className = ""): HTMLButtonElement {
  const button = element("button", className, text);
  button.type = "button";
  button.addEventListener("click", onClick);
  return button;
}
