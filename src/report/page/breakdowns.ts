/**
 * Draws the stages of a recovery as a waterfall chart, in which each stage's bar starts where the previous
 * one ends.
 */

import * as Plot from "@observablehq/plot";
import { CAPACITY_STAGES, USER_STAGES } from "../../base/metrics/recovery-breakdown.js";
import { durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";
import type { BreakdownChart, PageData } from "../page-data.js";
import { colourOf, element, TRANSPARENT } from "./colours.js";
import { timeText, timeTicks } from "./time.js";

const STAGE_TEXTS = { users: USER_STAGES, capacity: CAPACITY_STAGES } as const;
const TITLES = { users: "Time to recover", capacity: "Time to full capacity" } as const;

export function drawBreakdowns(root: HTMLElement, data: PageData, width: number): void {
  const controls = element("div", "controls");
  const drawing = element("div");
  const policy = selectOf("Policy", data.policies);
  const workloads = (): string[] => [
    ...new Set(data.breakdowns.filter((one) => one.policy === policy.value).map(({ workload }) => workload)),
  ];
  const workload = selectOf("Workload", workloads());
  const draw = (): void => {
    drawing.replaceChildren();
    for (const kind of ["users", "capacity"] as const) {
      const found = data.breakdowns.find(
        (one) => one.kind === kind && one.policy === policy.value && one.workload === workload.value,
      );
      if (found !== undefined && found.stages.length > 0) drawing.append(...waterfall(found, width));
    }
    if (drawing.childElementCount === 0)
      drawing.append(element("p", "note", "No recovery was observed for this workload."));
  };
  policy.addEventListener("change", () => {
    const before = workload.value;
    fill(workload, workloads());
    if (workloads().includes(before)) workload.value = before;
    draw();
  });
  workload.addEventListener("change", draw);
  if (data.policies.length > 1) controls.append(labelled("Policy", policy));
  controls.append(labelled("Workload", workload));
  root.append(controls, drawing);
  draw();
}

function waterfall({ kind, totalSeconds, censored, stages }: BreakdownChart, width: number): Node[] {
  let from = 0;
  const bars = stages.map(({ stage, seconds }, index) => {
    const bar = { stage, from, to: from + seconds, seconds, index, meaning: stageText(kind, stage) };
    from += seconds;
    return bar;
  });
  const isNarrow = width < 560;
  // On a narrow screen the longest stage descriptions need two lines.
  const textHeight = isNarrow ? 34 : 20;
  const censoredNote =
    censored === 0 ? "" : `; no recovery in ${censored} other ${censored === 1 ? "run" : "runs"}`;
  const title = element("h3", "", `${TITLES[kind]}: ${durationText(totalSeconds * SECOND)}${censoredNote}`);
  // Each label is placed above its bar, so that long descriptions fit on a phone.
  const plot = Plot.plot({
    width,
    height: 30 + bars.length * (textHeight + 18),
    marginLeft: 10,
    marginRight: 14,
    marginTop: 4,
    marginBottom: 24,
    style: TRANSPARENT,
    ariaLabel: `${TITLES[kind]}, stage by stage`,
    x: {
      domain: [0, totalSeconds],
      label: null,
      tickFormat: timeText,
      grid: true,
      ticks: timeTicks(0, totalSeconds, isNarrow ? 4 : 8),
    },
    y: { domain: bars.map(({ index }) => index), axis: null, padding: 0 },
    marks: [
      Plot.barX(bars, {
        x1: "from",
        x2: "to",
        y: "index",
        insetTop: textHeight,
        insetBottom: 4,
        rx: 2,
        fill: (bar: { index: number }) => colourOf(bar.index),
        // The outline keeps a stage of a few milliseconds visible.
        stroke: (bar: { index: number }) => colourOf(bar.index),
      }),
      Plot.text(bars, {
        x: 0,
        y: "index",
        textAnchor: "start",
        frameAnchor: "left",
        fill: "currentColor",
        lineAnchor: "bottom",
        dy: textHeight / 2 - 14,
        lineWidth: width / 13.5,
        text: (bar: { seconds: number; meaning: string }) =>
          `${durationText(bar.seconds * SECOND)} until ${bar.meaning}`,
      }),
    ],
  });
  return [title, plot];
}

function stageText(kind: BreakdownChart["kind"], stage: string): string {
  const texts: Readonly<Record<string, string>> = STAGE_TEXTS[kind];
  return texts[stage] ?? stage;
}

function selectOf(name: string, values: readonly string[]): HTMLSelectElement {
  const select = element("select");
  select.setAttribute("aria-label", name);
  fill(select, values);
  return select;
}

function fill(select: HTMLSelectElement, values: readonly string[]): void {
  select.replaceChildren(...values.map((value) => element("option", "", value)));
}

function labelled(name: string, control: HTMLElement): HTMLElement {
  const label = element("label", "", `${name} `);
  label.append(control);
  return label;
}
