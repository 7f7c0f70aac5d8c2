/** The `inputs` in manifest.json must be enough to reproduce the results from the scenario's folder. */
import { createHash } from "node:crypto";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { argumentsOf } from "../../printed-text.ts";
import { deployment, PLACEMENT, Workspace } from "./harness.ts";

const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: small }
spec:
  replications: 1
  horizon: 10s
  warmUp: 5s
  network: { centres: [a, b, c] }
  members: { a: 1, b: 1, c: 1 }
`;

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
  workspace.write("mine/scenario.yaml", PLACEMENT);
  // The byte order mark checks that the hash covers the file's bytes and not the decoded text.
  workspace.write("mine/pods.yaml", `\uFEFF${deployment(5)}`);
  workspace.write(
    "policies/last node.ts",
    `import { definePolicy } from "seatrial";
     export default definePolicy({ name: "Last", dependsOn: "facts", score: (_view, _pod, node) => node });`,
  );
});

afterAll(() => workspace.remove());

describe("the manifest's inputs", () => {
  it("record the file hashes, options and policies, and a command that reproduces the results", async () => {
    const args = ["--policy", "default", "--policy", "policies/last node.ts", "--nodes", "one/web=4"];
    const ended = await workspace.inProcess(
      "compare",
      "mine/scenario.yaml",
      ...args,
      "--seed",
      "a b",
      "--horizon",
      "50s",
      "--quiet",
      "--out",
      "first",
    );
    expect(ended).toMatchObject({ code: 0, stderr: "" });
    const { inputs } = JSON.parse(workspace.read("first/manifest.json"));
    const hashOf = (path: string) =>
      createHash("sha256")
        .update(readFileSync(join(workspace.folder, path)))
        .digest("hex");
    expect(inputs.files).toEqual([
      { file: "../policies/last node.ts", sha256: hashOf("policies/last node.ts") },
      { file: "pods.yaml", sha256: hashOf("mine/pods.yaml") },
      { file: "scenario.yaml", sha256: hashOf("mine/scenario.yaml") },
    ]);
    expect(inputs.overrides).toEqual({ seed: "a b", horizon: "50s", nodes: ["one/web=4"] });
    expect(inputs.policies).toMatchObject([
      { name: "default", profiles: [{ scores: { NodeResourcesFit: 1, TaintToleration: 3 } }] },
      { name: "Last", file: "../policies/last node.ts", profiles: [{ scores: { Last: 1 } }] },
    ]);

    // Reproduce the results from a copy of the folders, as another user would.
    for (const folder of ["mine", "policies"]) {
      cpSync(join(workspace.folder, folder), join(workspace.folder, "sent", folder), { recursive: true });
    }
    const again = await workspace.withJson(
      [...argumentsOf(inputs.command), "--quiet", "--out=../../second"],
      "sent/mine",
    );
    expect(again).toMatchObject({ code: 0, stderr: "" });
    expect(workspace.texts("second")).toEqual(workspace.texts("first"));
  });

  it("are also recorded for an EtcdStudy", async () => {
    workspace.write("group/study.yaml", STUDY);
    await workspace.inProcess("etcd", "group/study.yaml", "--seed", "x", "--out", "etcd");
    const { inputs } = JSON.parse(workspace.read("etcd/manifest.json"));
    expect(inputs).toEqual({
      command: "seatrial etcd study.yaml --seed x",
      files: [{ file: "study.yaml", sha256: createHash("sha256").update(STUDY).digest("hex") }],
      overrides: { seed: "x" },
    });
    await workspace.withJson([...argumentsOf(inputs.command), "--out=../etcd-again"], "group");
    expect(workspace.texts("etcd-again")).toEqual(workspace.texts("etcd"));
  });
});
