import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { parse } from "yaml";
import { app, chart } from "../../check/repository/in-memory.ts";
import { isOnPath } from "../../real-api-server.ts";
import { Workspace } from "./harness.ts";

let workspace: Workspace;

beforeEach(() => {
  workspace = new Workspace();
});
afterEach(() => workspace.remove());

function writeChart(name: string, ...required: string[]): void {
  for (const [path, text] of Object.entries(chart(`repo/${name}`))) workspace.write(path, text);
  const actions = required.map((key) => `{{ $_ := required "set ${key}" .Values.${key} }}\n`);
  workspace.write(`repo/${name}/templates/checks.yaml`, actions.join(""));
}

it.skipIf(!isOnPath("helm"))(
  "writes settings with which a chart is checked, and follows a correction",
  async () => {
    writeChart("web", "domain", "db.port");
    writeChart("queue", "replicaCount");
    const { stdout, code } = await workspace.inProcess("check", "repo", "--init");
    expect(code).toBe(0);
    expect(stdout).toContain("Not rendered: queue");
    const text = workspace.read("repo/seatrial.yaml");
    const [queue, web] = parse(text).spec.sources;
    expect([queue.set, web.set]).toEqual([undefined, { domain: "seatrial-placeholder", db: { port: 8080 } }]);
    expect(text).toContain("NOT RENDERED: it needs replicaCount");
    const check = () => workspace.inProcess("check", "repo", "--no-fixes", "--out", "out");
    expect(await check()).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("importance of web is critical"),
    });
    workspace.write("repo/seatrial.yaml", text.replace("web, level: critical", "web, level: auxiliary"));
    expect(await check()).toMatchObject({ code: 0, stdout: expect.stringMatching(/^WARN/) });
  },
);

it.each(["seatrial.yaml", "seatrial.yml"])("leaves an existing %s alone", async (name) => {
  workspace.write("repo/app.yaml", app("web"));
  workspace.write(`repo/${name}`, "mine");
  const { code, stderr } = await workspace.inProcess("check", "repo", "--init");
  expect([code, stderr]).toEqual([2, expect.stringContaining(`repo/${name}: already exists`)]);
  expect(workspace.list("repo")).toEqual(["app.yaml", name]);
  expect(workspace.read(`repo/${name}`)).toBe("mine");
});

it("notices when the repository outgrows its settings", async () => {
  workspace.write("envs/dev/app.yaml", app("tool"));
  workspace.write("envs/prod/app.yaml", app("web"));
  await workspace.inFolder("check", "--init");
  const file = join(workspace.folder, "seatrial.yaml");
  for (const command of ["init", "add .", "commit -m start"])
    execFileSync("git", `-c user.name=test -c user.email=test@example.com ${command}`.split(" "), {
      cwd: workspace.folder,
      stdio: "ignore",
    });
  const check = (...flags: string[]) => workspace.inFolder("check", ".", "--no-fixes", ...flags);
  expect(await check("--base", "HEAD", "--config", file)).toMatchObject({ code: 0 });

  workspace.write("envs/prod/app.yaml", app("web", 1, "store"));
  const moved = await check();
  expect(moved).toMatchObject({ code: 1, stderr: expect.stringMatching(/seatrial\.yaml:\d+/) });
  expect(moved.stderr).toMatchSnapshot();
  expect(await workspace.inFolder("check", "envs/prod", "--no-fixes")).toMatchObject({ code: 1 });

  workspace.write("envs/oslo/app.yaml", app("web"));
  const refused = {
    code: 2,
    stderr: expect.stringMatching(/envs\/oslo\/app\.yaml: .*spec\.sources/),
  };
  expect(await check("--base", "HEAD")).toMatchObject(refused);
  expect(await check("--strict")).toMatchObject(refused);
});
