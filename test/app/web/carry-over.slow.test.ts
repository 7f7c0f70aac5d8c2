/** Changes a generated study as a user does, generates it again, and looks for the user's work in the new files. */
import { describe, expect, it } from "vitest";
import { generateFromManifests } from "../../../src/app/web/manifests.ts";
import { carryOver } from "../../../src/app/web/study/carry-over.ts";
import { displayNamesOf } from "../../../src/app/web/study/documents.ts";
import { keyedPath } from "../../../src/app/web/study/item-keys.ts";
import type { GeneratedStudy } from "../../../src/app/web/study/messages.ts";
import { overriddenRows } from "../../../src/app/web/study/overridden-rows.ts";
import { allPlaceholderPaths } from "../../../src/app/web/study/placeholders.ts";
import { findStudy } from "../../../src/app/web/study/stored-study.ts";
import { ScenarioText } from "../../../src/app/web/values/scenario-text.ts";
import { present } from "../../../src/base/assert.ts";
import type { TextFile } from "../../../src/kube/read/texts.ts";
import { readFullYaml } from "../../../src/kube/read/yaml.ts";

const HEADER = "name,replicas,cpu,memory,profile,calls,RTO";
const SHOP = "shop,1,500m,1Gi,stateless,db,";
const DB = "db,3,1,2Gi,patroni,,";
const SITES = ["city=east,west", "coast=far"];

function generated(rows: readonly string[], sites = SITES, out?: string): GeneratedStudy {
  const sources = [{ path: `${out ?? ""}t.csv`, text: [HEADER, ...rows, ""].join("\n") }];
  const recipe = { sources, sites, ...(out !== undefined && { out }) };
  return { files: generateFromManifests(recipe, { onProgress: () => {} }).files, sites };
}

function textOf(files: readonly TextFile[], path = "scenario.yaml"): string {
  return present(
    files.find((file) => file.path === path),
    `the study has ${path}`,
  ).text;
}

function edited(
  files: readonly TextFile[],
  edits: Readonly<Record<string, readonly [RegExp, string][]>>,
): TextFile[] {
  return files.map(({ path, text }) => ({
    path,
    text: (edits[path] ?? []).reduce((before, [pattern, replacement]) => {
      expect(before).toMatch(pattern);
      return before.replace(pattern, replacement);
    }, text),
  }));
}

function placeholders(files: readonly TextFile[]): string[] {
  const { data } = readFullYaml(textOf(files));
  return allPlaceholderPaths(data).map((path) => keyedPath(data, path));
}

const BUDGET = `---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: shop-budget, namespace: default }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: shop } } }
`;

