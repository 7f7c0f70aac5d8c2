import { openSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, expect, it, onTestFinished, vi } from "vitest";
import { logActivity, statusActivity } from "../../../src/app/cli/activity.ts";
import { soFarLine } from "../../../src/app/cli/experiment.ts";
import { ProgressDisplay } from "../../../src/app/cli/progress.ts";
import { processTerminal } from "../../../src/app/cli/terminal.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
afterEach(() => vi.useRealTimers());

it("shows the oldest of several steps, and counts the runs of all its batches", () => {
  vi.useFakeTimers();
  const shown: string[] = [];
  const display = new ProgressDisplay((text) => shown.push(text));
  display.begin("shop");
  const [first, second] = [display.progressOf("first"), display.progressOf("second")];
  first({ finished: 1, total: 2 });
  second({ finished: 1, total: 3 });
  first({ finished: 2, total: 2 });
  second({ finished: 3, total: 3 });
  first({ finished: 1, total: 4 });
  display.end();
  expect(shown.slice(2)).toEqual([
    "shop: second",
    "shop: first, 1 of 2 runs",
    "shop: first, 1 of 2 runs (and 1 other step)",
    "shop: second, 1 of 3 runs",
    "shop: second, 3 runs done",
    "shop: first, 3 of 6 runs",
    "",
  ]);
});

it("estimates the remaining time from the runs that were not resumed", () => {
  vi.useFakeTimers();
  const show = vi.fn();
  const onProgress = new ProgressDisplay(show).countdown("shop");
  vi.advanceTimersByTime(10_000);
  onProgress({ finished: 6, total: 10, resumed: 4 });
  expect(show).toHaveBeenLastCalledWith("shop: 60%, 6 of 10 runs, about 20s left");
});

it("estimates the end of a search from its own start", () => {
  vi.useFakeTimers();
  const show = vi.fn();
  const display = new ProgressDisplay(show);
  display.begin("shop");
  vi.advanceTimersByTime(60_000);
  const onProgress = display.progressOf("search");
  vi.advanceTimersByTime(6_000);
  onProgress({ finished: 3, total: 10 });
  expect(show).toHaveBeenLastCalledWith("shop: search, 3 of 10 runs, about 14s left");
});

it("keeps the time of the whole command running on a terminal, until it ends", () => {
  vi.useFakeTimers();
  const status = vi.fn();
  const show = statusActivity(status);
  show("first");
  vi.advanceTimersByTime(60_000);
  show("second");
  vi.advanceTimersByTime(5_000);
  expect(status).toHaveBeenLastCalledWith("second, 1m 05s elapsed");
  show("");
  vi.advanceTimersByTime(5_000);
  expect(status).toHaveBeenLastCalledWith("");
});

it.each([
  ["pass", false, "So far: It holds. Still trying a and b."],
  ["pass", true, "Verdict: It holds. Still working on a and b."],
  ["fail", false, "So far (FAIL): It holds. Still trying a and b."],
] as const)(
  "labels the result so far only if something is wrong (%s, final: %s)",
  (status, isFinal, line) => {
    expect(soFarLine({ verdict: { status, headline: "It holds." }, isFinal, pending: ["a", "b"] })).toBe(
      line,
    );
  },
);

it("writes to a log while the main thread is blocked", () => {
  const fd = openSync(join(workspace.folder, "log"), "w");
  const show = logActivity(fd, 5);
  const pause = new Int32Array(new SharedArrayBuffer(4));
  for (const step of ["first", "second"]) {
    show(step);
    // The limit only ends a test that would otherwise hang.
    for (let turn = 0; turn < 6_000 && !workspace.read("log").includes(step); turn++)
      Atomics.wait(pause, 0, 0, 5);
    expect(workspace.read("log")).toMatch(new RegExp(`^${step}, \\d+s elapsed$`, "m"));
  }
  show("");
});

it("fits the preview into a narrow window, follows a resize, and erases the preview before other output", () => {
  vi.stubEnv("TERM", "xterm");
  onTestFinished(() => void vi.unstubAllEnvs());
  let written = "";
  const write = (text: string): void => {
    written += text;
  };
  const window = { isTTY: true, columns: 120, rows: 3, on: () => {}, write };
  const terminal = processTerminal({ stdout: window, stderr: window } as unknown as typeof process);
  window.columns = 50;
  terminal.preview?.((width, height) => [`${width} columns`, `${height} lines`, "too many"]);
  expect(written).toBe("\x1b[?7l50 columns\n2 lines\n\x1b[?7h");
  written = "";
  window.columns = 90;
  terminal.out(`${terminal.width} columns`);
  expect(written).toBe("\r\x1b[K\x1b[A\x1b[K\x1b[A\x1b[K90 columns\n");
});
