/** Renders a chart with `helm template`. */

import { createHash } from "node:crypto";
import type { Omission } from "../../base/problem.ts";
import { mappingAt, textAt } from "../../base/units/plain-data.ts";
import { decodeText } from "../../base/units/text.ts";
import { listText } from "../../base/words.ts";
import { encryptionOf } from "../../kube/read/encrypted-files.ts";
import { omittedPath } from "../../kube/read/omissions.ts";
import { Problems } from "../../kube/read/problems.ts";
import { isUndecodedError } from "../../kube/read/undecoded.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { readManifestYaml } from "../../kube/read/yaml-reader.ts";
import type { ChartSource, DuplicateKey, Values } from "../types.ts";
import { apiVersionsFor, hideRemovedVersions } from "./capabilities.ts";
import { chartInFolder } from "./chart-files.ts";
import { ChartStage, type Download } from "./chart-stage.ts";
import { objectsOf } from "./documents.ts";
import { missingPath, missingProgram, type Output, RenderFailure } from "./failure.ts";
import { helmMessage } from "./helm-wording.ts";
import { missingValuesIn } from "./missing-values.ts";
import { withPlaceholders } from "./placeholders.ts";
import type { Programs } from "./programs.ts";
import { withFixedCalls } from "./random-calls.ts";
import type { RepositoryFiles } from "./repository-files.ts";
import { positionInTemplate } from "./template-lines.ts";

export interface RenderContext {
  readonly from: RepositoryFiles;
  readonly programs: Programs;
  readonly download: Download;
  readonly kubernetesVersion: string;
  readonly isForScenario?: boolean | undefined;
}

/** Bitnami's charts refuse an image from another registry without this value, which changes none of their objects. */
const IMAGE_CHECK = "global.security.allowInsecureImages";
const WITHOUT_IMAGE_CHECK = `--set=${IMAGE_CHECK}=true`;

