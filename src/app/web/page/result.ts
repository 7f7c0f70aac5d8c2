/** The answer in words, beside the one before it; the report's plots; the scenario's file to copy and save. */

import { drawBreakdowns } from "../../../report/page/breakdowns.js";
import { element } from "../../../report/page/colours.js";
import { drawComparison } from "../../../report/page/comparison.js";
import { drawSeries } from "../../../report/page/series.js";
import { timeText } from "../../../report/page/time.js";
import type { PageData, SeriesChart } from "../../../report/page-data.js";
import { partsAt } from "../branch.js";
import { type Change, changeText } from "../changes.js";
import type { Ran } from "../messages.js";
import { zipOf } from "../zip.js";
import { pressed } from "./hand.js";

/** A run and what was changed by hand for it. */
export interface ShownRun {
  readonly ran: Ran;
  readonly changes: readonly Change[];
}

const CONDITIONS_SHOWN = 6;

export function answers(now: ShownRun, before: ShownRun | undefined): HTMLElement {
  const root = element("div", "answers");
  if (before !== undefined) {
    const old = answerPanel(before, before.changes.length === 0 ? "Original" : "Before");
    old.classList.add("before");
    root.append(old);
  }
  root.append(answerPanel(now, before === undefined ? "" : "With your change"));
  return root;
}

function answerPanel({ ran, changes }: ShownRun, title: string): HTMLElement {
  const panel = element("section", "answer");
  if (title !== "") panel.append(element("h2", "", title));
  if (changes.length > 0) panel.append(listOf(changes.map(changeText)));
  const { main, policies, conditions, objectives, hasMissedObjective } = ran.answer;
  panel.append(...[...main, ...policies].map((text) => element("p", "", text)));
  if (conditions.length > 0) panel.append(listOf(conditions.slice(0, CONDITIONS_SHOWN)));
  if (conditions.length > CONDITIONS_SHOWN) {
    const more = element("details");
    const rest = conditions.slice(CONDITIONS_SHOWN);
    more.append(element("summary", "", `${rest.length} more`), listOf(rest));
    panel.append(more);
  }
  panel.append(...objectives.map((text) => element("p", hasMissedObjective ? "missed" : "met", text)));
  return panel;
}

export function listOf(texts: readonly string[], className = ""): HTMLElement {
  const list = element("ul", className);
  list.append(...texts.map((text) => element("li", "", text)));
  return list;
}

/** Up to when the run is the one before it, in words. */
export function samenessText({ ran: now }: ShownRun, { ran: before }: ShownRun): string {
  const seconds = partsAt(before.playback, now.playback);
  if (seconds === undefined) return "The change has no effect: both runs are identical.";
  if (seconds < 1) return "The runs differ from the start, because the change applies from the start.";
  return `Both runs are identical until ${timeText(seconds)}. Any later difference is caused by the change.`;
}

/** Pictures in a section that is drawn anew for another width. */
export interface Pictures {
  readonly root: HTMLElement;
  readonly draw: () => void;
}

type Drawing = (root: HTMLElement, data: PageData, width: number) => void;

function pictured(drawing: Drawing, data: PageData): Pictures {
  const root = element("div", "picture");
  const draw = (): void => {
    // A page that is not shown, or a part that is closed, has no width.
    if (root.clientWidth === 0) return;
    root.replaceChildren();
    drawing(root, data, root.clientWidth);
  };
  return { root, draw };
}

/** The level that fell most, or where the two runs differ most; the others on demand. */
export function course(now: ShownRun, before: ShownRun | undefined): Pictures {
  const data = compared(now, before);
  const [first, ...others] = data.series.toSorted((a, b) => spread(b) - spread(a));
  const root = element("section", "course-of-run");
  if (first === undefined) return { root, draw: () => {} };
  const shown = pictured(drawSeries, { ...data, series: [first] });
  root.append(shown.root);
  if (others.length === 0) return { root, draw: shown.draw };
  const rest = pictured(drawSeries, { ...data, series: others });
  const more = element("details");
  more.append(element("summary", "", `More charts (${others.length})`), rest.root);
  more.addEventListener("toggle", rest.draw);
  root.append(more);
  return {
    root,
    draw: () => {
      shown.draw();
      rest.draw();
    },
  };
}

