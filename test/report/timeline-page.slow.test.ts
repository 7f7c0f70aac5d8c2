/** Uses the timeline in a real browser, in the report of a scenario and in that of an etcd study. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, Workspace } from "../app/cli/harness.ts";
import { accessibilityProblems, cutTables, NO_BROWSER, scrollsSideways, useBrowser } from "./browser.ts";

const SCENARIO = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: timeline }
spec:
  replications: 3
  warmUp: 1m
  horizon: 10m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  workload:
    manifests: [web.yaml]
    objects: [{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }]
    traffic: [{ service: default/web, from: { a: 10/s } }]
  failures: [{ name: plug, kind: power, scope: { node: a-w-1 }, at: 2m }]
`;

/** The first value of `timeout` is markup, which must be shown as text. */
const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: crash }
spec:
  replications: 2
  warmUp: 5s
  horizon: 25s
  network: { centres: [a, b, c], betweenCentres: { oneWay: 5ms } }
  members: { a: 1, b: 1, c: 1 }
  clients: [{ name: writer, centre: a, pause: 100ms }]
  events: [{ name: crash, kind: crash, scope: { leader: true }, at: 10s, for: 5s }]
  vary:
    timeout:
      "=<b>&": { spec.etcd.electionTimeout: 500ms }
      slow: { spec.etcd.electionTimeout: 2s }
    spec.etcd.preVote: [true, false]
