/** Renders a chart with `helm template`. */
import type { Unchecked } from "../../../base/check/result.js";
import { decodeText } from "../../../base/units/text.js";
import { listText } from "../../../base/words.js";
import { Problems } from "../../../kube/read/problems.js";
import { isEncryptedDocument, SOPS_ADVICE } from "../../../kube/read/sops.js";
import { writeYaml } from "../../../kube/read/yaml.js";
import type { YamlDocument } from "../../../kube/read/yaml-document.js";
import { readManifestYaml } from "../../../kube/read/yaml-reader.js";
import type { ChartSource, DuplicateKey, Values } from "../types.js";
import { chartInFolder } from "./chart-files.js";
import { ChartStage, type Download } from "./chart-stage.js";
import { objectsOf, parseRequired, textAt } from "./documents.js";
import { missingPath, missingProgram, type Output, RenderFailure } from "./failure.js";
import { helmMessage } from "./helm-wording.js";
import type { Programs, Stage } from "./programs.js";
import type { RepositoryFiles } from "./repository-files.js";
import { positionInTemplate } from "./template-lines.js";

export interface RenderContext {
  readonly from: RepositoryFiles;
  readonly programs: Programs;
  readonly download: Download;
  readonly kubernetesVersion: string;
}

/**
 * Without a cluster, `.Capabilities.APIVersions` has only groups and versions. A chart that asks for one of these kinds
 * would leave the object out, or write an old version of it.
 */
const SERVED_KINDS = Object.entries({
  v1: "ConfigMap Namespace PersistentVolumeClaim Pod ResourceQuota Secret Service ServiceAccount",
  "apps/v1": "DaemonSet Deployment ReplicaSet StatefulSet",
  "autoscaling/v1": "HorizontalPodAutoscaler",
  "autoscaling/v2": "HorizontalPodAutoscaler",
  "batch/v1": "CronJob Job",
  "policy/v1": "PodDisruptionBudget",
  "networking.k8s.io/v1": "Ingress IngressClass NetworkPolicy",
  "discovery.k8s.io/v1": "EndpointSlice",
  "scheduling.k8s.io/v1": "PriorityClass",
  "storage.k8s.io/v1": "CSIDriver StorageClass",
  "node.k8s.io/v1": "RuntimeClass",
  "admissionregistration.k8s.io/v1": "MutatingWebhookConfiguration ValidatingWebhookConfiguration",
}).flatMap(([version, kinds]) => kinds.split(" ").map((kind) => `${version}/${kind}`));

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
  const args = [
    "template",
    `--namespace=${source.namespace}`,
    `--kube-version=${context.kubernetesVersion}.0`,
    `--api-versions=${SERVED_KINDS.join(",")}`,
    // Tests are no part of the release, and often have random names.
    "--skip-tests",
    ...flags,
    ...source.values.map((values, index) => valuesArgument(values, `values-${index}`, chart.stage, from)),
    "--",
    source.release,
    "./chart",
  ];
  const { output, error } = await programs.run("helm", args, chart.stage);
  if (error !== undefined) throw failureOf(error, source, chart);
  return { ...readOutput(output, chart), program: "helm" };
}

/** Helm would download a values file whose name is a URL, so it gets only names of our own. */
function valuesArgument(values: Values, name: string, stage: Stage, from: RepositoryFiles): string {
  if (values.type === "inline") stage.set(name, writeYaml(values.data));
  else if (values.type !== "file") return `--${values.type}=${values.assignment}`;
  else {
    const text = from.readFile(values.file);
    if (text === undefined) throw missingPath(values.file);
    if (/^\s*"?sops"?:/m.test(text) && isEncryptedDocument(dataIn(text)))
      throw new RenderFailure(`${values.file} is encrypted with SOPS; ${SOPS_ADVICE}`);
    stage.set(name, text);
  }
  return `--values=${name}`;
}

function readOutput(output: string, chart: ChartStage): Output {
  const gaps = new Set<Unchecked>(chart.gaps);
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
    const parsed = parseRequired(`#${part}`, `the output of ${file}`, problems);
    // Helm starts a part for each document, and the only warning of the parser is for a duplicate key.
    const object = {
      kind: textAt(parsed[0]?.data, "kind"),
      name: textAt(parsed[0]?.data, "metadata", "name"),
    };
    duplicateKeys.push(...problems.list().map(({ path }) => ({ ...object, field: path })));
    for (const { data } of parsed.flatMap(objectsOf)) {
      const kind = textAt(data, "kind");
      documents.push({ file, data, positionOf: (path) => positionInTemplate(decodeText(bytes), kind, path) });
    }
  }
  return { documents, gaps: [...gaps], duplicateKeys };
}

function failureOf(error: string, { values }: ChartSource, chart: ChartStage): RenderFailure {
  const texts = new Map([...chart.templates].map(([name, { bytes }]) => [name, decodeText(bytes)]));
  const message = helmMessage(error, texts).replace(/[\w./-]+/g, (name) => {
    const staged = values[Number(/^values-(\d+)$/.exec(name)?.[1])];
    return staged?.type === "file" ? staged.file : (chart.templates.get(name)?.origin ?? name);
  });
  const missing = [...new Set(chart.missing.values())];
  if (missing[0] !== undefined && /no template "/.test(error)) {
    const names = listText(missing.map(({ subject }) => subject.replace(/.*\//, "")));
    return new RenderFailure(`it needs templates of a missing dependency (${names}): ${missing[0].reason}`);
  }
  const advice = error.includes("chart requires kubeVersion")
    ? "correct that, or set kubernetesVersion in seatrial.yaml"
    : "correct that, or give the values that it is deployed with (-f, or `sources` in seatrial.yaml)";
  const more =
    missing[0] === undefined || !error.includes("nil pointer")
      ? ""
      : `; it may also need a dependency: ${missing[0].reason}`;
  return new RenderFailure(`helm failed (${message}); ${advice}${more}`);
}

function dataIn(text: string): unknown {
  return readManifestYaml(text, "", new Problems())[0]?.data;
}
