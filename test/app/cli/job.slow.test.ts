/** Runs the tasks of `seatrial job` as a batch system would, and gives its manifests to a real API server. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { VERSION } from "../../../src/base/version.ts";
import { type ApiServer, hasApiServer, START_TIMEOUT_MS, startApiServer } from "../../real-api-server.ts";
import { deployment, PLACEMENT, ROOT, Workspace } from "./harness.ts";

/** The shell and the kubelet both give a meaning to some characters of this name. */
const STUDY_FILE = "in put/it's $(HOME) $$.yaml";
const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: sizes }
spec:
  base: ../base/scenario.yaml
  vary: { "spec.topology.sites[here].centres[one].nodePools[web].count": [1, 3] }
  primary: { metric: podsPendingAtEnd }
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]
  replications: 2
`;
/** About 300 kB of names that compress poorly, so that one ConfigMap would be too large for `kubectl apply`. */
const PADDING = `---\napiVersion: v1\nkind: ConfigMap\nmetadata: { name: padding }\ndata:\n${Array.from(
  { length: 1300 },
  (_, line) =>
    `  k${createHash("shake256", { outputLength: 180 }).update(String(line)).digest("base64url")}: ""\n`,
).join("")}`;

/** Stands in for `node main.js COMMAND … --out FOLDER`. */
const MOCK_NODE = `[ "$2" = --version ] && exec echo ${VERSION}
echo "$2" >>commands
for folder; do :; done
mkdir -p "$folder"`;

const workspace = new Workspace();
const pathOf = (path: string): string => join(workspace.folder, path);
let manifests: string;

beforeAll(async () => {
  workspace.write("base/scenario.yaml", PLACEMENT);
  workspace.write("base/pods.yaml", deployment(6) + PADDING);
  workspace.write(STUDY_FILE, STUDY);
  installCommand("bin/seatrial", `exec '${process.execPath}' '${join(ROOT, "dist/cli/main.js")}' "$@"`);
  expect((await workspace.inFolder("run", STUDY_FILE, "--workers=0", "--out=whole")).code).toBe(1);
  const job = await workspace.inFolder(
    "job",
    STUDY_FILE,
    "--parts=2",
    "--cpus=1",
    "--image=example/seatrial",
  );
  expect(job).toMatchObject({ code: 0, stderr: expect.stringMatching(/^.* 1 ConfigMap\n$/) });
  manifests = job.stdout;
});
afterAll(() => workspace.remove());

describe("the tasks of a job", () => {
  it("run and merge the shards in Kubernetes pods, and can be restarted", async () => {
    const pods = await Promise.all([0, 1].map((index) => runPod(index, "bin")));
    expect(
      pods.map(({ code }) => code),
      pods[0]?.output,
    ).toEqual([0, 0]);
    expectMerged("volume/sizes");
    expect((await runPod(1, "bin")).code).toBe(0);
    expectMerged("volume/sizes");
  });

  it("fail for good in an image with another version", async () => {
    installCommand("old-bin/seatrial", "echo 0.0.1");
    expect(await runPod(0, "old-bin")).toMatchObject({
      code: 2,
      output: expect.stringContaining("needs Seatrial"),
    });
  });

  it("fail for good if they cannot write to the claim", async () => {
    // Permissions would not stop a test that runs as root.
    workspace.write("blocked/sizes", "");
    expect(await runPod(0, "bin", "blocked")).toMatchObject({
      code: 2,
      output: expect.stringContaining("sizes-results"),
    });
  });

  it("run the shards of a Slurm script and merge them after the last one, also after the results were deleted", async () => {
    const { stdout } = await workspace.inFolder("job", STUDY_FILE, "--parts=2", "--cpus=1", "--on=slurm");
    expect(stdout).toContain("#SBATCH --array=1-2\n");
    const runTask = async (task: string, env = {}) =>
      expect((await shell(stdout, { SLURM_ARRAY_TASK_ID: task, ...env })).code).toBe(0);
    await runTask("2");
    expect(workspace.has("results/sizes/manifest.json")).toBe(false);
    await runTask("1");
    expectMerged("results/sizes");

    // `rm -r results/sizes/*` leaves the hidden files.
    for (const name of workspace.list("results/sizes").filter((name) => !name.startsWith(".")))
      rmSync(pathOf(`results/sizes/${name}`), { recursive: true });
    // Only the script decides which task merges, so a mock that records the commands is enough.
    installCommand("mock/node", MOCK_NODE);
    const mocked = { PATH: `${pathOf("mock")}:${process.env.PATH}` };
    await runTask("1", mocked);
    expect(workspace.read("commands")).toBe("run\n");
    await runTask("2", mocked);
    expect(workspace.read("commands")).toBe("run\nrun\nmerge\n");
  });
});

describe("seatrial job", () => {
  const podWithClaims = async (files: string, results: string) => {
    const claims = [`--files-claim=${files}`, `--claim=${results}`];
    const job = await workspace.inProcess("job", "base/scenario.yaml", "--parts=2", ...claims);
    return objectsOf(job.stdout).at(-1)?.spec?.template?.spec;
  };

  it("protects the claim of the inputs from fsGroup", async () => {
    expect(await podWithClaims("in", "out")).toMatchObject({
      volumes: expect.arrayContaining([
        { name: "study", persistentVolumeClaim: { claimName: "in", readOnly: true } },
      ]),
    });
  });

  it("mounts one volume twice if the inputs and the results share a claim", async () => {
    const volumeMounts = [
      { name: "results", mountPath: "/study", readOnly: true },
      { name: "results", mountPath: "/results" },
      { name: "tmp" },
    ];
    expect(await podWithClaims("both", "both")).toMatchObject({
      containers: [{ volumeMounts }],
      volumes: [{ name: "results", persistentVolumeClaim: { claimName: "both" } }, { name: "tmp" }],
    });
  });

  it("runs its pods as the user of the Dockerfile", () => {
    const [, user, group] =
      /^USER ([1-9]\d*):(\d+)$/m.exec(readFileSync(join(ROOT, "Dockerfile"), "utf8")) ?? [];
    expect(objectsOf(manifests).at(-1)?.spec?.template?.spec).toMatchObject({
      securityContext: { runAsUser: Number(user), runAsGroup: Number(group), fsGroup: Number(group) },
    });
  });

  it("refuses line breaks in names, and lists every invalid option", async () => {
    const args = ["a\nb.yaml", "--parts=200000", "--claim=x\nkind: Pod", "--memory=0"];
    const { code, stdout, stderr } = await workspace.inProcess("job", ...args);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(
      stderr
        .trimEnd()
        .split("\n")
        .map((line) => line.split(" ")[0]),
    ).toEqual(["expected", "--parts:", "--memory:", "--claim:"]);
  });
});

describe.skipIf(!hasApiServer)("a real API server that enforces the restricted Pod Security level", () => {
  let server: ApiServer;
  beforeAll(async () => {
    server = await startApiServer({ controllers: ["job-controller"] });
    const levels = ["enforce", "warn"].map((mode) => `pod-security.kubernetes.io/${mode}=restricted`);
    expect(await server.kubectl(["label", "namespace", "default", ...levels])).toMatchObject({ code: 0 });
  }, START_TIMEOUT_MS);
  afterAll(() => server.stop());

  it("accepts the manifests from kubectl apply, and the Job's pods", async () => {
    const applied = await server.kubectl(["apply", "--validate=strict", "-f", "-"], manifests);
    expect(applied).toMatchObject({ code: 0, stderr: "" });
    expect(applied.stdout).toContain("configmap/sizes-inputs-1 created");
    const active = await server.kubectl([
      "wait",
      "job/sizes",
      "--for=jsonpath={.status.active}=2",
      "--timeout=50s",
    ]);
    expect(active).toMatchObject({ code: 0 });
  });

  it("admits a pod from the Job's template, but not without its security context", async () => {
    const spec = objectsOf(manifests).at(-1)?.spec?.template?.spec;
    const create = (podSpec: unknown) =>
      server.kubectl(
        ["create", "-f", "-"],
        JSON.stringify({
          apiVersion: "v1",
          kind: "Pod",
          metadata: { generateName: "shard-" },
          spec: podSpec,
        }),
      );
    expect(await create(spec)).toMatchObject({ code: 0, stderr: "" });
    expect(await create({ ...spec, securityContext: {} })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('violates PodSecurity "restricted:latest"'),
    });
  });

  it("accepts a job with existing claims", async () => {
    const job = await workspace.inProcess(
      "job",
      "base/scenario.yaml",
      "--parts=2",
      "--claim=out",
      "--files-claim=in",
    );
    expect(await server.kubectl(["create", "--dry-run=server", "-f", "-"], job.stdout)).toMatchObject({
      code: 0,
      stderr: "",
    });
  });
});

interface Manifest {
  readonly binaryData?: Readonly<Record<string, string>>;
  readonly spec?: {
    readonly template?: { readonly spec: { readonly containers: readonly { readonly command: string[] }[] } };
  };
}

function objectsOf(text: string): Manifest[] {
  return parseAllDocuments(text).map((document) => (document.toJS() ?? {}) as Manifest);
}

/** Does what the kubelet does for one pod of the Job, with folders of the workspace in place of the volumes. */
function runPod(index: number, bin: string, volume = "volume"): ReturnType<typeof shell> {
  const objects = objectsOf(manifests);
  const folders = {
    packed: pathOf(`pod-${index}/packed`),
    study: pathOf(`pod-${index}/study`),
    results: pathOf(volume),
  };
  for (const folder of Object.values(folders)) mkdirSync(folder, { recursive: true });
  for (const [key, data] of objects.flatMap(({ binaryData = {} }) => Object.entries(binaryData)))
    writeFileSync(join(folders.packed, key), Buffer.from(data, "base64"));
  const script = (objects.at(-1)?.spec?.template?.spec.containers[0]?.command[2] ?? "")
    .replace(/\$\$|\$\(HOME\)/g, (found) => (found === "$$" ? "$" : "/tmp"))
    .replace(/(?<=[ '=])\/(packed|study|results)\b/g, (_, name: keyof typeof folders) => folders[name]);
  return shell(script, { JOB_COMPLETION_INDEX: String(index), PATH: `${pathOf(bin)}:${process.env.PATH}` });
}

function shell(script: string, env: Record<string, string>): Promise<{ code: unknown; output: string }> {
  return new Promise((resolve) => {
    execFile(
      "sh",
      ["-c", script],
      { cwd: workspace.folder, env: { ...process.env, ...env } },
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, output: stdout + stderr }),
    );
  });
}

function installCommand(path: string, script: string): void {
  chmodSync(pathOf(workspace.write(path, `#!/bin/sh\n${script}\n`)), 0o755);
}

function expectMerged(folder: string): void {
  for (const [file, text] of Object.entries(workspace.texts("whole")))
    expect(workspace.read(`${folder}/${file}`), file).toBe(text);
}
