/** Flux's HelmRelease (https://fluxcd.io/flux/components/helm/helmreleases/). */
import { posix } from "node:path";
import type { Omission } from "../../base/problem.ts";
import { listAt, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import { omittedPath } from "../../kube/read/omissions.ts";
import { isEncryptedValue } from "../../kube/read/sops.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { mayDecideFindings, PLACEHOLDER } from "../render/placeholders.ts";
import type { ChartSource, Values } from "../types.ts";
import {
  adviceOnRemoteChart,
  type DeployerContext,
  type DeployerReader,
  fieldsOf,
  listOfSources,
  localPath,
  namespaceOf,
  type Obstacle,
  obstacleOfChart,
  otherRepository,
  parseValues,
  textAt,
} from "./context.ts";
import { entriesOf, folderIn, referredTo, remoteClusterOf, withCommonMetadata } from "./flux-sources.ts";

export const readHelmRelease: DeployerReader = (document, context) => {
  const { data } = document;
  const found = chartOf(data, context);
  if ("reason" in found) return [found];
  const { chart } = found;
  const valuesFiles = found.valuesFiles.filter(
    (file) => !found.ignoresMissing || localPath(file, context) !== undefined,
  );
  const references = listAt(data, "spec", "valuesFrom");
  const stored = references.map((reference) => storedValues(reference, data, context));
  const layers = [
    ...valuesFiles.map((file) => valuesFile(file, chart, context)),
    ...stored.flatMap(({ values }) => values ?? []),
  ];
  const obstacle = layers.find((layer) => "reason" in layer);
  const files = layers.flatMap((layer) => ("file" in layer ? layer.file : []));
  if (obstacle !== undefined) return [obstacleOfChart(obstacle, chart, files)];
  const path = ["spec", "values"];
  const own: Values = { type: "inline", data: mappingAt(data, ...path), writtenIn: { document, path } };
  const target = textAt(data, "spec", "targetNamespace");
  const name = textAt(data, "metadata", "name");
  const overrides = listAt(data, "spec", "postRenderers").map((renderer, index) => ({
    fields: fieldsOf(mappingAt(renderer, "kustomize"), POST_RENDERER_FIELDS),
    writtenIn: { document, path: ["spec", "postRenderers", index, "kustomize"] },
  }));
  const skipsSchema = ["install", "upgrade"].some(
    (key) => mappingAt(data, "spec", key).disableSchemaValidation === true,
  );
  const unknownValues = stored.flatMap(({ unknown }) =>
    unknown === undefined ? [] : { ...omittedPath(document.file, unknown.message), ...unknown },
  );
  const source: ChartSource = {
    kind: "chart",
    chart,
    release: textAt(data, "spec", "releaseName") || (target === "" ? name : `${target}-${name}`),
    namespace: target || namespaceOf(data),
    values: [...layers.filter((layer) => "type" in layer), own],
    ...(overrides.length > 0 && { overrides }),
    options: {
      caller: "flux",
      // A schema may reject a placeholder, or require a value that is unknown.
      skipsSchema:
        skipsSchema || unknownValues.length > 0 || stored.some(({ isPlaceholder }) => isPlaceholder),
      skipsDefaults: valuesFiles.length > 0 && !valuesFiles.some((file) => isDefaults(file, chart, context)),
    },
  };
  const remarks = stored.flatMap(({ remark }) => remark ?? []);
  const finish = (one: YamlDocument): YamlDocument => withCommonMetadata(one, data);
  return [{ name: "", source, cluster: remoteClusterOf(data), remarks, unknownValues, finish }];
};

function isDefaults(file: string, chart: ChartSource["chart"], context: DeployerContext): boolean {
  return (
    file === "values.yaml" ||
    (typeof chart === "string" && localPath(file, context) === posix.join(chart, "values.yaml"))
  );
}

const POST_RENDERER_FIELDS = ["patches", "images", "patchesStrategicMerge", "patchesJson6902"];

interface FoundChart extends Pick<ChartSource, "chart"> {
  readonly valuesFiles: readonly string[];
  /** Only for a chart in the repository, because the files of a remote one are in its package. */
  readonly ignoresMissing?: boolean;
}

function chartOf(data: unknown, context: DeployerContext): FoundChart | Obstacle {
  const reference = valueAt(data, ["spec", "chartRef"]);
  if (reference === undefined) return chartFromSpec(mappingAt(data, "spec", "chart", "spec"), data, context);
  const kind = textAt(reference, "kind");
  if (kind === "ExternalArtifact") return localChart(folderIn(reference, ".", data, context), [], context);
  const source = referredTo(reference, data, context)?.data;
  if (source === undefined) return missingSource(reference, context);
  if (kind === "HelmChart") return chartFromSpec(mappingAt(source, "spec"), source, context);
  const url = textAt(source, "spec", "url");
  const version = textAt(source, "spec", "ref", "semver") || textAt(source, "spec", "ref", "tag");
  const chart = { repository: url.replace(/\/[^/]*$/, ""), name: posix.basename(url) };
  return { chart: { ...chart, ...(version !== "" && { version }) }, valuesFiles: [] };
}

function chartFromSpec(spec: unknown, owner: unknown, context: DeployerContext): FoundChart | Obstacle {
  const [name, version] = [textAt(spec, "chart"), textAt(spec, "version")];
  const reference = mappingAt(spec, "sourceRef");
  const valuesFiles = listAt(spec, "valuesFiles").map(String);
  const ignoresMissing = valueAt(spec, ["ignoreMissingValuesFiles"]) === true;
  if (reference.kind !== "HelmRepository")
    return { ...localChart(folderIn(reference, name, owner, context), valuesFiles, context), ignoresMissing };
  const repository = textAt(referredTo(reference, owner, context)?.data, "spec", "url");
  if (repository === "") return missingSource(reference, context);
  return { chart: { repository, name, ...(version !== "" && { version }) }, valuesFiles };
}

function localChart(
  chart: string | undefined,
  valuesFiles: readonly string[],
  context: DeployerContext,
): FoundChart | Obstacle {
  return chart === undefined ? otherRepository(context) : { chart, valuesFiles };
}

function missingSource(reference: unknown, { isForScenario }: DeployerContext): Obstacle {
  const kind = textAt(reference, "kind");
  const wayOut = isForScenario
    ? adviceOnRemoteChart("HelmRelease")
    : "check the whole repository with --fetch";
  return { reason: `its chart is remote, and its ${kind} is not among the checked files; ${wayOut}` };
}

/** The paths of `valuesFiles` start at the root of the source, which for a remote chart is the package. */
function valuesFile(path: string, chart: ChartSource["chart"], context: DeployerContext): Values | Obstacle {
  const file = typeof chart === "string" ? localPath(path, context) : undefined;
  if (file !== undefined) return { type: "file", file };
  if (path === "values.yaml") return { type: "inline", data: {} };
  return {
    reason: `its values file ${path} is not in this repository; list the release in ${listOfSources(context)}`,
  };
}

/** What an entry of `valuesFrom` contributes. */
interface StoredValues {
  readonly values?: Values | Obstacle;
  readonly remark?: string;
  readonly isPlaceholder?: true;
  /** Set if the release is rendered without these values. */
  readonly unknown?: Pick<Omission, "subject" | "kind" | "message">;
}

/** Follows `ChartValuesFromReferences` in fluxcd/pkg/chartutil/values.go. */
function storedValues(reference: unknown, owner: unknown, context: DeployerContext): StoredValues {
  const key = textAt(reference, "valuesKey") || "values.yaml";
  const document = referredTo(reference, owner, context);
  const entries = document && entriesOf(document);
  const text = entries?.get(key);
  const isEncrypted = document !== undefined && (entries === undefined || isEncryptedValue(text));
  if (document !== undefined && text !== undefined && !isEncrypted)
    return { values: valuesIn(document, key, text, reference, context) };
  const state = isEncrypted
    ? "is encrypted"
    : entries
      ? `has no key ${key}`
      : "is not among the checked files";
  if (valueAt(reference, ["optional"]) === true && !isEncrypted)
    return document
      ? {}
      : { remark: `it is checked without the optional values of ${holderOf(reference)}, which ${state}` };
  const target = textAt(reference, "targetPath");
  const lacksKey = document !== undefined && !isEncrypted;
  if (target === "" || lacksKey || mayDecideFindings(target.replace(/\[\d+\]/g, "").split(".")))
    // Flux does not install a release whose key is missing either.
    return context.isForScenario && !lacksKey
      ? { unknown: unknownHolder(reference, owner, state) }
      : { values: valuesObstacle(reference, state, context) };
  return {
    values: { type: "set-string", assignment: `${target}=${PLACEHOLDER}` },
    remark: `it is checked with a placeholder for ${target}, because ${holderOf(reference)} ${state}`,
    isPlaceholder: true,
  };
}

function valuesIn(
  document: YamlDocument,
  key: string,
  text: string,
  reference: unknown,
  context: DeployerContext,
): Values | Obstacle {
  // The values of a Secret are not edited, and so never printed.
  const place =
    textAt(document.data, "kind") === "Secret" ? {} : { writtenIn: { document, path: ["data", key] } };
  const target = textAt(reference, "targetPath");
  if (target === "") {
    const data = parseValues(text);
    return data === undefined
      ? valuesObstacle(reference, "is not valid YAML", context)
      : { type: "inline", data, ...place };
  }
  if (valueAt(reference, ["literal"]) === true)
    return { type: "set-string", assignment: `${target}=${text.replace(/[\\,[\]{}]/g, "\\$&")}`, ...place };
  const quoted = /^(["'])(.*)\1$/s.exec(text)?.[2];
  return {
    type: quoted === undefined ? "set" : "set-string",
    assignment: `${target}=${quoted ?? text}`,
    ...place,
  };
}

/** The missing part is the Secret or ConfigMap. A scenario that ignores it must still be warned if the whole release is lost. */
function unknownHolder(
  reference: unknown,
  owner: unknown,
  state: string,
): NonNullable<StoredValues["unknown"]> {
  const [kind, namespace] = [textAt(reference, "kind"), namespaceOf(owner)];
  const release = `HelmRelease ${namespace}/${textAt(owner, "metadata", "name")}`;
  return {
    subject: `${kind.toLowerCase()}/${namespace}/${textAt(reference, "name")}`,
    kind,
    message: `it ${state}, so ${release} is rendered without its values`,
  };
}

function holderOf(reference: unknown): string {
  return `${textAt(reference, "kind")} ${textAt(reference, "name")}`;
}

function valuesObstacle(reference: unknown, state: string, context: DeployerContext): Obstacle {
  const wayOut = context.isForScenario
    ? "correct that, because Flux cannot install it either"
    : "list the chart in seatrial.yaml with the values to use";
  return { reason: `it takes values from ${holderOf(reference)}, which ${state}; ${wayOut}` };
}
