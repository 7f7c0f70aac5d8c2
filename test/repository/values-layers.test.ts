import { expect, it } from "vitest";
import { isBaseOf, valuesLayers } from "../../src/repository/discovery/values-layers.ts";

it.each([
  ["a stage each", ["chart/values-prod.yaml", "chart/values-dev.yaml"], [[0], [1]]],
  ["a common file in the chart", ["chart/values-common.yaml", "envs/prod/values.yaml"], [[0, 1]]],
  ["a common folder", ["envs/prod/values.yaml", "envs/base/values.yaml"], [[1, 0]]],
  ["a base beside production", ["deploy/values-prod.yaml", "deploy/values.yaml"], [[1, 0]]],
  ["a base that is production", ["deploy/values.yaml", "deploy/values-dev.yaml"], [[0], [0, 1]]],
  ["a base outside the chart", ["values.yaml", "chart/values-dev.yaml"], [[0], [1]]],
  [
    "a base for each service",
    ["api/common.yaml", "api/prod.yaml", "web/values.yaml", "web/values-prod.yaml"],
    [
      [0, 1],
      [2, 3],
    ],
  ],
  [
    "a base for each stage, above one for all",
    ["envs/prod/api.yaml", "envs/prod/globals.yaml", "envs/common.yaml", "envs/dev/api.yaml"],
    [
      [2, 1, 0],
      [2, 3],
    ],
  ],
])("the values files with %s are layered", (_, files, expected) => {
  const layers = valuesLayers(files, "chart");
  expect(layers.map((list) => list.map((file) => files.indexOf(file)))).toEqual(expected);
});

it.each([
  ["values.yaml", "values-prod.yaml", true],
  ["values-prod.yaml", "values-prod-eu.yaml", true],
  ["envs/common/values.yaml", "envs/prod/values.yaml", true],
  ["prod/common.yaml", "prod/web.yaml", true],
  ["values.yaml", undefined, true],
  ["envs/prod/values.yaml", undefined, false],
  ["envs/prod/values.yaml", "envs/prod/secrets.yaml", false],
  ["values-prod.yaml", "image-tag.yaml", false],
  ["values.yaml", "secrets.yaml", false],
])("by its name, %s also serves releases that lack %s: %s", (file, later, expected) => {
  expect(isBaseOf(file, later)).toBe(expected);
});
