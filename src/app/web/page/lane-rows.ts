/**
 * Shows how each component sees the selected node, rack, centre or link. A row has the component's name, the
 * state that it sees at the selected time, and a coloured timeline of the whole run.
 */
import { colourOf, element } from "../../../report/page/colours.js";
import { timeText } from "../../../report/page/time.js";
import { type Lane, textAt } from "../lanes.js";

interface Row {
  readonly lane: Lane;
  /**
   * The distinct states that occur in this row's timeline. A state's index selects its colour, and the first
   * state is grey.
   */
  readonly texts: readonly string[];
  readonly label: HTMLElement;
  readonly key: HTMLElement;
}

export class LaneRows {
  readonly root = element("div", "views");
  readonly #endSeconds: number;
  #rows: readonly Row[] = [];

  constructor(endSeconds: number) {
    this.#endSeconds = endSeconds;
  }

  set(lanes: readonly Lane[]): void {
    this.#rows = lanes.map((lane) => ({
      lane,
      texts: [...new Set(lane.spans.map(({ text }) => text))],
      label: element("span"),
      key: element("span", "key"),
    }));
    this.root.replaceChildren(
      ...this.#rows.flatMap((row) => {
        const now = element("span", "now");
        now.append(row.key, row.label);
        return [element("span", "observer", row.lane.observer), now, this.#strip(row)];
      }),
    );
  }

  show(seconds: number): void {
    this.root.style.setProperty("--at", String(seconds / this.#endSeconds));
    for (const { lane, texts, label, key } of this.#rows) {
      const text = textAt(lane, seconds);
      if (label.textContent === text) continue;
      label.textContent = text;
      key.style.background = colour(texts.indexOf(text));
    }
  }

  #strip({ lane, texts }: Row): HTMLElement {
    const strip = element("div", "strip");
    strip.append(
      ...lane.spans.map(({ from, text }, index) => {
        const to = lane.spans[index + 1]?.from ?? this.#endSeconds;
        const span = element("span");
        span.title = `${timeText(from)}: ${text}`;
        span.style.left = `${(100 * (index === 0 ? 0 : from)) / this.#endSeconds}%`;
        span.style.right = `${100 - (100 * to) / this.#endSeconds}%`;
        span.style.background = colour(texts.indexOf(text));
        return span;
      }),
    );
    return strip;
  }
}

function colour(index: number): string {
  return index === 0 ? "var(--lost)" : colourOf(index);
}
