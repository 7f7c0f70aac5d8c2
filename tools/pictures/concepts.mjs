/** The pictures of the worked examples in docs/concepts. Every figure in them comes from a run of the example. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { parse as parseCsv } from "csv-parse/sync";
import { ticks } from "d3-array";
import { parse as parseYaml } from "yaml";
import { present } from "../../src/base/assert.ts";
import { percentText } from "../../src/base/metrics/metric-text.ts";
import { durationText } from "../../src/base/units/duration-text.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { openReport, ROOT, saveElement } from "./capture.mjs";
import { bar, bracket, horizontal, line, saveSvg, scale, TONES, text, vertical, WIDTH } from "./svg.mjs";

const EXAMPLES = join(ROOT, "docs/examples/concepts");

const MARGIN = 16;
const RIGHT = WIDTH - 2 * MARGIN;
const LANE_HEIGHT = 34;
const FAILURE_STYLE = { colour: TONES.bad.ink, width: 1.5, isDashed: true };

/** The labels of the rows of runbooks.csv, by their `kind`. */
const STAGE_LABELS = { when: "alert", after: "decide", fence: "fence", promoteReplica: "promote" };

/** The plugins that give points in the example, with their labels. */
const PLUGINS = {
  TaintToleration: { label: "TaintToleration", tone: TONES.plain },
  NodeResourcesBalancedAllocation: { label: "Balanced", tone: TONES.good },
  NodeResourcesFit: { label: "Fit", tone: TONES.accent },
};

export async function concepts(page) {
  drawRecovery();
  drawApplications();
  drawTraffic();
  drawScheduling();

  await page.setViewportSize({ width: WIDTH + 100, height: 900 });
  await openReport(page, ["etcd", join(EXAMPLES, "etcd.yaml")]);
  await page.addStyleTag({ content: ".no-print { display: none !important }" });
  await saveElement(page.getByRole("region", { name: "Elections", exact: true }), "concept-etcd.png");
}

/** Shows the RPO before the failure and the RTO after it, on one time axis. */
function drawRecovery() {
  const { recovery, failures, runbooks } = run("recovery.yaml");
  const [{ rtoSeconds: rto, rpoSeconds: rpo, lostWrites }] = recovery;
  const [{ atSeconds, scope }] = failures;
  const period = [-2.2 * rpo, 1.22 * rto];
  const left = 96;
  const x = scale(period, [left, RIGHT]);
  const [writes, requests, steps] = [0, 1, 2].map((lane) => 96 + lane * LANE_HEIGHT);
  saveSvg("concept-recovery.svg", 224, [
    timeAxis(x, period, 120, writes - 20, steps + 22),
    text(x(0), 18, `Zone ${basename(scope)} loses power`, { anchor: "middle", colour: TONES.bad.ink }),
    bracket(x(-rpo), x(0), 62, TONES.accent, `RPO ${secondsText(rpo)}`),
    bracket(x(0), x(rto), 62, TONES.bad, `RTO ${secondsText(rto)}`),
    text(MARGIN, writes, "Writes"),
    bar(left, x(-rpo), writes, TONES.good, "replicated"),
    bar(x(-rpo), x(0), writes, TONES.accent, `${lostWrites.toLocaleString("en-US")} lost`),
    text(x(rto / 2), writes, "none accepted", { anchor: "middle", colour: TONES.plain.ink }),
    bar(x(rto), RIGHT, writes, TONES.good, "accepted"),
    text(MARGIN, requests, "Requests"),
    bar(left, x(0), requests, TONES.good, "succeed"),
    bar(x(0), x(rto), requests, TONES.bad, "fail"),
    bar(x(rto), RIGHT, requests, TONES.good, "succeed"),
    text(MARGIN, steps, "Runbook"),
    runbooks.map(({ kind, fromSeconds, untilSeconds }) => {
      const label = present(STAGE_LABELS[kind], `the stage ${kind} has a label`);
      const labels = [`${label} ${secondsText(untilSeconds - fromSeconds)}`, label];
      return bar(x(fromSeconds - atSeconds), x(untilSeconds - atSeconds), steps, TONES.plain, ...labels);
    }),
    vertical(x(0), 30, steps + 22, FAILURE_STYLE),
  ]);
}

