/** A script takes the place of helm, and sends the signal while the values are in its folder. */
import { chmodSync, existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { PLACEMENT, Workspace } from "./harness.ts";

afterEach(() => vi.unstubAllEnvs());

it.skipIf(process.platform === "win32").each([
  ["run scenario.yaml", "INT"],
  ["check chart", "TERM"],
])("%s leaves no values behind after SIG%s", async (command, signal) => {
  const [space, programs] = [new Workspace(), new Workspace()];
  onTestFinished(() => {
    for (const folder of [space, programs]) folder.remove();
  });
  space.write("chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n");
  space.write("chart/values.yaml", "password: hunter2\n");
  space.write("chart/templates/web.yaml", "");
  space.write("scenario.yaml", PLACEMENT.replace("pods.yaml", "{ chart: chart }"));
  programs.write("helm", `#!/bin/sh\npwd > "$0.folder"\nkill -${signal} $PPID\nexec sleep 20\n`);
  chmodSync(join(programs.folder, "helm"), 0o755);
  vi.stubEnv("PATH", `${programs.folder}${delimiter}${process.env.PATH}`);
  const { code } = await space.start(...command.split(" "), "--workers=0").ended;
  expect([-1, 130, 143]).toContain(code);
  expect(existsSync(programs.read("helm.folder").trim())).toBe(false);
});
