/** Draws the pod placement at a selectable time: centres, racks and nodes, with a square for each pod. */
import type { PageData } from "../page-data.js";
import type { PlacementChart } from "../placement-chart.js";
import { colourOf, element, legend } from "./colours.js";
import { timeText } from "./time.js";

/**
 * The box of a node, rack or centre shows at most this many pods as squares. The remaining pods are shown as
 * a count.
 */
const SQUARES_MAX = 24;

export function drawPlacement(root: HTMLElement, data: PageData): void {
  const { placement, incidents } = data;
  if (placement === null) return;
  const { times, workloads } = placement;
  const slider = element("input");
  slider.type = "range";
  slider.max = String(times.length - 1);
  slider.setAttribute("aria-label", "Simulated time");
  const time = element("output");
  const controls = element("div", "controls");
  const view = element("div", "centres");
  const pendingNote = element("p", "note");
  const show = (frame: number): void => {
    slider.value = String(frame);
    const text = timeText(times[frame] ?? 0);
    time.value = text;
    slider.setAttribute("aria-valuetext", text);
    drawFrame(placement, frame, view, pendingNote);
  };
  slider.addEventListener("input", () => show(Number(slider.value)));
  const button = (name: string, frame: number): HTMLElement => {
    const created = element("button", "", name);
    created.type = "button";
    created.addEventListener("click", () => show(frame));
    return created;
  };
  const last = times.length - 1;
  const [first] = incidents;
  const failureFrame =
    first === undefined
      ? last
      : Math.max(
          0,
          times.findIndex((at) => at >= first.from),
        );
  if (first !== undefined) {
    controls.append(
      button("Before", Math.max(0, failureFrame - 1)),
      button("During", Math.min(last, failureFrame)),
    );
    controls.append(button("After", last));
  }
  controls.append(slider, time);
  const used = workloads.filter((_, index) => placement.stays.some(([, workload]) => workload === index));
  root.append(controls, legendOf(used, workloads), pendingNote, view);
  show(Math.min(last, failureFrame));
}

/** A legend of the workloads that have pods. Each keeps the colour of its index in `all`. */
function legendOf(used: readonly string[], all: readonly string[]): HTMLElement {
  const whole = legend(all);
  [...whole.children].forEach((item, index) => {
    if (!used.includes(all[index] ?? "")) item.remove();
  });
  return whole;
}

function drawFrame(
  { places, stays, workloads }: PlacementChart,
  frame: number,
  view: HTMLElement,
  pendingNote: HTMLElement,
): void {
  const counts = places.map(() => new Map<number, number>());
  let pending = 0;
  for (const [place, workload, from, to, pods] of stays) {
    if (frame < from || frame >= to) continue;
    const count = counts[place];
    if (count === undefined) pending += pods;
    else count.set(workload, (count.get(workload) ?? 0) + pods);
  }
  pendingNote.textContent =
    pending === 0 ? "No Pending pods." : pending === 1 ? "1 Pending pod." : `${pending} Pending pods.`;
  const centres = new Map<string, Map<string, HTMLElement>>();
  const boxes: HTMLElement[] = [];
  places.forEach(({ name, centre, rack, affectedFrames }, index) => {
    let racks = centres.get(centre);
    if (racks === undefined) {
      racks = new Map();
      centres.set(centre, racks);
      const box = element("div", "centre");
      box.append(element("h3", "", centre));
      boxes.push(box);
    }
    let row = racks.get(rack);
    if (row === undefined) {
      row = element("div", "rack");
      row.title = rack;
      racks.set(rack, row);
      boxes[centres.size - 1]?.append(row);
    }
    const isAffected = affectedFrames.some(([from, to]) => frame >= from && frame < to);
    row.append(boxOf(name, isAffected, counts[index] ?? new Map(), workloads));
  });
  view.replaceChildren(...boxes);
}

function boxOf(
  name: string,
  isAffected: boolean,
  counts: ReadonlyMap<number, number>,
  workloads: readonly string[],
): HTMLElement {
  const place = element("div", isAffected ? "place affected" : "place");
  const all = [...counts].sort(([a], [b]) => a - b);
  const total = all.reduce((sum, [, pods]) => sum + pods, 0);
  place.title = [
    `${name}${isAffected ? " (affected by a failure)" : ""}`,
    ...all.map(([workload, pods]) => `${pods} × ${workloads[workload]}`),
  ].join("\n");
  let shown = 0;
  for (const [workload, pods] of all) {
    for (let pod = 0; pod < pods && shown < SQUARES_MAX; pod++, shown++) {
      const square = element("span", "pod");
      square.style.background = colourOf(workload);
      if (isAffected) square.style.opacity = "0.45";
      place.append(square);
    }
  }
  if (total > shown) place.append(element("span", "more", `+${total - shown}`));
  return place;
}
