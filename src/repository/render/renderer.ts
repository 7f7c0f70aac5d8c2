/** Renders the sources of a repository, which is untrusted input, with the user's own programs. */

import { resolve } from "node:path";
import type { Omission } from "../../base/problem.ts";
import { textAt, valueAt } from "../../base/units/plain-data.ts";
import { DEFAULT_KUBERNETES_VERSION } from "../../kube/api/version.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import type { ChartSource, Render, Rendered, Source } from "../types.ts";
import { inNamespace } from "./documents.ts";
import { downloader } from "./download.ts";
import { type Output, renderedBy } from "./failure.ts";
import { type RenderContext, renderChart } from "./helm.ts";
import { topKustomization } from "./kustomization.ts";
import { build, kustomizeProgram } from "./kustomize.ts";
import { renderPlain } from "./plain.ts";
import { Programs } from "./programs.ts";
import { Disk, RepositoryFiles } from "./repository-files.ts";

export interface RendererOptions extends Pick<FileSource, "onRead"> {
  /** Nothing outside this folder is read. */
  readonly root: string;
  /** The exceptions: files outside `root` that the user has named. */
  readonly named?: readonly string[];
  /** The folder that relative paths, including `root`, are resolved against. */
  readonly cwd?: string | undefined;
  /** Whether remote charts and dependencies are downloaded. */
  readonly fetch?: boolean | undefined;
  /** It changes only the advice, because a scenario has neither `--fetch` nor seatrial.yaml. */
  readonly isForScenario?: boolean | undefined;
  /** A minor version, such as `1.34`. */
  readonly kubernetesVersion?: string | undefined;
  /** Kills the programs, and rejects the renders that wait for one. */
  readonly signal?: AbortSignal | undefined;
  /** The limit for each run of a program. */
  readonly timeLimitSeconds?: number | undefined;
}

export interface Renderer {
  /** Reads each file once, so a file that is written later needs a new renderer. */
  readonly render: Render;
  close(): void;
}

interface CacheEntry {
  readonly from: RepositoryFiles;
  readonly rendered: Promise<Rendered>;
}

export function createRenderer(options: RendererOptions): Renderer {
  const { root, cwd = ".", kubernetesVersion = DEFAULT_KUBERNETES_VERSION, timeLimitSeconds = 60 } = options;
  const disk = new Disk(root, cwd, options.onRead, options.named);
  const programs = new Programs(resolve(cwd, root), timeLimitSeconds, options.signal);
  const download = downloader(programs, options);
  const cache = new Map<string, CacheEntry[]>();
  const render: Render = async (source, edited = new Map()) => {
    const from = new RepositoryFiles(disk, edited);
    const key = keyOf(source);
    const entries = cache.getOrInsert(key, []);
    for (const entry of entries) {
      // A render that is under way may read more files, so it is compared again when it is done.
      if (!entry.from.agreesWith(from)) continue;
      await entry.rendered;
      if (entry.from.agreesWith(from)) return entry.rendered;
    }
    const rendered = renderedBy(
      () =>
        renderSource(source, {
          from,
          programs,
          download,
          kubernetesVersion,
          isForScenario: options.isForScenario,
        }),
      from.read,
    );
    entries.push({ from, rendered });
    return rendered;
  };
  return { render, close: () => programs.close() };
}

function keyOf(source: Source): string {
  return JSON.stringify(source, (key, value: unknown) => {
    if (key === "writtenIn" && typeof valueAt(value, ["document"]) === "object") return undefined;
    return typeof value === "bigint" ? { bigint: String(value) } : value;
  });
}

async function renderSource(source: Source, context: RenderContext): Promise<Output> {
  if (source.kind === "chart") return renderRelease(source, context);
  const { from, programs } = context;
  if (source.kind === "manifests" || kustomizeProgram(programs) === undefined)
    return renderPlain(source, from);
  const gaps: Omission[] = [];
  const output = await build(
    topKustomization({ ...source, folder: from.canonical(source.folder) }, from, gaps),
    context,
  );
  return { ...output, gaps: [...gaps, ...output.gaps] };
}

async function renderRelease(source: ChartSource, context: RenderContext): Promise<Output> {
  const output = await renderChart(source, context);
  let documents = output.documents.filter(({ data }) => textAt(data, "kind") !== "");
  for (const { fields } of source.overrides ?? [])
    documents = [
      ...(await build({ folder: ".", file: "the post-renderer", fields }, context, documents)).documents,
    ];
  const placed = documents.map((one) =>
    textAt(one.data, "metadata", "namespace") === "" ? inNamespace(one, source.namespace) : one,
  );
  return { ...output, documents: placed };
}
