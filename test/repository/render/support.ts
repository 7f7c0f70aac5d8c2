import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { beforeAll, onTestFinished, vi } from "vitest";
import { valueAt } from "../../../src/base/units/plain-data.ts";
import { type ProgramResult, Programs } from "../../../src/repository/render/programs.ts";
import { createRenderer, type RendererOptions } from "../../../src/repository/render/renderer.ts";
import type { ChartSource, Render, Rendered } from "../../../src/repository/types.ts";

export type Files = Readonly<Record<string, string | Uint8Array>>;

/** Writes a repository. A path that starts with `../` is beside it, and a text that starts with `#!` is executable. */
export function repository(files: Files): string {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), "seatrial-test-")));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const root = join(parent, "repo");
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content, { mode: String(content).startsWith("#!") ? 0o755 : 0o644 });
  }
  return root;
}

export function rendererIn(cwd: string, options: Partial<RendererOptions> = {}): Render {
  const { render, close } = createRenderer({ root: ".", cwd, ...options });
  onTestFinished(close);
  return render;
}

/** Runs helm or kustomize only once for the same arguments and files, in all tests of the calling file. */
export function shareProgramRuns(): void {
  const results = new Map<string, ProgramResult>();
  const { run } = Programs.prototype;
  async function sharedRun(this: Programs, ...call: Parameters<typeof run>): Promise<ProgramResult> {
    const [program, args, stage] = call;
    const files = [...stage].map(([path, content]) => [path, Buffer.from(content).toString("latin1")]);
    const key = JSON.stringify([program, args, files]);
    const result = results.get(key) ?? (await run.apply(this, call));
    results.set(key, result);
    return result;
  }
  beforeAll(() => {
    const spy = vi.spyOn(Programs.prototype, "run").mockImplementation(sharedRun);
    return () => spy.mockRestore();
  });
}

/** Puts scripts on the PATH that run helm and kustomize without Go's garbage collector, which takes 30 % of a short run. */
export function skipGarbageCollection(): void {
  beforeAll(() => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), "seatrial-programs-")));
    const { PATH = "" } = process.env;
    const programs = new Programs(process.cwd(), 1);
    for (const program of ["helm", "kustomize"] as const) {
      const file = programs.find(program);
      if (file === undefined) continue;
      writeFileSync(join(folder, program), `#!/bin/sh\nGOGC=off exec "${file}" "$@"\n`, { mode: 0o755 });
    }
    process.env.PATH = `${folder}${delimiter}${PATH}`;
    return () => {
      process.env.PATH = PATH;
      rmSync(folder, { recursive: true });
    };
  });
}

/** Serves `files` on loopback, and records the requests. */
export async function serve(files: Files): Promise<{ readonly url: string; readonly requests: string[] }> {
  const requests: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    requests.push(url);
    const content = files[url.slice(1)];
    response.writeHead(content === undefined ? 404 : 200).end(content);
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

export function deployment(name: string, replicas = "1"): string {
  return `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: ${name}\nspec:\n  replicas: ${replicas}\n`;
}

export function chartFiles(folder: string, name: string, dependencies: readonly object[] = []): Files {
  return {
    [`${folder}/Chart.yaml`]: JSON.stringify({ apiVersion: "v2", name, version: "1.2.3", dependencies }),
    [`${folder}/values.yaml`]: "replicas: 1\n",
    [`${folder}/templates/app.yaml`]: deployment("{{ .Chart.Name }}", "{{ .Values.replicas }}"),
  };
}

export function chart(path: ChartSource["chart"], more: Partial<ChartSource> = {}): ChartSource {
  return { kind: "chart", chart: path, release: "r", namespace: "shop", values: [], ...more };
}

/** Describes each object as `NAMESPACE/NAME REPLICAS FILE:LINE`. */
export function summary({ documents, failure }: Rendered): string[] | string {
  const lines = documents.map((document) => {
    const at = (...path: string[]): unknown => valueAt(document.data, path) ?? "";
    const { line } = document.positionOf(["spec", "replicas"]);
    return `${at("metadata", "namespace")}/${at("metadata", "name")} ${at("spec", "replicas")} ${document.file}:${line}`;
  });
  return failure ?? lines.sort();
}
