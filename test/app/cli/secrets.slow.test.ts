import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { writeYaml } from "../../../src/kube/read/yaml.ts";
import { manifestText } from "../../../tools/generators/applications.ts";
import { seeds } from "../../check/harness.ts";
import { Workspace } from "./harness.ts";
import { MARKER, markedInput, markersIn, NUMERIC_MARKER } from "./marked-manifests.ts";

let space: Workspace;
let leaks: string[];

beforeEach(() => {
  space = new Workspace();
  leaks = [];
  vi.stubEnv("SEATRIAL_CACHE_DIR", join(space.folder, "cache"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  space.remove();
});

/** Runs a command and records the markers that it prints. It must work, or it would have nothing to leak. */
async function run(command: string, codes = [0, 1]): Promise<string> {
  const { code, stdout, stderr } = await space.inProcess(...command.split(" "));
  leaks.push(...markersIn(stdout + stderr).map((marker) => `${command}: ${marker}`));
  expect(codes, `${command}\n${stderr}`).toContain(code);
  return stdout + stderr;
}

/** The files that commands have written. The input is in `in`. */
function writtenFiles(): string[] {
  return readdirSync(space.folder, { recursive: true, encoding: "utf8" }).filter(
    (path) => !path.startsWith("in/") && statSync(join(space.folder, path)).isFile(),
  );
}

function expectNoLeaks(): void {
  const inFiles = writtenFiles().flatMap((path) => {
    // The cache can hold a text with two bytes for each character.
    const text = readFileSync(join(space.folder, path), "latin1").replaceAll("\0", "");
    return markersIn(text).map((marker) => `${path}: ${marker}`);
  });
  expect([...leaks, ...inFiles]).toEqual([]);
  for (const path of writtenFiles().filter((one) => /\/manifests\/(?!assumed-).*\.yaml$/.test(one)))
    expect(space.read(path), path).toMatch(/^# Do not deploy/);
}

const SHORT = "--workers 0 --replications 1";

describe("No secret leaves the input", () => {
  it("is tested with a search that finds a marker in text, in base64 and as a number", () => {
    const found = markersIn(manifestText(markedInput("1").snapshot));
    expect(found).toEqual(
      expect.arrayContaining([`${MARKER}-variable`, `${MARKER}-secret-data`, String(NUMERIC_MARKER)]),
    );
  });

  it.each(seeds(1))("when manifests are checked and simulated (seed %s)", async (seed) => {
    const { manifests, deployment } = markedInput(seed);
    const file = space.write("in/app.yaml", manifestText(manifests));
    await run(`check ${file} --workers 0 --details --out out-check`);
    expect(writtenFiles().join(" ")).toMatch(/check\/trials\/.*manifests/);
    expect(writtenFiles().join(" ")).toMatch(/check\/fixes\/patches/);
    expect(writtenFiles().join(" ")).toContain("cache/trials/");
    expect(await run(`check ${file} --workers 0 --diff --unsafe-fixes --out out-diff`)).toMatch(
      /^\+.*replicas/m,
    );
    await run(`validate ${file}`);

    const piped = await space.runPrinted(`seatrial init - --out out-init < ${file}`);
    expect(piped.code, piped.stderr).toBe(0);
    leaks.push(...markersIn(piped.stdout + piped.stderr));
    await run("validate out-init/scenario.yaml");

    // This scenario has the whole manifests: half of them in a file, and half in the scenario itself.
    const isInline = (_: unknown, index: number): boolean => index % 2 === 0;
    space.write("in/half.yaml", manifestText(manifests.filter((one, index) => !isInline(one, index))));
    const scenario = space.write(
      "in/scenario.yaml",
      writeYaml({
        apiVersion: "seatrial.dev/v1alpha1",
        kind: "Scenario",
        metadata: { name: "marked" },
        spec: {
          warmUp: "1m",
          horizon: "4m",
          controlPlane: { managed: true },
          topology: { regions: [{ name: "r", zones: ["a", "b", "c"].map(zoneNamed) }] },
          network: { addresses: { pods: "10.244.0.0/16", services: "10.96.0.0/12" } },
          applications: { detect: true },
          workload: {
            manifests: ["half.yaml"],
            objects: manifests.filter(isInline),
            defaultTraffic: { rate: "1/s" },
          },
          objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }],
          isolation: [{ name: "spread", of: `deployment/${deployment}`, over: "centre" }],
          failures: [{ name: "lost", kind: "power", scope: { zone: "zone-a" }, at: "2m", for: "1m" }],
        },
      }),
    );
    await run(`run ${scenario} ${SHORT} --events --json --out out-run`);
    await run(`run ${scenario} ${SHORT} --shard 1/1 --out out-shards`);
    await run("merge out-shards --out out-merged");
    await run(
      `compare ${scenario} ${SHORT} --policy default --policy BestFit --no-challenge --out out-compare`,
    );
    await run(`worst ${scenario} --workers 0 --tries 2 --out out-worst.yaml`);
    await run(`explain --snapshot ${scenario} --at 3m`);
    await run(`addresses ${scenario} --json`);
    await run(`views ${scenario} zone-b-pool-0 --json`);
    await run(`isolation export ${scenario} --out out-isolation`);
    await run(`job ${scenario} --parts 1 --on slurm`);
    expect(await run(`job ${scenario} --parts 1`)).toContain("binaryData");
    expectNoLeaks();
  });

  it.each(seeds(1))("when a snapshot is checked, copied and queried (seed %s)", async (seed) => {
    const { snapshot } = markedInput(seed);
    const file = space.write(
      "in/cluster.json",
      JSON.stringify({ apiVersion: "v1", kind: "List", items: snapshot }),
    );
    await run(`check ${file} --workers 0 --format sarif --out out-check`);
    expect(writtenFiles()).toContain("out-check/trials/cluster/manifests/pods.yaml");
    await run(`init ${file} --out out-init`);
    await run(`import snapshot ${file} --out out-import`);
    await run(`run out-init/scenario.yaml ${SHORT} --out out-run`);
    await run(`plan ${file} --workers 0 --no-simulate --out out-plan`);
    expect(await run(`schedule --snapshot ${file} -o yaml`)).toMatch(/^# Do not deploy[\s\S]*name: waiting/);
    await run(`schedule --snapshot ${file} --drain node-a1 -o json`);
    await run(
      `schedule --snapshot ${file} --fit ${space.write("in/pod.json", JSON.stringify(snapshot.find(({ kind }) => kind === "Deployment")))}`,
    );
    await run(`explain --snapshot ${file} --json`);
    await run(`explain --snapshot ${file} --without-zone zone-a`);
    await run(`isolation check --snapshot ${file} --json`);
    expectNoLeaks();
  });

  const pod = (container: string): string =>
    `apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - name: a\n    image: a\n    ${container}\n`;
  const secret = (value: string): string =>
    `apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData:\n  password: ${value}\n`;

  it.each([
    pod(`env: [{name: PIN, value: ${NUMERIC_MARKER}}]`),
    pod(`env: [PASSWORD=${MARKER}]`),
    pod(`env: {${MARKER}: x}`),
    pod(`args: --password=${MARKER}`),
    pod(`args: [{--password=${MARKER}: x}]`),
    pod(`lifecycle: {preStop: {exec: {command: login ${MARKER}}}}`),
    pod(`readinessProbe: {httpGet: {port: 80, httpHeaders: "Authorization: ${MARKER}"}}`),
    pod("").replace("name: a}", `name: a, annotations: {pin: ${NUMERIC_MARKER}}}`),
    pod("").replace("image: a", `image: "me:${MARKER}@registry.example/a "`),
    `apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: a}\nspec: {template: {spec: {containers: [{name: a, args: ${MARKER}}]}}}`,
    ...["*", "|", ">", "!x!", "!!int ", "@", "[a] ", '"a" ', "a: "].map((start) => secret(start + MARKER)),
    ...[`"\\U${MARKER}xx"`, `"${MARKER}`, `{{ "${MARKER}" | b64enc }} x`, `!${MARKER}! x`].map(secret),
  ])("in the messages about %j", async (text) => {
    const file = space.write("in/bad.yaml", text);
    expect(await run(`validate ${file}`, [0, 2])).toMatch(/bad\.yaml:\d+/);
    await run(`check ${file} --workers 0 --no-fixes --out out-check`, [0, 1, 2]);
    await run(`schedule --snapshot ${file}`, [0, 2]);
    expectNoLeaks();
  });

  it.each([`PASSWORD=${MARKER}\n`, `- ${MARKER}\n`])("in the messages about the file %j", async (text) => {
    const file = space.write("in/credentials.yaml", text);
    for (const command of ["validate", "check", "init", "run", "plan", "schedule --snapshot"])
      await run(`${command} ${file}`, [2]);
    expectNoLeaks();
  });
});

function zoneNamed(letter: string): object {
  return {
    name: `zone-${letter}`,
    nodePools: [{ name: "pool", count: 1, allocatable: { cpu: "16", memory: "64Gi" } }],
  };
}
