/**
 * What the API server refuses before anything runs: fields that a type has not (kubectl validates strictly), values of
 * another type, and what the validation of Kubernetes' own kinds forbids. Readers look at what is simulated; this looks at the rest,
 * since a manifest that is refused for a probe has no pods either.
 */
import type { Field } from "../field.js";
import { closestOf, UNKNOWN_FIELD } from "../problems.js";
import { apiVersionOf } from "../unmodelled.js";
import { FIELDS } from "./fields.js";
import { expectGiven } from "./rule.js";
import { RULES } from "./rules.js";

/** By type: each field with what it holds, as fields.ts writes it. */
const TYPES: ReadonlyMap<string, ReadonlyMap<string, string>> = new Map(
  FIELDS.trim()
    .replaceAll("\n  ", " ")
    .split("\n")
    .map((line) => {
      const [name = "", ...fields] = line.split(" ");
      return [
        name,
        new Map(
          fields.map((field) => {
            const colon = field.indexOf(":");
            return [field.slice(0, colon), field.slice(colon + 1)] as const;
          }),
        ),
      ] as const;
    }),
);

/**
 * Records what the API server refuses in an object of one of Kubernetes' own kinds; others are not looked at. Snapshots
 * made by hand leave out what placement does not need: there a broken rule is a warning.
 */
export function checkObject(object: Field, kind: string, how: Pick<Whole, "isSnapshot" | "toApply">): void {
  const version = object.at("apiVersion");
  const isOlderAutoscaler = version.value === "autoscaling/v1";
  const type = isOlderAutoscaler ? `V1${kind}` : kind;
  // What an API server has stored is well-formed, and may be of a version with more fields.
  if (!TYPES.has(type) || object.in("metadata", "uid").present) return;
  const served = apiVersionOf(kind);
  if (version.present && version.value !== served && !isOlderAutoscaler) {
    const message = `expected ${served}: Kubernetes has no ${kind} in this version any more; read as if it were`;
    version.problem(message, { severity: "warning" });
  }
  if (how.toApply) expectGiven(version.onlyWarning(), `${served}, which kubectl needs`);
  check(object, type, { object, type, ...how });
}

interface Whole {
  readonly object: Field;
  readonly type: string;
  readonly isSnapshot: boolean;
  /** The file is for a cluster as it stands. */
  readonly toApply: boolean;
}

/** `type` is a type's name, `[type]`, `{type}`, words with "|" between them, or one of VALUES. */
function check(field: Field, type: string, whole: Whole): void {
  if (!field.present || type === "open") return;
  if (type.startsWith("[")) {
    for (const item of field.list()) check(item, type.slice(1, -1), whole);
  } else if (type.startsWith("{")) {
    for (const [, member] of field.entries()) check(member, type.slice(1, -1), whole);
  } else if (type.includes("|")) {
    // An empty word is one that is not given.
    if (field.value !== "") field.oneOf(type.split("|"), "");
  } else {
    const fields = TYPES.get(type);
    if (fields === undefined) checkValue(field, type);
    else if (field.checkMapping()) checkFields(field, type, fields, whole);
  }
}

function checkFields(field: Field, type: string, fields: ReadonlyMap<string, string>, whole: Whole): void {
  for (const [key, member] of field.entries()) {
    const inner = fields.get(key);
    if (inner !== undefined) check(member, inner, whole);
    else member.problem(UNKNOWN_FIELD, { suggestion: meantBy(key, type, whole), hideValue: true });
  }
  if (whole.toApply && type === "Container") {
    expectGiven(field.at("image").onlyWarning(), "an image, without which the API server takes no container");
  }
  const judged = whole.isSnapshot ? field.onlyWarning() : field;
  for (const rule of RULES.get(type) ?? []) rule(judged, whole.object);
}

const INT32 = { min: -(2 ** 31), max: 2 ** 31 - 1 } as const;

function checkValue(field: Field, type: string): void {
  if (type === "boolean") field.booleanOr(false);
  else if (type === "int32") field.optionalInteger(INT32);
  else if (type === "int64") field.optionalInteger();
  else if (type === "quantity") field.quantity();
  else if (type !== "intOrString") field.optionalString();
  else if (typeof field.value !== "string") field.optionalInteger(INT32);
}

/** The way to the field of that name below, where this one stands too far up; one of nearly that name; the way from the top. */
function meantBy(key: string, type: string, { type: top }: Whole): string | undefined {
  return wayTo(key, type) ?? closestOf(key, TYPES.get(type)?.keys() ?? []) ?? wayTo(key, top);
}

/** How far down people misplace a field: from a Deployment's spec to its pods' containers. */
const DEPTH_MAX = 4;

/** The shortest way from a type to a field of that name below it, e.g. `template.spec.nodeSelector`. */
function wayTo(key: string, from: string): string | undefined {
  let ways: (readonly [way: string, type: string])[] = [["", from]];
  for (let depth = 0; depth < DEPTH_MAX; depth++) {
    const found = ways.find(([, type]) => TYPES.get(type)?.has(key));
    if (found !== undefined) return `${found[0]}${key}`;
    ways = ways.flatMap(([way, type]) =>
      [...(TYPES.get(type) ?? [])].flatMap(([name, inner]) => {
        const isList = inner.startsWith("[");
        const next = isList ? inner.slice(1, -1) : inner;
        return TYPES.has(next) ? [[`${way}${name}${isList ? "[]" : ""}.`, next] as const] : [];
      }),
    );
  }
  return undefined;
}
