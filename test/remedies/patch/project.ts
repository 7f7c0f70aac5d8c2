/** A user's files in a temporary folder, to which the tests apply the results with Git. */

import { execSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { fixResultFiles } from "../../../src/app/experiments/fix-files.ts";
import { userFiles } from "../../../src/experiments/input/files.ts";
import { openScenario } from "../../../src/experiments/input/open-scenario.ts";
import { withResultsFolder } from "../../../src/experiments/results/results-folder.ts";
import { reducedModel } from "../../../src/kube/read/reduce/reduce-model.ts";
import type { YamlPath } from "../../../src/kube/read/yaml-document.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { EditedFiles } from "../../../src/remedies/fixes/files.ts";
import { type Edit, keyOfManifest, manifestKey } from "../../../src/remedies/manifests/edits.ts";
import { type FixFiles, fixFiles } from "../../../src/remedies/patch/fix-files.ts";
import { applyCommand } from "../../../src/report/solution-text.ts";

export class Project {
  readonly root = mkdtempSync(join(tmpdir(), "seatrial-patch-"));
  /** The working folder, which is a subfolder of `root`. */
  readonly folder = join(this.root, "work");

  constructor(files: Readonly<Record<string, string | Uint8Array>>) {
    onTestFinished(() => rmSync(this.root, { recursive: true }));
    for (const [path, content] of Object.entries(files)) this.write(path, content);
  }

  write(path: string, content: string | Uint8Array): void {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    writeFileSync(join(this.folder, path), content);
  }

  read(path: string): string {
    return readFileSync(join(this.folder, path), "utf8");
  }

  async open(file = "scenario.yaml"): Promise<EditedFiles> {
    return new EditedFiles(await openScenario(file, {}, "first", userFiles(this.folder)));
  }

  writeResults(fixes: FixFiles | undefined): void {
    const path = join(this.folder, "results/x");
    mkdirSync(path, { recursive: true });
    const file = join(this.folder, fixes?.scenario.file ?? "");
    const placed = fixes && { ...fixes, scenario: { ...fixes.scenario, file } };
    const notes = { title: "Some edits", changes: [], byHand: fixes?.described ?? [], remarks: [] };
    withResultsFolder(path, { files: [] }, (folder) => folder.write(fixResultFiles(placed, notes, folder)));
  }

  async fix(editsOf: (files: EditedFiles) => Edit[], file = "scenario.yaml"): Promise<FixFiles> {
    const original = await this.open(file);
    const edited = original.with(editsOf(original));
    const fixes = fixFiles(edited);
    await this.apply(edited, fixes, file);
    return fixes;
  }

  /** Applies the patch, and checks that fixed.yaml and, if the patch is whole, the files give the simulated model. */
  async apply(edited: EditedFiles, fixes: FixFiles, file = "scenario.yaml"): Promise<void> {
    const simulated = await modelOf(edited);
    this.writeResults(fixes);
    const command = applyCommand({ ...(fixes.patch !== "" && { patch: fixes }) }, "results/x");
    if (command !== undefined) execSync(command, { cwd: this.folder, stdio: "pipe" });
    expect(fixes.isExact).toBe(true);
    expect(await modelOf(await this.open("results/x/fixed.yaml"))).toEqual(simulated);
    if (fixes.described.length === 0) expect(await modelOf(await this.open(file))).toEqual(simulated);
  }
}

/** It leaves out the name, the text that a reduced copy lacks, and the place of a budget or a PriorityClass among the objects. */
async function modelOf(files: EditedFiles): Promise<unknown> {
  const { compiled, objectives } = await files.compile();
  const { name: _, objects, ...model } = compiled.model;
  const rankOf = ({ kind }: { kind: string }): number =>
    ["PriorityClass", "PodDisruptionBudget"].indexOf(kind);
  return reducedModel(
    {
      ...model,
      objectives,
      clusters: model.clusters?.map((cluster) => ({ ...cluster, model: { ...cluster.model, name: "" } })),
      objects: objects.toSorted((a, b) => rankOf(a) - rankOf(b)),
    },
    KNOWN_PRODUCTS,
  );
}

export const WEB = manifestKey("apps", "Deployment", "", "web");

export function set(object: string, path: YamlPath, value: unknown): Edit {
  return { op: "set", object, path, value };
}

export function budgetBeside(beside: string): Edit {
  const spec = { maxUnavailable: 1, selector: { matchLabels: { app: "web" } } };
  const manifest = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "web" }, spec };
  return { op: "create", object: keyOfManifest(manifest), manifest, beside };
}

export function changedLines({ patch }: FixFiles): string[] {
  return patch.split("\n").filter((line) => /^[-+](?![-+]{2} )/.test(line));
}

export function deployment(name: string, container = ""): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  replicas: 2 # enough for a normal day
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers:
        - name: main
          image: registry.example/${name}:1
          resources: {requests: {cpu: "1", memory: 1Gi}}
${container.replaceAll(/^(?=.)/gm, "          ")}`;
}

export function service(name: string): string {
  return `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}}\nspec: {selector: {app: ${name}}, ports: [{port: 80}]}\n`;
}

export function asItems(documents: readonly string[], indent: string): string {
  return documents.map((one) => `${indent}- ${one.trimEnd().replaceAll("\n", `\n${indent}  `)}\n`).join("");
}

export const HEAD = "apiVersion: seatrial.dev/v1alpha1\nkind: Scenario\nmetadata: {name: shop}\nspec:\n";

/** `rest` has further fields of `spec`. */
export function scenario(rest = "  workload:\n    manifests: [web.yaml]\n"): string {
  return `${HEAD}  horizon: 30m
  topology:
    regions:
      - name: eu
        zones:
          - name: a
            nodePools: &pools # the same in each zone
              - { name: nodes, count: 2, allocatable: { cpu: "8", memory: 32Gi } }
          - name: b
            nodePools: *pools
${rest}`;
}