`;

const workspace = new Workspace();
const RUN = join(workspace.folder, "out/report.html");
const ETCD = join(workspace.folder, "etcd/report.html");

beforeAll(async () => {
  workspace.write("scenario.yaml", SCENARIO);
  workspace.write("web.yaml", deployment(6, "500m"));
  workspace.write("study.yaml", STUDY);
  for (const [file, out] of [
    ["scenario.yaml", "out"],
    ["study.yaml", "etcd"],
  ] as const) {
    const { code, stderr } = await workspace.inProcess("run", file, "--out", out);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  }
});
afterAll(() => workspace.remove());

/** The timeline of a page, as a reader operates it. */
function timelineOf(page: Page) {
  const root = page.locator(".timeline");
  const slider = root.getByRole("slider", { name: "Simulated time" });
  const number = async (attribute: string): Promise<number> => Number(await slider.getAttribute(attribute));
  const range = async (): Promise<[number, number]> => [await number("data-from"), await number("data-to")];
  const click = (name: string): Promise<void> => root.getByRole("button", { name, exact: true }).click();
  return {
    root,
    slider,
    range,
    click,
    seconds: () => number("aria-valuenow"),
    /** The position of a time in the window, on the axis or above it. */
    async point(seconds: number, where: "axis" | "lanes"): Promise<{ x: number; y: number }> {
      await slider.scrollIntoViewIfNeeded();
      const [from, to] = await range();
      const { x = 0, y = 0, width = 0 } = (await root.locator(".timeline-track").boundingBox()) ?? {};
      return { x: x + (width * (seconds - from)) / (to - from), y: y + (where === "axis" ? 10 : -30) };
    },
    async saved(button: string): Promise<string> {
      const [download] = await Promise.all([page.waitForEvent("download"), click(button)]);
      return readFileSync(await download.path(), "utf8");
    },
  };
}

async function drag(page: Page, from: { x: number; y: number }, to: { x: number; y: number }): Promise<void> {
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y, { steps: 2 });
  await page.mouse.up();
}

const near = (seconds: number): number => expect.closeTo(seconds, 0) as number;

describe.skipIf(NO_BROWSER)("the timeline", () => {
  const open = useBrowser();

  it("opens on the incident, zooms by dragging, and moves in time by mouse and keyboard", async () => {
    const page = await open(RUN, { hash: "#replay" });
    const { root, slider, range, seconds, point, click } = timelineOf(page);
    const opening = await range();
    expect(opening[0]).toBeGreaterThan(100);
    expect(opening[0]).toBeLessThan(120);
    expect(opening[1]).toBeLessThan(240);

    await drag(page, await point(160, "lanes"), await point(130, "lanes"));
    expect(await range()).toEqual([near(130), near(160)]);
    await drag(page, await point(135, "axis"), await point(140, "axis"));
    expect(await seconds()).toEqual(near(140));
    expect(await range()).toEqual([near(130), near(160)]);
    await click("Reset zoom");
    expect(await range()).toEqual(opening);
    await click("Whole run");
    expect(await range()).toEqual([0, 600]);

    await slider.press("Home");
    await slider.press("ArrowRight");
    expect(await seconds()).toBe(5);
    await slider.press("+");
    expect(await range()).toEqual([2.5, 302.5]);
    await click("Next event");
    expect(await seconds()).toBe(120);
    expect(await root.locator(".timeline-last-event").textContent()).toMatch(/plug|lost its power/);

    await slider.press("0");
    const { x, y } = await point(125.5, "lanes");
    await page.mouse.move(x, y);
    const tooltip = await page.getByRole("tooltip").innerText();
    expect(tooltip).toMatch(/^2m 05\.\ds Success rate: web/);
    // Two of the six pods were on the lost node.
    expect(tooltip).toMatch(/Run \d\s+66\.7 %/);
    expect(tooltip).toMatch(/Recovery of web\s+detection \d+s/);
  });

  it("plays, pauses, and follows the cursor out of the visible range", async () => {
    const { root, slider, range, seconds, click } = timelineOf(await open(RUN, { hash: "#replay" }));
    const [, openingEnd] = await range();
    await root.getByLabel("Speed").selectOption({ label: "60×" });
    await click("Play");
    await expect.poll(async () => (await range())[0], { timeout: 60_000 }).toBeGreaterThan(120);
    await slider.press("End");
    const pausedAt = await seconds();
    expect(pausedAt).toBeGreaterThan(openingEnd);
    await root.getByRole("button", { name: "Play" }).waitFor();
    expect(await seconds()).toBe(pausedAt);
  });

  it("exports the values of timeseries.csv, and a picture that needs no stylesheet", async () => {
    const page = await open(RUN, { hash: "#replay" });
    const { root, click, saved } = timelineOf(page);
    const all: Record<string, string>[] = parse(workspace.read("out/timeseries.csv"), { columns: true });
    await click("Whole run");
    for (const [label, column] of [
      ["CPU allocation", "utilisation/cpu"],
      ["Success rate: web", "availability/default/web"],
    ] as const) {
      await root.getByLabel("Series").selectOption({ label });
      expect(parse(await saved("CSV"))).toEqual([
        ["policy", "replication", "timeSeconds", column],
        ...all.map((row) => [row.policy, row.replication, row.timeSeconds, row[column]]),
      ]);
    }

    const svg = await saved("SVG");
    expect(svg).not.toMatch(/class=|var\(|light-dark/);
    await page.goto(`file://${join(workspace.folder, workspace.write("timeline.svg", svg))}`);
    const texts = await page.locator("svg text").allTextContents();
    expect(texts).toEqual(
      expect.arrayContaining(["timeline, Success rate: web", "Median", "Recovery of web", "100 %"]),
    );
    expect(await page.locator('path[fill="none"][stroke-width="2.25px"]').count()).toBe(2);
  });

  it("moves with one finger and zooms with two on a phone", async () => {
    const page = await open(ETCD, { width: 390, height: 844, colorScheme: "dark" });
    const { range, seconds, point } = timelineOf(page);
    const session = await page.context().newCDPSession(page);
    const touch = async (start: { x: number; y: number }[], end: typeof start): Promise<void> => {
      const identified = (points: typeof start) => points.map((one, id) => ({ ...one, id }));
      await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: identified(start) });
      await session.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: identified(end) });
      await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    };
    await touch([await point(10, "lanes")], [await point(13, "lanes")]);
    await expect.poll(seconds, { timeout: 60_000 }).toEqual(near(13));
    const [from, to] = await range();
    await touch(
      [await point(11, "lanes"), await point(13, "lanes")],
      [await point(10, "lanes"), await point(14, "lanes")],
    );
    await expect.poll(range, { timeout: 60_000 }).toEqual([near((from + 12) / 2), near((to + 12) / 2)]);
    expect(await scrollsSideways(page)).toBe(false);
  });

  it("shows the elections of the variant that is chosen in the heat map of an etcd study", async () => {
    const page = await open(ETCD);
    const { root, saved } = timelineOf(page);
    expect(await page.getByRole("heading", { name: /^Elections: =<b>&/ }).count()).toBe(1);
    expect(await saved("SVG")).toContain("crash, =&lt;b&gt;&amp;");
    await page.getByRole("button", { name: /slow.*preVote: false/ }).click();
    const card = await page.getByRole("region", { name: "Elections: slow, preVote=false" }).innerText();
    const [, replication] = /Replication (\d), the worst of 2 runs/.exec(card) ?? [];
    const elections: Record<string, string>[] = parse(workspace.read("etcd/elections.csv"), {
      columns: true,
    });
    const { leader, term, atSeconds } =
      elections.findLast((row) => row.cell === "slow, preVote=false" && row.replication === replication) ??
      {};
    expect(parse(await saved("Events CSV"))).toContainEqual([
      leader,
      atSeconds,
      "25",
      `leader, term ${term}`,
      "",
    ]);
    expect(await root.getByRole("button", { name: "Play" }).count()).toBe(0);
    expect(await accessibilityProblems(page)).toEqual([]);
    expect(await cutTables(page)).toEqual([]);
  });
});
