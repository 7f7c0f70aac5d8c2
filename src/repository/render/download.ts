/** Downloads charts with `helm pull`, once each, and only if the user asked for it. */

import type { RemoteChart } from "../types.ts";
import { chartInArchive } from "./chart-files.ts";
import type { Download } from "./chart-stage.ts";
import { RenderFailure } from "./failure.ts";
import { downloadMessage } from "./helm-wording.ts";
import { withoutCredentials } from "./kustomization.ts";
import type { Programs } from "./programs.ts";
import type { RendererOptions } from "./renderer.ts";

type DownloadOptions = Pick<RendererOptions, "fetch" | "isForScenario">;

export function downloader(programs: Programs, options: DownloadOptions): Download {
  const started = new Map<string, ReturnType<Download>>();
  return (chart) => {
    const key = JSON.stringify([chart.repository, chart.name, chart.version]);
    return started.getOrInsertComputed(key, () => pull(chart, programs, options));
  };
}

async function pull(
  { repository, name, version = "" }: RemoteChart,
  programs: Programs,
  { fetch, isForScenario }: DownloadOptions,
): ReturnType<Download> {
  const url = withoutCredentials(repository).replace(/\/+$/, "");
  const subject = `the chart ${name} is in ${url}`;
  if (!/^(?:https?|oci):\/\//.test(repository) || !/^\w[\w./-]*$/.test(name))
    throw new RenderFailure(`${subject}, which Seatrial cannot download from; copy it into the repository`);
  const advice = isForScenario
    ? "download it with helm dependency build or helm pull"
    : "pass --fetch to download it";
  if (!fetch) throw new RenderFailure(`the chart is not in the repository; ${advice}`);
  const chart = repository.startsWith("oci:")
    ? ["--", `${repository.replace(/\/+$/, "")}/${name}`]
    : [`--repo=${repository}`, "--", name];
  const { error = "", download } = await programs.run(
    "helm",
    ["pull", `--version=${version}`, ...chart],
    new Map(),
    true,
  );
  if (error === "" && download !== undefined) return chartInArchive(download, `${url}/${name}`);
  throw new RenderFailure(
    `${subject}, and helm could not download it (${downloadMessage(error)}); if it needs a login, copy it into the repository`,
  );
}
