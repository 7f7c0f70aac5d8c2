/** Tests what a terminal shows while a check is running. */
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";
import { main } from "../../../src/app/cli/program.js";
import { processTerminal, type Terminal } from "../../../src/app/cli/terminal.js";
import { type Line, plainText } from "../../../src/report/terminal/styles.js";
import { deployment, ROOT, SERVICE, Workspace } from "./harness.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

workspace.write("repo/envs/production/web.yaml", `${deployment(1)}---\n${SERVICE}`);
workspace.write("repo/envs/staging/web.yaml", `${deployment(1, "2")}---\n${SERVICE}`);

const textOf = (lines: readonly Line[]): string => lines.map((line) => `${plainText(line)}\n`).join("");
const titlesIn = (text: string) => text.match(/^(?:FAIL|WARN|CRITICAL|WARNING) .*/gm);

it.each([
  ["one environment", "the safe fixes, and then all", join(ROOT, "docs/examples/webshop"), 3],
  ["two environments", "the fixes of both", join(workspace.folder, "repo"), 2],
])(
  "shows the findings of %s, then %s, and ends with the output of a pipe",
  async (_input, _fixes, path, count) => {
    const args = ["check", path, "--out", join(workspace.folder, "out")];
    const previews: string[] = [];
    let stdout = "";
    const terminal: Terminal = {
      out: () => {},
      err: () => {},
      status: () => {},
      styled: (lines) => {
        stdout += textOf(lines);
      },
      preview: (linesFor) => {
        previews.push(textOf(linesFor(80, 100)));
        expect(textOf(linesFor(80, 6))).toMatch(/^(?:.*\n){1,5}and \d+ more\n$/);
      },
      width: 80,
    };
    await main(args, terminal);
    expect(stdout).toBe((await workspace.inFolder(...args)).stdout);
    expect(previews.map(titlesIn)).toEqual(Array(count).fill(titlesIn(stdout)));
    const [first, ...later] = previews.map((text) => text.match(/^ {2}Fix /gm)?.length ?? 0);
    expect(first).toBe(0);
    expect(Math.min(...later)).toBeGreaterThan(0);
    expect(later.at(-1)).toBe(stdout.match(/^ {2}Fix /gm)?.length);
  },
  180_000,
);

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
