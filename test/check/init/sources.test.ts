/** Proposes the entries of `spec.sources` for hand-made releases. */
import { expect, it } from "vitest";
import { guessSources } from "../../../src/check/init/sources.js";
import type { Release, Repository } from "../../../src/check/repository/types.js";
import { type Partly, partly } from "../../hand-made.js";
import { memory } from "../../scenario/support.js";

const FILES = ["web.yaml", "app/a.yaml", "app/b.yaml", "app/c.yml", "stages/dev.yaml", "stages/db.yaml"];

function guessed(release: Partly<Release>) {
  const repository = partly<Repository>({
    environments: [{ name: "live", releases: [release] }],
    render: async () => partly(release),
  });
  return guessSources(repository, {
    folder: ".",
    inputs: ["."],
    from: memory(Object.fromEntries(FILES.map((file) => [file, ""]))),
  });
}

it.each([
  [["app/a.yaml", "app/b.yaml"], "app/*.yaml"],
  [
    ["app/a.yaml", "app/b.yaml", "app/c.yml"],
    ["app/*.yaml", "app/*.yml"],
  ],
  [["app/a.yaml"], "app/a.yaml"],
  [["web.yaml"], "web.yaml"],
  [
    ["stages/db.yaml", "stages/dev.yaml"],
    ["stages/db.yaml", "stages/dev.yaml"],
  ],
])("lists the manifests %j as %j", async (files, manifests) => {
  expect(await guessed({ source: { kind: "manifests", files } })).toMatchObject([
    {
      entry: { manifests, environment: "live" },
      isRendered: true,
      reasons: ["These manifests belong to no chart or kustomization."],
    },
  ]);
});

it("leaves out a source without files", async () => {
  expect(await guessed({ source: { kind: "manifests", files: [] } })).toEqual([]);
});

it.each([
  [[], "NOT RENDERED: no such base."],
  [["replicas"], "NOT RENDERED: it needs replicas,"],
])("explains a failed source that lacks the values %j", async (missingValues, text) => {
  expect(
    await guessed({ source: { kind: "kustomization", folder: "." }, failure: "no such base", missingValues }),
  ).toMatchObject([
    {
      entry: { kustomization: "." },
      isRendered: false,
      reasons: [
        "No other kustomization includes it.",
        expect.stringContaining(text),
        expect.stringMatching(/^Once it renders/),
      ],
    },
  ]);
});
