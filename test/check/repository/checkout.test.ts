import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { openCheckFiles } from "../../../src/check/open-check.ts";
import { openEnvironments } from "../../../src/check/open-environments.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { app, type Files, object } from "./in-memory.ts";

/** Opens the Git checkout `shop`. `links` maps its paths to others beside it. */
async function openedOnDisk(files: Files, links: Files = {}, paths = ["."]) {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-checkout-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [path, text] of Object.entries({ "shop/.git/config": "", ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  for (const [path, target] of Object.entries(links)) symlinkSync(join(folder, target), join(folder, path));
  const from = fileSource(join(folder, "shop"));
  const warnings: string[] = [];
  const warn = (line: string) => void warnings.push(line);
  const { config } = openCheckFiles(paths, {}, from, warn);
  const { environments, close } = await openEnvironments(paths, from, { name: "shop", config, warn });
  close();
  const inputs = environments.map(({ input }) => input);
  return {
    warnings,
    read: JSON.stringify(inputs.flatMap(({ documents }) => documents.map(({ data }) => data))),
    reasons: Object.fromEntries(
      inputs.flatMap(({ unread = [] }) => unread.map((one) => [one.subject, one.message])),
    ),
  };
}

const FILES = { "shop/web.yaml": app("web"), "outside/app.yaml": app("private") };

it("follows no link out of a Git checkout, and names each", async () => {
  const { read, reasons, warnings } = await openedOnDisk(FILES, {
    "shop/file.yaml": "outside/app.yaml",
    "shop/folder": "outside",
    "shop/seatrial.yaml": "outside/app.yaml",
  });
  expect(read).toContain("web");
  expect(JSON.stringify([read, reasons, warnings])).not.toContain("private");
  expect(Object.keys(reasons)).toEqual(["file.yaml", "folder", "seatrial.yaml"]);
});

it("reads a link that the user names", async () => {
  const { read, reasons } = await openedOnDisk(FILES, { "shop/file.yaml": "outside/app.yaml" }, [
    "file.yaml",
  ]);
  expect(read).toContain("private");
  expect(reasons).toEqual({});
});

it("does not take a folder of its own for the same path in another repository", async () => {
  const application = (name: string) =>
    object("argoproj.io/v1alpha1", "Application", name, {
      spec: {
        source: { repoURL: `https://git.example/${name}.git`, path: "deploy" },
        destination: { namespace: name },
      },
    });
  const { read, reasons } = await openedOnDisk({
    "shop/argo/shop.yaml": application("shop"),
    "shop/argo/payments.yaml": application("payments"),
    "shop/deploy/web.yaml": app("web", 1, ""),
  });
  expect(read).not.toContain("payments");
  expect(reasons).toEqual({ "application/ops/payments": expect.stringContaining("not in this repository") });
});
