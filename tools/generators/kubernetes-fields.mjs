/**
 * Generates src/kube/read/api-rules/fields.ts, the fields of Kubernetes' built-in kinds.
 *
 *   kubectl get --raw /openapi/v2 > openapi.json
 *   node tools/generators/kubernetes-fields.mjs openapi.json internal.go
 *
 * internal.go is applyconfigurations/internal/internal.go of a newer k8s.io/client-go, so that fields of
 * later versions are accepted. Fields that the API server writes (managedFields, and status except on a Node)
 * are not checked.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { parse } from "yaml";

const KINDS = {
  core: "LimitRange Namespace Node PersistentVolume PersistentVolumeClaim Pod ReplicationController ResourceQuota Service",
  apps: "DaemonSet Deployment ReplicaSet StatefulSet",
  batch: "CronJob Job",
  networking: "Ingress NetworkPolicy",
  node: "RuntimeClass",
  policy: "PodDisruptionBudget",
  scheduling: "PriorityClass",
  storage: "CSINode StorageClass VolumeAttachment",
  admissionregistration: "MutatingWebhookConfiguration ValidatingWebhookConfiguration",
};
const AUTOSCALERS = ["autoscaling.v1.HorizontalPodAutoscaler", "autoscaling.v2.HorizontalPodAutoscaler"];
/** Types that are serialised as a single value. */
const VALUES = {
  Quantity: "quantity",
  IntOrString: "intOrString",
  Time: "time",
  MicroTime: "time",
  FieldsV1: "open",
};
/**
 * Enums with more values than this (such as signals) are treated as plain strings, to keep the table small.
 */
const ENUM_VALUES_MAX = 10;
const WIDTH_MAX = 128;

const [openapiFile, newerFile] = process.argv.slice(2);
if (newerFile === undefined) throw new Error("usage: kubernetes-fields.mjs OPENAPI.json INTERNAL.go");
const { definitions } = JSON.parse(readFileSync(openapiFile, "utf8"));
const newer = new Map(newerTypes().map(({ name, map }) => [name, map?.fields ?? []]));

/** The fields of each type as `name:type`, by the type's full name. */
const types = new Map();
const kinds = Object.entries(KINDS).flatMap(([group, names]) =>
  names.split(" ").map((name) => `${group}.v1.${name}`),
);
for (const kind of [...kinds, ...AUTOSCALERS]) visit(`io.k8s.api.${kind}`);
const lines = [...types]
  .map(([name, fields]) => [shortName(name), fields])
  .sort(([a], [b]) => (a < b ? -1 : 1));
writeFileSync(
  new URL("../../src/kube/read/api-rules/fields.ts", import.meta.url),
  `/** Written by tools/generators/kubernetes-fields.mjs: the types of Kubernetes' API, each with its fields and what they hold. */
export const FIELDS = \`
${lines.map(([name, fields]) => wrapped([name, ...fields])).join("\n")}
\`;
`,
);

/** Records a type and every type that it refers to. Returns its name in the table. */
function visit(name) {
  const value = VALUES[name.slice(name.lastIndexOf(".") + 1)];
  if (value !== undefined) return value;
  if (types.has(name)) return shortName(name);
  const fields = new Map();
  types.set(name, []);
  for (const [key, schema] of Object.entries(definitions[name]?.properties ?? {})) {
    fields.set(key, isServerOwned(name, key) ? "open" : typeOf(schema));
  }
  for (const { name: key, type } of newer.get(name) ?? []) {
    if (!fields.has(key)) fields.set(key, isServerOwned(name, key) ? "open" : newerTypeOf(type));
  }
  const sorted = [...fields].sort(([a], [b]) => (a < b ? -1 : 1));
  types.set(
    name,
    sorted.map(([key, type]) => `${key}:${type}`),
  );
  return shortName(name);
}

/** True for fields that only the API server writes. */
function isServerOwned(type, field) {
  return field === "managedFields" || (field === "status" && !type.endsWith(".Node"));
}

function typeOf(schema) {
  if (schema.$ref !== undefined) return visit(schema.$ref.slice("#/definitions/".length));
  if (schema.type === "array") return `[${typeOf(schema.items)}]`;
  if (schema.type === "object") {
    return schema.additionalProperties === undefined ? "open" : `{${typeOf(schema.additionalProperties)}}`;
  }
  const words = schema.enum ?? [];
  if (words.length > 0 && words.length <= ENUM_VALUES_MAX && !words.includes("")) return words.join("|");
  return schema.type === "integer" ? schema.format : schema.type;
}

/** Parses client-go's type table, which is YAML inside a Go string. */
function newerTypes() {
  const text = readFileSync(newerFile, "utf8");
  const start = text.indexOf("`types:") + 1;
  return parse(text.slice(start, text.indexOf("`", start))).types;
}

function newerTypeOf({ scalar, namedType, list, map }) {
  if (namedType !== undefined) return visit(namedType);
  if (list !== undefined) return `[${newerTypeOf(list.elementType)}]`;
  if (map?.elementType !== undefined) return `{${newerTypeOf(map.elementType)}}`;
  return { string: "string", boolean: "boolean", numeric: "int64" }[scalar] ?? "open";
}

/**
 * Strips the package from a type name. Types of autoscaling/v1 keep their version, because v2 has the same
 * names.
 */
function shortName(name) {
  const short = name.slice(name.lastIndexOf(".") + 1);
  return name.includes(".autoscaling.v1.") ? `V1${short}` : short;
}

function wrapped(words) {
  const lines = [""];
  for (const word of words) {
    const line = lines.at(-1);
    if (line !== "" && line.length + word.length + 1 > WIDTH_MAX) lines.push(`  ${word}`);
    else lines[lines.length - 1] = line === "" ? word : `${line} ${word}`;
  }
  return lines.join("\n");
}