/** Between two runs where there are two, else between the best and the worst moment. */
function spread({ values }: SeriesChart): number {
  const [one = [], other] = values;
  if (other !== undefined && other.length > 0)
    return one.reduce((most, value, at) => Math.max(most, Math.abs(value - (other[at] ?? value))), 0);
  return (
    one.reduce((most, value) => Math.max(most, value), 0) -
    one.reduce((least, value) => Math.min(least, value), 1)
  );
}

export function plots(now: ShownRun, before: ShownRun | undefined): Pictures {
  const both = compared(now, before);
  // Of two runs, the one that was asked for is looked at first.
  const data = before === undefined ? both : { ...both, policies: both.policies.toReversed() };
  const root = element("div");
  const part = (title: string, drawing: Drawing) => {
    const pictures = pictured(drawing, data);
    const section = element("section");
    section.append(element("h2", "", title), pictures.root);
    root.append(section);
    return pictures.draw;
  };
  const parts = [
    ...(data.breakdowns.length > 0 ? [part("Recovery time by stage", drawBreakdowns)] : []),
    ...(data.comparison.length > 0 ? [part("Policy comparison", drawComparison)] : []),
  ];
  return {
    root,
    draw: () => {
      for (const draw of parts) draw();
    },
  };
}

function compared(now: ShownRun, before: ShownRun | undefined): PageData {
  return before === undefined ? now.ran.data : besides(before.ran.data, now.ran.data);
}

/** Two runs of one policy each, as if they were two policies; others are not drawn together. */
function besides(before: PageData, now: PageData): PageData {
  if (before.policies.length !== 1 || now.policies.length !== 1) return now;
  const names = ["before", "with your change"];
  const series = now.series.map((one, index) => {
    const old = before.series[index];
    const fits = old?.title === one.title && old.stepSeconds === one.stepSeconds;
    return { ...one, values: [fits ? (old.values[0] ?? []) : [], one.values[0] ?? []] };
  });
  const named = ({ breakdowns }: PageData, policy = "") =>
    breakdowns.map((ledger) => ({ ...ledger, policy }));
  return {
    ...now,
    policies: names,
    series,
    breakdowns: [...named(now, names[1]), ...named(before, names[0])],
  };
}

export function scenarioFile({ ran }: ShownRun): HTMLElement {
  const { folder, digests, name } = ran;
  const text = folder.files.find(({ path }) => path === folder.path)?.text ?? "";
  const root = element("section");
  const said = element("span", "note");
  said.setAttribute("role", "status");
  const copy = pressed("Copy", () => {
    navigator.clipboard.writeText(text).then(
      () => said.replaceChildren("Copied."),
      () =>
        said.replaceChildren(
          "The browser blocked access to the clipboard. Open the file below and copy its text.",
        ),
    );
  });
  const isAlone = folder.files.length === 1;
  const save = pressed(isAlone ? "Save" : "Save with all files", () => {
    const [data, file]: [BlobPart, string] = isAlone
      ? [text, "scenario.yaml"]
      : [zipOf(folder.files), `${name}.zip`];
    const link = element("a");
    link.href = URL.createObjectURL(new Blob([data]));
    link.download = file;
    link.click();
  });
  const row = element("div", "controls");
  row.append(copy, save, said);
  const shown = element("details");
  shown.append(element("summary", "", folder.path), element("pre", "", text));
  const digest = element("p", "note", "Digest of the first run: ");
  digest.append(
    ...digests.flatMap(({ policy, digest: value }, index) => {
      const code = element("code", "", value);
      code.dataset.policy = policy;
      return [`${index === 0 ? "" : ", "}${policy} `, code];
    }),
  );
  digest.append(". The command line writes the same digest to manifest.json.");
  root.append(
    element("h2", "", "Scenario file"),
    element("p", "note", `To reproduce this run on the command line: seatrial run ${folder.path}`),
    row,
    shown,
    digest,
  );
  return root;
}