/** Returns the chart's output before its `overrides`, in which objects may lack a namespace. */
export async function renderChart(
  source: ChartSource,
  context: RenderContext,
  flags: readonly string[] = [],
): Promise<Output> {
  const { from, programs, download } = context;
  const chart = new ChartStage(from, download);
  for (const values of source.values) if (values.type === "file") from.readBytes(values.file);
  const local =
    typeof source.chart === "string" ? chartInFolder(source.chart, from, chart.gaps) : source.chart;
  if (programs.find("helm") === undefined) throw missingProgram("helm", "a chart");
  const files = "repository" in local ? await download(local) : local;
  await chart.add(files, "chart");
  const { options } = source;
  if (options === undefined || options.caller === "flux") hideRemovedVersions(chart);
  if (options?.skipsDefaults) chart.stage.delete("chart/values.yaml");
  const args = [
    "template",
    `--namespace=${source.namespace}`,
    `--kube-version=${options?.kubeVersion || `${context.kubernetesVersion}.0`}`,
    `--api-versions=${apiVersionsFor(chart, options)}`,
    // Tests are no part of the release, and often have random names.
    "--skip-tests",
    ...flags,
    ...source.values.map((values, index) => valuesArgument(values, `values-${index}`, chart, from)),
    "--",
    options?.caller === "flux" ? shortened(source.release) : source.release,
    "./chart",
  ];
  if (options?.skipsSchema) chart.removeSchemas();
  for (;;) {
    const { output, error } = await programs.run("helm", args, withFixedCalls(chart.stage));
    if (error === undefined) return { ...readOutput(output, chart), program: "helm" };
    if (error.includes(IMAGE_CHECK) && !args.includes(WITHOUT_IMAGE_CHECK)) {
      args.splice(args.indexOf("--"), 0, WITHOUT_IMAGE_CHECK);
      continue;
    }
    // Pipelines pass passwords with --set, so the repository lacks them.
    const failed = error.includes("parse error") ? [] : (error.match(/(?<![^\s(])[^\s():"]+(?=:\d+)/g) ?? []);
    if (!failed.some((name) => chart.removeSecrets(name))) throw failureOf(error, source, chart, context);
  }
}

/** Follows `ShortenName` in helm-controller's internal/release/name.go. */
function shortened(release: string): string {
  if (release.length <= 53) return release;
  return `${release.slice(0, 40)}-${createHash("sha256").update(release).digest("hex").slice(0, 12)}`;
}

/** Helm would download a values file whose name is a URL, so it gets only names of our own. */
function valuesArgument(values: Values, name: string, chart: ChartStage, from: RepositoryFiles): string {
  if (values.type !== "inline" && values.type !== "file") return `--${values.type}=${values.assignment}`;
  const file = values.type === "file" ? values.file : values.writtenIn?.document.file;
  const text = values.type === "file" ? from.readFile(values.file) : writeYaml(values.data);
  if (text === undefined) throw missingPath(file ?? name);
  const encryption = encryptionOf(text);
  if (encryption !== undefined) throw new RenderFailure(`${file} is ${encryption}`);
  const replaced = text.includes("ENC[") && withPlaceholders(mappingAt(dataIn(text)), file ?? "a Secret");
  chart.stage.set(name, replaced ? writeYaml(replaced) : text);
  if (replaced) {
    // A schema may reject a placeholder.
    chart.removeSchemas();
    const reason = "the values that are encrypted with SOPS were replaced by placeholders";
    chart.gaps.push({ ...omittedPath(file ?? "a Secret with values", reason), affectsVerdict: false });
  }
  return `--values=${name}`;
}

function readOutput(output: string, chart: ChartStage): Output {
  const gaps = new Set<Omission>(chart.gaps);
  const documents: YamlDocument[] = [];
  const duplicateKeys: DuplicateKey[] = [];
  for (const part of output.split(/^---\r?\n# Source: /m).slice(1)) {
    const name = part.slice(0, part.indexOf("\n")).trim();
    const missing = chart.missing.get(name);
    if (missing !== undefined) {
      gaps.add(missing);
      continue;
    }
    const { origin: file = name, bytes = new Uint8Array() } = chart.templates.get(name) ?? {};
    const problems = new Problems();
    const parsed = readManifestYaml(`#${part}`, file, problems);
    // Helm refuses invalid bytes itself, so a U+FFFD is part of the content, such as a dashboard in a ConfigMap.
    const syntaxProblems = problems.list().filter((problem) => !isUndecodedError(problem));
    // Helm's parser accepts a few things that are not YAML, such as a block scalar that is not indented.
    const error = syntaxProblems.find(({ severity }) => severity === "error");
    if (error !== undefined) {
      const gap = omittedPath(file, `its output cannot be read: ${error.message}`);
      gaps.add({ ...gap, affectsVerdict: !/^kind: *(?:ConfigMap|Secret) *$/m.test(part) });
      continue;
    }
    // Helm starts a part for each document, and the only warning of the parser is for a duplicate key.
    const object = {
      kind: textAt(parsed[0]?.data, "kind"),
      name: textAt(parsed[0]?.data, "metadata", "name"),
    };
    duplicateKeys.push(...syntaxProblems.map(({ path }) => ({ ...object, field: path })));
    for (const { data } of parsed.flatMap(objectsOf)) {
      const kind = textAt(data, "kind");
      documents.push({ file, data, positionOf: (path) => positionInTemplate(decodeText(bytes), kind, path) });
    }
  }
  return { documents, gaps: [...gaps], duplicateKeys };
}

function failureOf(
  error: string,
  { values }: ChartSource,
  chart: ChartStage,
  { isForScenario }: RenderContext,
): RenderFailure {
  const texts = new Map([...chart.templates].map(([name, { bytes }]) => [name, decodeText(bytes)]));
  const message = helmMessage(error, texts).replace(/[\w./-]+/g, (name) => {
    const staged = values[Number(/^values-(\d+)$/.exec(name)?.[1])];
    return staged?.type === "file" ? staged.file : (chart.templates.get(name)?.origin ?? name);
  });
  const missing = [...new Set(chart.missing.values())];
  if (missing[0] !== undefined && /no template "/.test(error)) {
    const names = listText(missing.map(({ subject }) => subject.replace(/.*\//, "")));
    return new RenderFailure(`it needs templates of a missing dependency (${names}): ${missing[0].message}`);
  }
  const [settings, places] = isForScenario
    ? ["the scenario", "`values` or `set`"]
    : ["seatrial.yaml", "-f, or `sources` in seatrial.yaml"];
  const advice = error.includes("chart requires kubeVersion")
    ? `correct that, or set kubernetesVersion in ${settings}`
    : `correct that, or give the values that it is deployed with (${places})`;
  const more =
    missing[0] === undefined || !error.includes("nil pointer")
      ? ""
      : `; it may also need a dependency: ${missing[0].message}`;
  return new RenderFailure(`helm failed (${message}); ${advice}${more}`, missingValuesIn(error, texts));
}

function dataIn(text: string): unknown {
  return readManifestYaml(text, "", new Problems())[0]?.data;
}
