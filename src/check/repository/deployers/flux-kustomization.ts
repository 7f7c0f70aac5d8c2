/** Flux's Kustomization (https://fluxcd.io/flux/components/kustomize/kustomizations/). */
import { mappingAt } from "../../../base/units/plain-data.js";
import { listText } from "../../../base/words.js";
import { workloadKindOf } from "../../../kube/rules/workload-kinds.js";
import {
  type DeployerContext,
  type DeployerReader,
  fieldsOf,
  listAt,
  OTHER_REPOSITORY,
  textAt,
  withStrings,
} from "./context.js";
import { entriesOf, folderIn, referredTo, remoteClusterOf } from "./flux-sources.js";

const KUSTOMIZE_FIELDS = ["namespace", "namePrefix", "nameSuffix", "patches", "images", "components"];
const SUBSTITUTE_KEY = "kustomize.toolkit.fluxcd.io/substitute";
/** `${name}` and its forms with a default. `$${name}` is the escape. Other string functions stay as they are. */
const VARIABLE = /(\$?)\$\{(\w+)(?:(?::?[=-])([^}]*))?\}/g;
const DECIDING_KINDS = /^(?:HelmRelease|PodDisruptionBudget|HorizontalPodAutoscaler)$/;
const IDLE_FIELDS = /^(?:env|annotations|hosts?|hostnames|image|repository|tag)$/;
/** A key whose whole value is a variable, in JSON or in YAML. */
const WHOLE_FIELD = /\b(\w+)"?: ?"?\$\{(\w+)[^}]{0,200}\}(?="|$)/gm;

export const readFluxKustomization: DeployerReader = (document, context) => {
  const { data } = document;
  const spec = mappingAt(data, "spec");
  const folder = folderIn(spec.sourceRef, textAt(spec, "path"), data, context);
  if (folder === undefined) return [{ reason: OTHER_REPOSITORY }];
  const fields = fieldsOf({ ...spec, namespace: spec.targetNamespace }, KUSTOMIZE_FIELDS);
  const overrides = { fields, writtenIn: { document, path: ["spec"] } };
  const variables = variablesOf(data, context);
  return [
    {
      name: "",
      source: { kind: "kustomization", folder, ...(Object.keys(fields).length > 0 && { overrides }) },
      cluster: remoteClusterOf(data),
      finish: (one, doubt) => {
        const unknown = unknownIn(one.data, variables);
        if (unknown.length > 0)
          doubt(
            `it uses ${listText(unknown)}, which a missing or encrypted ConfigMap or Secret may set; define the variables in postBuild.substitute`,
          );
        return { ...one, data: substituted(one.data, variables) };
      },
    },
  ];
};

interface Variables {
  readonly values: ReadonlyMap<string, string>;
  /** False if a ConfigMap or Secret with further variables is missing or encrypted. */
  readonly isComplete: boolean;
}

function variablesOf(data: unknown, context: DeployerContext): Variables {
  const postBuild = mappingAt(data, "spec", "postBuild");
  const stored = listAt(postBuild, "substituteFrom").map((reference) => {
    const document = referredTo(reference, data, context);
    return document && entriesOf(document);
  });
  const inline = Object.keys(mappingAt(postBuild, "substitute")).map(
    (name) => [name, textAt(postBuild, "substitute", name)] as const,
  );
  const entries = [...stored.flatMap((one) => [...(one ?? [])]), ...inline];
  return {
    values: new Map(entries.map(([name, value]) => [name, value.replaceAll("\n", "")])),
    isComplete: !stored.includes(undefined),
  };
}

/** The variables without a known value that make up a whole field, such as `replicas`, which may decide a finding. */
function unknownIn(manifest: unknown, { values, isComplete }: Variables): string[] {
  if (isComplete || isDisabled(manifest)) return [];
  const fields = decidingTexts(manifest).flatMap((text) => [...text.matchAll(WHOLE_FIELD)]);
  const names = fields.flatMap(([, key = "", name = ""]) => (IDLE_FIELDS.test(key) ? [] : name));
  return [...new Set(names)].filter((name) => !values.has(name));
}

function decidingTexts(manifest: unknown): string[] {
  const kind = textAt(manifest, "kind");
  if (DECIDING_KINDS.test(kind) || workloadKindOf(kind) !== undefined)
    return [JSON.stringify(manifest, (key, value: unknown) => (IDLE_FIELDS.test(key) ? undefined : value))];
  const keys = kind === "ConfigMap" ? Object.keys(mappingAt(manifest, "data")) : [];
  return keys.filter((key) => key.includes("values")).map((key) => textAt(manifest, "data", key));
}

function isDisabled(manifest: unknown): boolean {
  return ["labels", "annotations"].some(
    (key) => textAt(manifest, "metadata", key, SUBSTITUTE_KEY) === "disabled",
  );
}

/**
 * Flux replaces an unset variable with its default or with nothing. If the variable may be in a Secret that is not
 * at hand, it keeps its placeholder, so that a field which needs its value is reported as invalid.
 */
function substituted(manifest: unknown, { values, isComplete }: Variables): unknown {
  if (isDisabled(manifest) || (values.size === 0 && isComplete)) return manifest;
  return withStrings(manifest, (text) => {
    const result = text.replace(VARIABLE, (whole, escaped: string, name: string, fallback?: string) =>
      escaped === "" ? values.get(name) || (fallback ?? (isComplete ? "" : whole)) : whole.slice(1),
    );
    return result === text ? text : scalarOf(result);
  });
}

/** Flux substitutes in the YAML text, from which kustomize has removed the quotes, and then parses it again. */
function scalarOf(text: string): unknown {
  if (/^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text)) return Number(text);
  if (text === "true" || text === "false") return text === "true";
  return text === "" ? null : (/^"([^"]*)"$/.exec(text)?.[1] ?? text);
}
