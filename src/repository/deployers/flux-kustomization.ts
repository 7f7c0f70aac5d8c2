/** Flux's Kustomization (https://fluxcd.io/flux/components/kustomize/kustomizations/). */
import { posix } from "node:path";
import { listAt, mappingAt } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import { isEncryptedValue } from "../../kube/read/sops.ts";
import { workloadKindOf } from "../../kube/rules/workload-kinds.ts";
import { mayDecideFindings } from "../render/placeholders.ts";
import {
  componentsOf,
  type DeployerContext,
  type DeployerReader,
  fieldsOf,
  otherRepository,
  parseValues,
  textAt,
  withStrings,
} from "./context.ts";
import { entriesOf, folderIn, referredTo, remoteClusterOf, withCommonMetadata } from "./flux-sources.ts";
import { ignoredFiles } from "./source-ignore.ts";

const KUSTOMIZE_FIELDS = ["namespace", "namePrefix", "nameSuffix", "patches", "images", "components"];
const APPLY_KEY = "kustomize.toolkit.fluxcd.io/ssa";
const SUBSTITUTE_KEY = "kustomize.toolkit.fluxcd.io/substitute";
/** `${name}` and its forms with a default, which may be a variable. `$${name}` is the escape. Other string functions stay as they are. */
const VARIABLE = /(\$?)\$\{(\w+)(?:(?::?[=-])((?:\$\{\w+\}|\$(?!\{\w+\})|[^$}])*))?\}/g;
const DECIDING_KINDS = /^(?:HelmRelease|PodDisruptionBudget|HorizontalPodAutoscaler)$/;
const IDLE_FIELDS = /^(?:env|annotations|hosts?|hostnames|image|repository|tag)$/;
/** A key whose whole value is a variable, in JSON or in YAML. */
const WHOLE_FIELD = /\b(\w+)"?: ?"?\$\{(\w+)[^}]{0,200}\}(?="|$)/gm;

export const readFluxKustomization: DeployerReader = (document, context) => {
  const { data } = document;
  const spec = mappingAt(data, "spec");
  const folder = folderIn(spec.sourceRef, textAt(spec, "path"), data, context);
  if (folder === undefined) return [otherRepository(context)];
  const components = componentsOf(spec, folder, context);
  const fields = fieldsOf({ ...spec, components, namespace: spec.targetNamespace }, KUSTOMIZE_FIELDS);
  const root = posix.join(folder, posix.relative(posix.join("/", textAt(spec, "path")), "/"));
  const ignore = textAt(referredTo(spec.sourceRef, data, context, true)?.data, "spec", "ignore");
  const ignored = ignoredFiles(folder, root, ignore, context.from);
  const overrides = { fields, writtenIn: { document, path: ["spec"] } };
  const variables = variablesOf(data, context);
  return [
    {
      name: "",
      source: {
        kind: "kustomization",
        folder,
        ...(Object.keys(fields).length > 0 && { overrides }),
        ...(ignored.length > 0 && { ignored }),
      },
      whySkipped,
      cluster: remoteClusterOf(data),
      finish: (one, doubt) => {
        const unknown = unknownIn(one.data, variables);
        if (unknown.length > 0)
          doubt(
            `it uses ${listText([...new Set(unknown.map(({ name }) => name))])}, which a missing or encrypted ConfigMap or Secret may set; define the variables in postBuild.substitute`,
          );
        const deciding = unknown.find(({ key }) => mayDecideFindings([key]));
        const own = deciding && { doubt: `the variable ${deciding.name}` };
        return withCommonMetadata({ ...one, ...own, data: substituted(one.data, variables) }, data);
      },
    },
  ];
};

function whySkipped(manifest: unknown): string | undefined {
  const isIgnored = hasMark(manifest, APPLY_KEY, "ignore");
  return isIgnored ? `Flux does not apply it, because it has ${APPLY_KEY}: Ignore` : undefined;
}

interface Variables {
  readonly values: ReadonlyMap<string, string>;
  /** False if a ConfigMap or Secret with further variables is missing or encrypted. */
  readonly isComplete: boolean;
  /** Whether defaults apply although no variable is set. */
  readonly isAlways: boolean;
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
  // A generator copies the values of an encrypted env file as they are.
  const readable = [...new Map(entries)].filter(([, value]) => !isEncryptedValue(value));
  return {
    values: new Map(readable.map(([name, value]) => [name, value.replaceAll("\n", "")])),
    isComplete: !stored.includes(undefined) && !entries.some(([, value]) => isEncryptedValue(value)),
    isAlways: postBuild.substituteStrategy === "Always",
  };
}

/** The variables without a known value that make up a whole field, such as `replicas`, which may decide a finding. */
function unknownIn(manifest: unknown, { values, isComplete }: Variables): { key: string; name: string }[] {
  if (isComplete || isDisabled(manifest)) return [];
  const fields = decidingTexts(manifest).flatMap((text) => [...text.matchAll(WHOLE_FIELD)]);
  return fields.flatMap(([, key = "", name = ""]) =>
    IDLE_FIELDS.test(key) || values.has(name) ? [] : { key, name },
  );
}

function decidingTexts(manifest: unknown): string[] {
  const kind = textAt(manifest, "kind");
  if (DECIDING_KINDS.test(kind) || workloadKindOf(kind) !== undefined)
    return [JSON.stringify(manifest, (key, value: unknown) => (IDLE_FIELDS.test(key) ? undefined : value))];
  const keys = kind === "ConfigMap" ? Object.keys(mappingAt(manifest, "data")) : [];
  return keys.filter((key) => key.includes("values")).map((key) => textAt(manifest, "data", key));
}

function isDisabled(manifest: unknown): boolean {
  return hasMark(manifest, SUBSTITUTE_KEY, "disabled");
}

function hasMark(manifest: unknown, key: string, value: string): boolean {
  return ["labels", "annotations"].some(
    (one) => textAt(manifest, "metadata", one, key).toLowerCase() === value,
  );
}

/**
 * Flux replaces an unset variable with its default or with nothing. If the variable may be in a Secret that is not
 * at hand, it keeps its placeholder, so that a field which needs its value is reported as invalid.
 */
function substituted(manifest: unknown, { values, isComplete, isAlways }: Variables): unknown {
  if (isDisabled(manifest) || (values.size === 0 && isComplete && !isAlways)) return manifest;
  const replaced = (text: string): string =>
    text.replace(VARIABLE, (whole, escaped: string, name: string, fallback?: string) => {
      if (escaped !== "") return whole.slice(1);
      return values.get(name) || (fallback === undefined ? (isComplete ? "" : whole) : replaced(fallback));
    });
  const change = (text: string): unknown => {
    const result = replaced(text);
    return result === text ? text : parsed(result, text.startsWith("$"));
  };
  return withStrings(manifest, change, replaced);
}

/**
 * Flux substitutes in the YAML text, from which kustomize has removed the quotes, and then parses it again
 * (`varSubstitution` in fluxcd/pkg/kustomize). A text that was written with a bracket first has kept its quotes.
 */
function parsed(text: string, isUnquoted: boolean): unknown {
  if (/^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text)) return Number(text);
  if (/^(?:\[.*\]|\{.*\})$/.test(text) && isUnquoted) return parseValues(`value: ${text}`)?.value ?? text;
  if (text === "true" || text === "false") return text === "true";
  return text === "" ? null : (/^"([^"]*)"$/.exec(text)?.[1] ?? text);
}
