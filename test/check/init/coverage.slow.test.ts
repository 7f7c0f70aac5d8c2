/** Compares what a check judges with and without the settings that `check --init` writes. */
import { describe, expect, it } from "vitest";
import { app, type Files } from "../repository/in-memory.ts";
import { ARGO, argo, folder, guessed, judged, OVERLAYS } from "./repositories.ts";

describe("check --init", () => {
  it.each<[string, Files]>([
    ["plain manifests", { "a.yaml": app("a") }],
    ["overlays", OVERLAYS],
    ["only stages", { ...folder("envs/dev"), ...folder("envs/qa") }],
    ["Argo CD", ARGO],
    ["nested manifests", { "k8s/a.yaml": app("a"), "k8s/b.yml": app("b"), "k8s/dev/c.yaml": app("c") }],
    ["a source that is not rendered", { ...OVERLAYS, "helmfile.yaml": "releases: []" }],
    [
      "names that mean something in YAML",
      { ...folder("envs/no", app("a")), ...folder("envs/a: #b", app("a")) },
    ],
  ])("does not change what is judged in %s", async (_, files) => {
    expect(await judged((await guessed(files)).files)).toEqual(await judged(files));
  });

  const STARTS: Record<string, Files> = {
    overlays: OVERLAYS,
    "a file for dev": { ...OVERLAYS, "pay/dev.yaml": app("pay", 1, "dev") },
    "Argo CD": ARGO,
    "Argo CD for dev": { ...OVERLAYS, "argo/dev.yaml": argo("envs/dev") },
    manifests: { "envs/dev/a.yaml": app("a"), "envs/prod/a.yaml": app("a", 2) },
  };
  const CHANGES: Record<string, Files> = {
    "an overlay": folder("envs/prod-us"),
    "an Application for production": { ...folder("envs/prod-us"), "argo/us.yaml": argo("envs/prod-us") },
    "an Application without a stage": { ...folder("shop"), "argo/shop.yaml": argo("shop") },
    "a kustomization": { "envs/prod/kustomization.yaml": "resources: [../../extra]", ...folder("extra") },
    "a file for production": { "pay/prod.yaml": app("pay") },
    "a file": { "envs/prod/b.yml": app("b") },
  };

  it.each(
    Object.keys(STARTS).flatMap((start) => Object.keys(CHANGES).map((change) => [start, change] as const)),
  )("hides nothing in a repository with %s that later gets %s", async (start, change) => {
    const expected = await judged({ ...STARTS[start], ...CHANGES[change] });
    const { files, gaps } = await judged({
      ...(await guessed(STARTS[start] ?? {})).files,
      ...CHANGES[change],
    });
    const hidden = expected.files.filter((file) => !files.includes(file));
    expect(gaps.length > 0 ? [] : hidden).toEqual([]);
  });
});