/** Shows the role of each pod, and the failing requests, in the run of each failure. */
function drawApplications() {
  const period = [-15, 65];
  const left = 168;
  const x = scale(period, [left, RIGHT]);
  const panelHeight = 216;
  const panels = [0, 1].map((replication) => {
    const { failures, pods, events } = run("applications.yaml", "--events", String(replication));
    const { atSeconds, scope } = failures.find((row) => row.replication === replication);
    const members = pods.filter((row) => row.replication === replication);
    const top = replication * panelHeight;
    const laneY = (lane) => top + 56 + lane * LANE_HEIGHT;
    const lane = (index, title, spans) => [
      text(MARGIN, laneY(index), title),
      spans.map(({ from, until, tone, labels }) => bar(x(from), x(until), laneY(index), tone, ...labels)),
    ];
    const spansOf = (stateAt) => spansIn(events, atSeconds, period, stateAt);
    const bottom = laneY(members.length) + 20;
    return [
      text(MARGIN, top + 22, `Zone ${basename(scope)} loses power`, { isBold: true }),
      timeAxis(x, period, 10, top + 36, bottom),
      members.map(({ pod, zone }, index) =>
        lane(
          index,
          `${basename(pod)} in ${zone}`,
          spansOf((past) => podState(past, pod)),
        ),
      ),
      lane(members.length, "Requests", spansOf(requestState)),
      vertical(x(0), top + 36, bottom, FAILURE_STYLE),
    ];
  });
  saveSvg("concept-applications.svg", panels.length * panelHeight + 4, panels);
}

function podState(events, pod) {
  if (events.some(({ kind, subject }) => kind === "Pod/stopped" && subject === pod))
    return { tone: TONES.bad, labels: ["down"] };
  const leader = events.findLast(({ kind }) => kind === "Primary").detail;
  if (leader === "none") return { tone: TONES.plain, labels: ["running, but without a leader", "no leader"] };
  return leader === pod
    ? { tone: TONES.strong, labels: ["leader"] }
    : { tone: TONES.good, labels: ["follower"] };
}

function requestState(events) {
  const failing = 1 - events.findLast(({ kind }) => kind === "Availability").detail;
  return failing === 0
    ? { tone: TONES.good, labels: ["succeed"] }
    : { tone: TONES.bad, labels: [`${percentText(failing)} fail`] };
}

/**
 * Cuts a period, which is relative to `originSeconds`, into spans of equal state. `stateAt` gets the events up to
 * a time.
 */
function spansIn(events, originSeconds, [start, end], stateAt) {
  const timeOf = ({ timeSeconds }) => timeSeconds - originSeconds;
  const times = [start, ...events.map(timeOf).filter((time) => time > start && time < end)];
  const changes = times
    .map((from) => ({ from, ...stateAt(events.filter((event) => timeOf(event) <= from)) }))
    .filter(({ labels }, index, all) => labels[0] !== all[index - 1]?.labels[0]);
  return changes.map((change, index) => ({ ...change, until: changes[index + 1]?.from ?? end }));
}

/** Shows the fraction of failing requests over time, for both TTLs. */
function drawTraffic() {
  const period = [-10, 110];
  const [left, top, bottom] = [64, 62, 272];
  const x = scale(period, [left, RIGHT]);
  const y = scale([0, 0.6], [bottom, top]);
  const [long, short] = ["traffic.yaml", "short-ttl.yaml"].map((file) => {
    const { failures, events, ledgers, causes } = run(file, "--events");
    const [{ atSeconds, rtoSeconds }] = failures;
    const [{ ttl }] = parseYaml(readFileSync(join(EXAMPLES, file), "utf8")).spec.network.entryPoints;
    const points = events
      .filter(({ kind, timeSeconds }) => kind === "Availability" && timeSeconds >= atSeconds)
      .flatMap(({ timeSeconds, detail }, index, all) =>
        [all[index - 1]?.detail ?? 1, detail].map((rate) => [x(timeSeconds - atSeconds), y(1 - rate)]),
      );
    const curve = [[left, bottom], ...points, [RIGHT, bottom]];
    return { atSeconds, ledgers, causes, curve, legend: `TTL ${ttl}: RTO ${secondsText(rtoSeconds)}` };
  });
  const withdrawn = long.ledgers.find(({ stage }) => stage === "checks").toSeconds;
  const removed = long.causes.find(({ effect }) => effect === "deadEndpoint").untilSeconds - long.atSeconds;
  const marks = [
    { seconds: 0, label: "The zone loses power", anchor: "middle" },
    { seconds: withdrawn, label: `${secondsText(withdrawn)}: DNS withdraws it`, anchor: "middle" },
    { seconds: removed, label: `${secondsText(removed)}: its pod leaves the endpoints`, anchor: "start" },
  ];
  const curves = [
    { ...long, style: { colour: TONES.bad.ink, width: 2, fill: TONES.bad.fill } },
    { ...short, style: { colour: TONES.accent.ink, width: 2, isDashed: true } },
  ];
  saveSvg("concept-traffic.svg", bottom + 34, [
    text(MARGIN, 20, "Requests that fail", { isBold: true }),
    ticks(0, 0.6, 3).map((fraction) => [
      horizontal(left, RIGHT, y(fraction)),
      text(left - 8, y(fraction), percentText(fraction), { anchor: "end", colour: TONES.plain.ink }),
    ]),
    timeAxis(x, period, 20, bottom, bottom + 5),
    curves.map(({ curve, style, legend }, index) => [
      line(curve, style),
      horizontal(RIGHT - 200, RIGHT - 170, top + 24 + 22 * index, style),
      text(RIGHT - 162, top + 24 + 22 * index, legend, { colour: style.colour }),
    ]),
    marks.map(({ seconds, label, anchor }) => [
      vertical(x(seconds), top - 6, bottom, { colour: TONES.plain.ink }),
      text(x(seconds), top - 16, label, { anchor }),
    ]),
  ]);
}

