/** Proposes the entries of `spec.sources` for hand-made releases. */
import { expect, it } from "vitest";
import { guessSources } from "../../../src/check/init/sources.ts";
import type { Release, Repository } from "../../../src/repository/types.ts";
import { type Partly, partly } from "../../hand-made.ts";
import { memory } from "../../scenario/support.ts";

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
    },
  ]);
});

it("gives the reason why it lists manifests", async () => {
  const [source] = await guessed({ source: { kind: "manifests", files: ["web.yaml"] } });
  expect(source?.reasons).toMatchSnapshot();
});

it("leaves out a source without files", async () => {
  expect(await guessed({ source: { kind: "manifests", files: [] } })).toEqual([]);
});

it.each([
  [[], "no such base"],
  [["replicas"], "replicas"],
])("explains a failed source that lacks the values %j", async (missingValues, text) => {
  const source = { kind: "kustomization", folder: "." } as const;
  const sources = await guessed({ source, failure: "no such base", missingValues });
  expect(sources).toMatchObject([{ entry: { kustomization: "." }, isRendered: false }]);
  expect(sources[0]?.reasons[1]).toContain(text);
  expect(sources[0]?.reasons).toMatchSnapshot();
});
