import { afterEach, expect, it, vi } from "vitest";
import { phaseProgress } from "../../../src/app/cli/progress.js";

afterEach(() => vi.useRealTimers());

it.each([
  [true, ["Searching: design 10, 10s elapsed", "Searching: design 20, 20s elapsed"]],
  [false, []],
])("writes a line every ten seconds only to a log (isLog: %s)", (isLog, expected) => {
  vi.useFakeTimers();
  const err = vi.fn();
  const progress = phaseProgress({ out: vi.fn(), styled: vi.fn(), status: vi.fn(), err, width: 80, isLog });
  progress.begin("Searching");
  for (let design = 1; design <= 25; design++) {
    vi.advanceTimersByTime(1_000);
    progress.advance(`design ${design}`);
  }
  expect(err.mock.calls.flat()).toEqual(expected);
});
