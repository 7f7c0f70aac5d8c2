/** Tests what a terminal shows while a check is running. */
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { main } from "../../../src/app/cli/program.ts";
import type { Terminal } from "../../../src/app/cli/terminal.ts";
import { type Line, plainText } from "../../../src/report/terminal/styles.ts";
import { deployment, SERVICE, Workspace } from "./harness.ts";

const workspace = new Workspace();
// Each input is checked twice.
vi.stubEnv("SEATRIAL_CACHE_DIR", join(workspace.folder, "cache"));
afterAll(() => {
  vi.unstubAllEnvs();
  workspace.remove();
});

// The missing spread of web has a safe fix, and the single replica of cart has an unsafe one.
workspace.write("shop/web.yaml", `${deployment(2)}---\n${SERVICE}`);
const probed = `${deployment(1)}          readinessProbe: { tcpSocket: { port: 80 } }\n`;
workspace.write("shop/cart.yaml", `${probed}---\n${SERVICE}`.replaceAll("web", "cart"));
workspace.write("repo/envs/production/web.yaml", `${deployment(1)}---\n${SERVICE}`);
workspace.write("repo/envs/staging/web.yaml", `${deployment(1, "2")}---\n${SERVICE}`);

const textOf = (lines: readonly Line[]): string => lines.map((line) => `${plainText(line)}\n`).join("");
const titlesIn = (text: string) => text.match(/^(?:FAIL|WARN|CRITICAL|WARNING) .*/gm);

it.each([
  ["one environment", "the safe fixes, and then all", join(workspace.folder, "shop"), 3],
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
);
