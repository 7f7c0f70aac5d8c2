/** Takes fixes back from the files alone, as in a study that was downloaded and opened again. */
import { describe, expect, it } from "vitest";
import { withProposals } from "../../../src/app/web/dossier/proposals.ts";
import { generateFromManifests } from "../../../src/app/web/manifests.ts";
import { documentsOf } from "../../../src/app/web/study/documents.ts";
import { withTableCells } from "../../../src/app/web/study/overridden-rows.ts";
import { StepErrors } from "../../../src/app/web/study/step-errors.ts";
import { withoutFixes } from "../../../src/app/web/study/take-back.ts";
import type { TextFile } from "../../../src/kube/read/texts.ts";
import { deployment } from "../cli/harness.ts";

const TABLE = { path: "t.csv", text: "name,replicas,cpu,memory\nshop,1,500m,1Gi\n" };
const path = "scenario.yaml";
const BUDGET = `---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: shop, namespace: default }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: shop } } }
`;

function generate(sources: readonly TextFile[], sites: readonly string[]): readonly TextFile[] {
  return generateFromManifests({ sources, sites }, { onProgress: () => {} }).files;
}

/** Each pattern must match in one of the files. */
function edited(files: readonly TextFile[], ...edits: (readonly [RegExp, string])[]): readonly TextFile[] {
  return edits.reduce((before, [pattern, replacement]) => {
    const target = before.find(({ text }) => pattern.test(text));
    expect(target, String(pattern)).toBeDefined();
    return before.map((file) =>
      file === target ? { ...file, text: file.text.replace(pattern, replacement) } : file,
    );
  }, files);
}

function fixed(before: readonly TextFile[], item: string, ...edits: (readonly [RegExp, string])[]) {
  return withProposals({ path, before, after: edited(before, ...edits), items: [item] });
}

function dataOf(files: readonly TextFile[]): unknown[] {
  return files
    .filter((file) => file.path !== TABLE.path)
    .flatMap(documentsOf)
    .map(({ data }) => data);
}

const generated = generate([TABLE], ["city=a"]);
const takenBack = (files: readonly TextFile[]) =>
  dataOf(withoutFixes({ kind: "takeBack", path, files, generated }));
const nodes = (count: number) => [/(?<=name: nodes, count: )\d+/, String(count)] as const;
const replicas = (count: number) => [/(?<=^ {2}replicas: )\d+/m, String(count)] as const;

describe("taking the fixes back", () => {
  const typed = edited(generated, nodes(5));

  it("restores changed, added and removed values of several searches, and removes a new object", () => {
    const first = fixed(typed, "first", nodes(6), replicas(2), [/(?<=kind: Service\n.*)$/s, BUDGET]);
    const second = fixed(
      first,
      "second",
      replicas(3),
      [/^ {6}containers:/m, "      tolerations: [{ key: far, operator: Exists }]\n$&"],
      [/ +readinessProbe:(?:.*\n {12,}.*)*.*\n/, ""],
      [/^ {4}load:\n/m, "$&      - { of: deployment/default/shop, cpu: 5ms }\n"],
    );
    expect(takenBack(second)).toEqual(dataOf(typed));
  });

  it("keeps a value that the user has changed since", () => {
    const changed = edited(fixed(typed, "both", nodes(6), replicas(2)), nodes(9));
    expect(takenBack(changed)).toEqual(dataOf(edited(generated, nodes(9))));
  });

  it("needs no former value for the table's cells and for placeholders, and guesses none of the user's", () => {
    const withoutFormer = (files: readonly TextFile[]) =>
      files.map((file) => ({ ...file, text: file.text.replace(/(?:,|\n) +was: \d+/g, "") }));
    expect(takenBack(withoutFormer(fixed(generated, "both", nodes(6), replicas(2))))).toEqual(
      dataOf(generated),
    );
    const confirmed = edited(typed, [/.*nodePools\[nodes\]\.count.*\n/, ""]);
    const unknown = withoutFormer(fixed(confirmed, "nodes", nodes(6)));
    expect(takenBack(unknown)).toEqual(dataOf(unknown));
  });

  it("gives only the typed cell the table's value", () => {
    const memory = [/memory: 1Gi/, "memory: 2Gi"] as const;
    const cells = [{ service: "default/shop", column: "replicas" }];
    expect(withTableCells(generated, edited(generated, replicas(2), memory), cells)).toEqual(
      edited(generated, memory),
    );
  });
});

describe("an error that keeps a study from being generated", () => {
  const withoutService = { path: "web.yaml", text: deployment(1) };

  it.each([
    ["sites", [TABLE], ["city="]],
    ["services", [withoutService], ["city=a"]],
  ])("has the step %s as data, and names no flag", (step, sources, sites) => {
    const errors = [{ step, text: expect.not.stringContaining("--") }];
    expect(() => generate(sources, sites)).toThrow(
      expect.objectContaining({ name: StepErrors.name, errors }),
    );
  });
});