/** Shows the weighted scores of each node under both configurations. */
function drawScheduling() {
  const configurations = { Default: [], MostAllocated: ["--config", "packing.yaml"] };
  const x = scale([0, 560], [88, RIGHT]);
  const panelHeight = 142;
  const panels = Object.entries(configurations).map(([title, flags], panel) => {
    const output = seatrial("explain", "--snapshot", "nodes.yaml", "--json", ...flags);
    const [{ nodes, verdict }] = JSON.parse(output).explanations;
    const top = panel * panelHeight;
    return [
      text(MARGIN, top + 22, title, { isBold: true }),
      nodes.map((node, index) => {
        const y = top + 52 + index * LANE_HEIGHT;
        return [text(MARGIN, y, node.node), scoreBars(node, verdict.best.includes(node.node), x, y)];
      }),
    ];
  });
  saveSvg("concept-scheduling.svg", panels.length * panelHeight + 8, panels);
}

function scoreBars({ kind, reasons, scores, total }, isChosen, x, y) {
  if (kind === "refused")
    return text(x(0), y, `Rejected by a filter: ${reasons.join(", ")}`, { colour: TONES.bad.ink });
  let sum = 0;
  const bars = Object.entries(PLUGINS).map(([name, { label, tone }]) => {
    const { weight, normalized } = scores.find(({ plugin }) => plugin === name);
    const points = weight * normalized;
    sum += points;
    return bar(x(sum - points), x(sum), y, tone, `${label} ${points}`, String(points));
  });
  if (sum !== total) throw new Error(`The drawn plugins give ${sum} of ${total} points`);
  return [bars, text(x(total) + 8, y, isChosen ? `${total}, chosen` : String(total), { isBold: isChosen })];
}

/** Draws a grid line and a label at each multiple of `stepSeconds`. */
function timeAxis(x, [start, end], stepSeconds, top, bottom) {
  const first = Math.ceil(start / stepSeconds);
  return Array.from({ length: Math.floor(end / stepSeconds) - first + 1 }, (_, index) => {
    const seconds = (first + index) * stepSeconds;
    return [
      vertical(x(seconds), top, bottom),
      text(x(seconds), bottom + 12, secondsText(seconds), { anchor: "middle", colour: TONES.plain.ink }),
    ];
  });
}

function secondsText(seconds) {
  return durationText(seconds * SECOND);
}

/** Runs a scenario, and returns the rows of each CSV file under that file's name. */
function run(file, ...flags) {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-pictures-"));
  try {
    seatrial("run", file, "--out", folder, ...flags);
    const tables = readdirSync(folder).filter((name) => name.endsWith(".csv"));
    const rowsOf = (name) =>
      parseCsv(readFileSync(join(folder, name)), { bom: true, columns: true, cast: true });
    return Object.fromEntries(tables.map((name) => [basename(name, ".csv"), rowsOf(name)]));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Runs the command in the folder of the examples, and returns its output. */
function seatrial(...args) {
  const command = [join(ROOT, "dist/cli/main.js"), ...args];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd: EXAMPLES,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`seatrial ${args.join(" ")} failed:\n${stderr}`);
  return stdout;
}
