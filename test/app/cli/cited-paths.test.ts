import { expect, it } from "vitest";
import { type CitedFiles, withOpenablePaths } from "../../../src/app/cli/cited-paths.ts";

const FILES: CitedFiles = {
  scenario: "study/scenario.yaml",
  inputs: ["scenario.yaml", "../k8s/app.yaml", "../web/pods.yaml", "../db/pods.yaml"],
  problems: [{ file: "./db/pods.yaml", line: 7 }],
};

it.each([
  ["See app.yaml:34.", "See k8s/app.yaml:34."],
  ["(scenario.yaml:2)", "(study/scenario.yaml:2)"],
  ["../web/pods.yaml:3, value replicas", "web/pods.yaml:3, value replicas"],
  ["pods.yaml:7: not simulated", "db/pods.yaml:7: not simulated"],
  ["pods.yaml:8 and db.shop:5432", "pods.yaml:8 and db.shop:5432"],
])("turns %j into %j", (text, expected) => {
  expect(withOpenablePaths({ assumptions: [], texts: [text] }, FILES).texts).toEqual([expected]);
});

it("gives the places of assumptions and edits their folders", () => {
  const assumptions = [{ text: "a guess", file: "study/scenario.yaml", line: 4 }];
  expect(withOpenablePaths({ assumptions, edit: { file: "app.yaml", line: 9 } }, FILES)).toMatchObject({
    assumptions: [{ shownFile: "study/scenario.yaml" }],
    edit: { file: "k8s/app.yaml" },
  });
});
