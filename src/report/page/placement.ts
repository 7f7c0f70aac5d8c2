/** Where pods stood, moment by moment: centres, their racks, their nodes, and a square for each pod. */
import type { PageData } from "../page-data.js";
import type { PlacementPicture } from "../placement-picture.js";
import { colourOf, element, legend } from "./colours.js";
import { timeText } from "./time.js";

/** Squares in one place; more are a number. */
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
  const waiting = element("p", "note");
  const show = (frame: number): void => {
    slider.value = String(frame);
    const text = timeText(times[frame] ?? 0);
    time.value = text;
    slider.setAttribute("aria-valuetext", text);
    drawFrame(placement, frame, view, waiting);
  };
  slider.addEventListener("input", () => show(Number(slider.value)));
  const button = (name: string, frame: number): HTMLElement => {
    const made = element("button", "", name);
    made.type = "button";
    made.addEventListener("click", () => show(frame));
    return made;
  };
  const last = times.length - 1;
  const [first] = incidents;
  const struck =
    first === undefined
      ? last
      : Math.max(
          0,
          times.findIndex((at) => at >= first.from),
        );
  if (first !== undefined) {
    controls.append(button("Before", Math.max(0, struck - 1)), button("During", Math.min(last, struck)));
    controls.append(button("After", last));
  }
  controls.append(slider, time);
  const used = workloads.filter((_, index) => placement.stays.some(([, workload]) => workload === index));
  root.append(controls, legendOf(used, workloads), waiting, view);
  show(Math.min(last, struck));
}

/** Only of workloads that there are, each in its own colour. */
function legendOf(used: readonly string[], all: readonly string[]): HTMLElement {
  const whole = legend(all);
  [...whole.children].forEach((item, index) => {
    if (!used.includes(all[index] ?? "")) item.remove();
  });
  return whole;
}

function drawFrame(
  { places, stays, workloads }: PlacementPicture,
  frame: number,
  view: HTMLElement,
  waiting: HTMLElement,
): void {
  const counts = places.map(() => new Map<number, number>());
  let pending = 0;
  for (const [place, workload, from, to, pods] of stays) {
    if (frame < from || frame >= to) continue;
    const count = counts[place];
    if (count === undefined) pending += pods;
    else count.set(workload, (count.get(workload) ?? 0) + pods);
  }
  waiting.textContent =
    pending === 0 ? "No Pending pods." : pending === 1 ? "1 Pending pod." : `${pending} Pending pods.`;
  const centres = new Map<string, Map<string, HTMLElement>>();
  const boxes: HTMLElement[] = [];
  places.forEach(({ name, centre, rack, struck }, index) => {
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
    const isStruck = struck.some(([from, to]) => frame >= from && frame < to);
    row.append(placeOf(name, isStruck, counts[index] ?? new Map(), workloads));
  });
  view.replaceChildren(...boxes);
}

function placeOf(
  name: string,
  isStruck: boolean,
  counts: ReadonlyMap<number, number>,
  workloads: readonly string[],
): HTMLElement {
  const place = element("div", isStruck ? "place affected" : "place");
  const all = [...counts].sort(([a], [b]) => a - b);
  const total = all.reduce((sum, [, pods]) => sum + pods, 0);
  place.title = [
    `${name}${isStruck ? " (affected by a failure)" : ""}`,
    ...all.map(([workload, pods]) => `${pods} × ${workloads[workload]}`),
  ].join("\n");
  let shown = 0;
  for (const [workload, pods] of all) {
    for (let pod = 0; pod < pods && shown < SQUARES_MAX; pod++, shown++) {
      const square = element("span", "pod");
      square.style.background = colourOf(workload);
      if (isStruck) square.style.opacity = "0.45";
      place.append(square);
    }
  }
  if (total > shown) place.append(element("span", "more", `+${total - shown}`));
  return place;
}
