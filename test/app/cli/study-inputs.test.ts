/** The manifest's `inputs`: whoever has the scenario's folder and the manifest gets the same tables. */
import { createHash } from "node:crypto";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, PLACEMENT, Workshop } from "./harness.js";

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

let workshop: Workshop;

beforeAll(() => {
  workshop = new Workshop();
  workshop.write("mine/scenario.yaml", PLACEMENT);
  // A byte order mark: the hash is of the bytes, not of the text that was read.
  workshop.write("mine/pods.yaml", `\uFEFF${deployment(5)}`);
  workshop.write(
    "policies/last node.ts",
    `import { definePolicy } from "seatrial";
     export default definePolicy({ name: "Last", dependsOn: "facts", score: (_view, _pod, node) => node });`,
  );
});

afterAll(() => workshop.remove());

describe("the manifest's inputs", () => {
  it("name every file by its hash, the options given and what each policy is; their command repeats the study", async () => {
    const words = ["--policy", "default", "--policy", "policies/last node.ts", "--nodes", "one/web=4"];
    const ended = await workshop.inProcess(
      "compare",
      "mine/scenario.yaml",
      ...words,
      "--seed",
      "a b",
      "--horizon",
      "50s",
      "--workers",
      "0",
      "--quiet",
      "--out",
      "first",
    );
    expect(ended).toMatchObject({ code: 0, stderr: "" });
    const { inputs } = JSON.parse(workshop.read("first/manifest.json"));
    const hashOf = (path: string) =>
      createHash("sha256")
        .update(readFileSync(join(workshop.folder, path)))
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

    // In another place, as a stranger who was sent the folders.
    for (const folder of ["mine", "policies"]) {
      cpSync(join(workshop.folder, folder), join(workshop.folder, "sent", folder), { recursive: true });
    }
    const again = await workshop.printed(
      `${inputs.command} --workers 0 --quiet --out ../../second`,
      "sent/mine",
    );
    expect(again).toMatchObject({ code: 0, stderr: "" });
    expect(workshop.texts("second")).toEqual(workshop.texts("first"));
  });

  it("are there for a study of etcd too", async () => {
    workshop.write("group/study.yaml", STUDY);
    const words = ["--workers", "0", "--quiet"];
    await workshop.inProcess("etcd", "group/study.yaml", "--seed", "x", ...words, "--out", "etcd");
    const { inputs } = JSON.parse(workshop.read("etcd/manifest.json"));
    expect(inputs).toEqual({
      command: "npx seatrial etcd study.yaml --seed x",
      files: [{ file: "study.yaml", sha256: createHash("sha256").update(STUDY).digest("hex") }],
      overrides: { seed: "x" },
    });
    await workshop.printed(`${inputs.command} ${words.join(" ")} --out ../etcd-again`, "group");
    expect(workshop.texts("etcd-again")).toEqual(workshop.texts("etcd"));
  });
});