const before = generated([SHOP, DB]);
const worked = edited(before.files, {
  "scenario.yaml": [
    [/(?<=name: far\n.*\n.*count: )\d+/, "7"],
    [/size: 10GB/, "size: 2TB"],
    [/.*each store gets writes.*\n/, ""],
    [/after: 25m #.*/, "after: 40m # agreed with the night shift"],
    [/atMost: 90m/, "atMost: 3h"],
    [/^ {2}failures:/m, "  # The auditor asked for these.\n$&"],
    [
      /^ {2}objectives:\n/m,
      "$&    - { metric: rto, of: deployment/default/shop, atMost: 2m, over: worst, under: [anyNode] }\n",
    ],
    // A placeholder is confirmed by deleting its entry.
    [/.*data is copied at.*\n/, ""],
    [/.*nodes? in each centre of city", field.*\n/, ""],
  ],
  "services.yaml": [
    [/replicas: 1/, "replicas: 2"],
    [/$/, BUDGET],
  ],
  "damaged-data.yaml": [[/every: 1h/, "every: 15m"]],
});

function carried(after: GeneratedStudy, files = worked, from = before) {
  const result = carryOver({ kind: "carryOver", files, path: "scenario.yaml", before: from, after });
  for (const path of ["scenario.yaml", "damaged-data.yaml"])
    expect(new ScenarioText({ id: "", path, files: result.files }).compiled().errors).toEqual([]);
  return { ...result, text: textOf(result.files), placeholders: placeholders(result.files) };
}

describe("a study that is generated again", () => {
  const withStore = generated(["shop,1,500m,1Gi,stateless,books db,", "books,3,8,2Gi,patroni,,", DB]);

  it("is the new one if the user has changed nothing, and the user's if the table has not changed", () => {
    expect(carried(withStore, [...before.files])).toMatchObject({ files: withStore.files, losses: [] });
    expect(carried(before)).toMatchObject({ files: worked, losses: [] });
  });

  it("keeps values, confirmations, fixes and comments when a store is added, whose own values are placeholders", () => {
    const { files, text, losses, placeholders: left } = carried(withStore);
    expect(losses).toEqual([]);
    expect(text).toMatch(/default\/books, .*size: 10GB.* # REPLACE/);
    expect(text).toMatch(/default\/db, .*size: 2TB.* # the size/);
    expect(text).toMatch(/name: far\n.*\n.*count: 7/);
    expect(text).toContain("after: 40m # agreed with the night shift");
    expect(text).toContain("# The auditor asked for these.");
    expect(text).toMatch(/deployment\/default\/shop, atMost: 2m/);
    expect(left.filter((path) => /^spec\.data|count$/.test(path))).toEqual([
      "spec.data[statefulset/default/books].writes",
      "spec.data[statefulset/default/books].size",
      "spec.data[statefulset/default/books].copyRate",
    ]);
    expect(textOf(files, "services.yaml")).toMatch(/name: shop\n.*\nspec:\n {2}replicas: 2\n.*shop-budget/s);
    expect(textOf(files, "damaged-data.yaml")).toMatch(
      /default\/books, backup: { every: 1h.*\n.*default\/db, backup: { every: 15m/,
    );
  });

  it("follows a renamed site, centre and row", () => {
    const after = generated(
      ["shop,1,500m,1Gi,stateless,orders,", DB.replace("db", "orders")],
      ["Metro 1=east,north", "sea=port"],
    );
    const { text, losses, placeholders: left } = carried(after);
    expect(losses).toEqual([]);
    expect(text).toMatch(/name: port\n.*\n.*count: 7/);
    expect(text).toMatch(/recover-metro-1\n.*\n.*after: 40m/);
    expect(text).toMatch(/default\/orders, .*size: 2TB/);
    expect(text).not.toMatch(/\b(?:city|west|far|coast|db)\b(?! a replica)/);
    expect(left).toHaveLength(placeholders(worked).length);
  });

  it("lets the table win over a fix, keeps the general objective beside a row's own, and names what it replaces", () => {
    const { files, text, losses } = carried(generated(["shop,4,500m,1Gi,stateless,db,20m", DB]));
    expect(losses).toEqual(["shop › replicas: 2 is now 4"]);
    expect(textOf(files, "services.yaml")).toContain("replicas: 4");
    expect(text).toMatch(/default\/shop, atMost: 20m.*\n.*except: .*atMost: 3h/);
  });

  it("names the values of a removed store, service and site", () => {
    const after = generated(
      ["cart,1,1,1Gi,stateless,queue,", "queue,3,2,2Gi,patroni,,"],
      ["city=east,west,south"],
    );
    const { losses } = carried(after);
    for (const part of [
      "2TB",
      "15m",
      "Workers, coast: far: 7",
      "40m",
      "3h",
      "night shift",
      "shop-budget",
      "replicas: 2",
      "rto shop",
    ])
      expect(losses.join("\n")).toContain(part);
  });

  it("names a value as the form does, and a row as the table does", () => {
    const from = generated(["Web Shop,1,1,1Gi,stateless,,", DB.replace("db", "Orders DB")]);
    const files = edited(from.files, {
      "scenario.yaml": [
        [/size: 10GB/, "size: 2TB"],
        [/\*fence\b/, "7m"],
      ],
      "services.yaml": [[/replicas: 1/, "replicas: 2"]],
    });
    const after = generated(["Web Shop,4,1,1Gi,stateless,,"]);
    const { losses } = carryOver({ kind: "carryOver", files, path: "scenario.yaml", before: from, after });
    expect(losses.map((line) => line.split(":")[0]).toSorted()).toEqual([
      "Size, Orders DB",
      "Time to fence, Orders DB",
      "Web Shop › replicas",
    ]);
    const names = displayNamesOf({ id: "", path: "scenario.yaml", files });
    expect(overriddenRows(from.files, files, names)[0]?.text).toMatch(/^Web Shop,/);
  });

  it("can be generated again once more, as a stored study in a folder", () => {
    const stored = carried(withStore).files.map(({ path, text }) => ({ path: `a/${path}`, text }));
    const { recipe } = findStudy({ kind: "findStudy", files: stored, path: "a/scenario.yaml" });
    expect(recipe).toMatchObject({ sites: SITES, out: "a/", sources: [{ path: "a/t.csv" }] });
    const from = {
      sites: SITES,
      ...generateFromManifests(present(recipe, "it is a study"), { onProgress: () => {} }),
    };
    expect(overriddenRows(from.files, stored).map(({ text }) => text)).toEqual([
      "shop, replicas: 2 in the study, 1 in the table",
    ]);
    const after = generated([SHOP, DB], SITES, "a/");
    const { files, losses } = carryOver({
      kind: "carryOver",
      files: stored,
      path: "a/scenario.yaml",
      before: from,
      after,
    });
    expect(losses).toEqual([]);
    const back = files.map(({ path, text }) => ({ path: path.slice(2), text }));
    expect(placeholders(back)).toEqual(placeholders(worked));
    expect(new ScenarioText({ id: "", path: "scenario.yaml", files: back }).written.data).toEqual(
      new ScenarioText({ id: "", path: "scenario.yaml", files: worked }).written.data,
    );
  });

  it("is recognised with its table after all comments were removed", () => {
    const files = worked.map(({ path, text }) => ({ path, text: text.replace(/^#.*\n/gm, "") }));
    const { recipe } = findStudy({ kind: "findStudy", files, path: "scenario.yaml" });
    expect(recipe?.sources.map(({ path }) => path)).toEqual(["t.csv"]);
  });

  it("takes the manifests for the user's own if the table is missing, and a handwritten scenario for no study", () => {
    const files = worked.filter(({ path }) => path !== "t.csv");
    const { recipe } = findStudy({ kind: "findStudy", files, path: "scenario.yaml" });
    expect(recipe?.sources.map(({ path }) => path)).toEqual(["services.yaml"]);
    const [from, after] = [SITES, ["city=east,west", "coast=port"]].map((sites) => ({
      sites,
      ...generateFromManifests({ ...present(recipe, "it is a study"), sites }, { onProgress: () => {} }),
    }));
    const { text, losses } = carried(present(after, "it was generated"), files, from);
    expect(losses).toEqual([]);
    expect(text).toMatch(/name: port\n.*\n.*count: 7.*size: 2TB.*to: default\/db/s);
    const plain = edited(files, { "scenario.yaml": [[/, separateRuns: true/g, ""]] });
    expect(findStudy({ kind: "findStudy", files: plain, path: "scenario.yaml" })).toMatchObject({
      hasValues: true,
      recipe: undefined,
    });
  });
});
