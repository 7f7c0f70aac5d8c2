/**
 * The "What if?" controls. They inject a failure at the selected time, scale a workload, add nodes or change
 * a setting.
 */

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
import { elementText, type MapElement, type Playback } from "../playback.js";

/**
 * If the cluster has more nodes than this, the list of failure targets omits them, and a node can be selected
 * only on the map.
 */
const NODES_LISTED = 500;

export interface WhatIfOptions {
  readonly playback: Playback;
  readonly links: readonly string[];
  readonly changeable: Changeable;
  /** Returns the time at which the next change takes effect, in seconds. */
  readonly now: () => number;
  readonly onSelect: (target: MapElement) => void;
  readonly onChange: (change: Change) => void;
}

export class WhatIfControls {
  readonly root = element("section");
  readonly #targets = element("select");
  readonly #failureButtons = element("span", "controls");
  readonly #duration = element("select");
  readonly #skipLater = element("input");
  readonly #options: WhatIfOptions;

  constructor(options: WhatIfOptions) {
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
    if (options.changeable.templateNodes.length > 0) this.root.append(this.#joining());
    this.root.append(this.#settings());
  }

  show(target: MapElement): void {
    const value = optionOf(target);
    if (![...this.#targets.options].some((option) => option.value === value))
      this.#targets.append(new Option(elementText(target, this.#options.playback), value));
    this.#targets.value = value;
    this.#showButtonsFor(target);
  }

  #failures(): HTMLElement {
    const { playback, links, onSelect } = this.#options;
    const { nodes } = playback;
    const names = (kind: "centre" | "rack" | "name"): string[] =>
      [...new Set(nodes.map((node) => node[kind]))].filter((name) => name !== "");
    const group = (label: string, kind: MapElement["kind"], all: readonly string[]): HTMLOptGroupElement => {
      const optionGroup = element("optgroup");
      optionGroup.label = label;
      optionGroup.append(
        ...all.map((name) => new Option(elementText({ kind, name }, playback), optionOf({ kind, name }))),
      );
      return optionGroup;
    };
    this.#targets.setAttribute("aria-label", "Failure target");
    const all = [
      group(capitalised(`${termFor("centre", playback.terms)}s`), "centre", names("centre")),
      group("Links", "link", links),
      group("Racks", "rack", names("rack")),
      group("Nodes", "node", nodes.length > NODES_LISTED ? [] : names("name")),
    ];
    this.#targets.append(...all.filter(({ childElementCount }) => childElementCount > 0));
    this.#targets.addEventListener("change", () => onSelect(targetOf(this.#targets.value)));
    this.#duration.append(
      new Option("for 1 minute", "60"),
      new Option("for 10 minutes", "600", true, true),
      new Option("permanently", ""),
    );
    this.#duration.setAttribute("aria-label", "Failure duration");
    const row = element("div", "controls");
    row.append(this.#targets, this.#duration, this.#failureButtons);
    this.#skipLater.type = "checkbox";
    this.#skipLater.checked = playback.failures.length > 0;
    const skipLabel = element("label", "");
    skipLabel.append(this.#skipLater, "skip the scenario’s later failures");
    if (playback.failures.length > 0) row.append(skipLabel);
    if (this.#targets.value !== "") this.#showButtonsFor(targetOf(this.#targets.value));
    return row;
  }

  #showButtonsFor(target: MapElement): void {
    const button = (text: string, failure: FailureKindName): HTMLElement =>
      actionButton(text, () => {
        const [from = "", to = ""] = target.name.split(" – ");
        this.#options.onChange({
          kind: "fail",
          failure,
          scope:
            target.kind === "link"
              ? { between: [from, to] }
              : { [termFor(target.kind, this.#options.playback.terms)]: target.name },
          atSeconds: this.#now(),
          forSeconds: this.#duration.value === "" ? null : Number(this.#duration.value),
          skipsLaterFailures: this.#skipLater.checked,
        });
      });
    const scope = target.kind === "link" ? "between" : target.kind;
    const buttons = FAILURE_KIND_NAMES.flatMap((name) => {
      const { button: text, scopes } = FAILURE_KINDS[name];
      return text !== undefined && scopes.includes(scope) ? [button(text, name)] : [];
    });
    this.#failureButtons.replaceChildren(...buttons);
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
    const apply = actionButton("Scale", () => {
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
    choice.append(...this.#options.changeable.templateNodes.map((name) => new Option(name)));
    const row = element("div", "controls");
    const apply = actionButton("Add nodes", () => {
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
    const apply = actionButton("Apply at this time", () =>
      this.#options.onChange({ kind: "policy", policy: choice.value, atSeconds: this.#now() }),
    );
    row.append(labelled("Scheduling policy", choice), apply);
    return row;
  }

  #timer(timer: TimerName): HTMLElement {
    const { text, canChangeDuringRun } = TIMERS[timer];
    const input = numberInput(text, this.#options.changeable.timers[timer] ?? 0, 1);
    const row = element("div", "controls");
    const apply = (label: string, time: () => number | null): HTMLElement =>
      actionButton(label, () => {
        if (!input.reportValidity()) return;
        this.#options.onChange({ kind: "timer", timer, seconds: Number(input.value), atSeconds: time() });
      });
    row.append(
      labelled(`${text} (s)`, input),
      ...(canChangeDuringRun ? [apply("Apply at this time", () => this.#now())] : []),
    );
    row.append(apply("Apply from the start", () => null));
    return row;
  }

  /** Returns the selected time, rounded to whole seconds so that it is easy to read in the scenario file. */
  #now(): number {
    return Math.round(this.#options.now());
  }
}

function optionOf({ kind, name }: MapElement): string {
  return `${kind}/${name}`;
}

function targetOf(value: string): MapElement {
  const end = value.indexOf("/");
  return { kind: value.slice(0, end) as MapElement["kind"], name: value.slice(end + 1) };
}

function numberInput(name: string, value: number, min = 0): HTMLInputElement {
  const input = element("input");
  input.type = "number";
  input.min = String(min);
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

export function actionButton(text: string, onClick: () => void, className = ""): HTMLButtonElement {
  const button = element("button", className, text);
  button.type = "button";
  button.addEventListener("click", onClick);
  return button;
}
