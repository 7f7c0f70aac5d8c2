/** Makes the JSON Schema accept a scenario that has only its differences from another. */
import { mappingAt } from "../../base/units/plain-data.ts";
import { type JsonSchema, mapSchemas } from "../json-schema-aliases.ts";
import { INHERIT } from "./inherited-times.ts";
import { DIRECTIVE, DIRECTIVES } from "./merge.ts";

/** The names and types of fields are always checked. Their presence is checked only without `extends`. */
export function withExtensions(scenario: JsonSchema): JsonSchema {
  const properties = mappingAt(scenario, "properties");
  const complete = mappingAt(properties, "spec");
  const spec = {
    ...mapSchemas(complete, partial),
    type: "object",
    if: { required: ["extends"] },
    else: mapSchemas(complete, ({ description: _, default: __, ...rules }) => rules),
  };
  return { ...scenario, properties: { ...properties, spec } };
}

const PRESENCE_RULES = [
  "required",
  "dependentRequired",
  "oneOf",
  "allOf",
  "not",
  "minItems",
  "minProperties",
  "propertyNames",
];
const directive = {
  enum: DIRECTIVES,
  description: "With `spec.extends`: what happens to the inherited value.",
};

/** Lets a value be incomplete, null or inherited, and have a directive. */
function partial(node: JsonSchema): JsonSchema {
  const { const: only, ...rest } = Object.fromEntries(
    Object.entries(node).filter(([key]) => !PRESENCE_RULES.includes(key)),
  );
  const values = only === undefined ? node.enum : [only];
  const listDirective = { const: { [DIRECTIVE]: "merge" } };
  const hasPlainItems = node.items !== undefined && !("properties" in mappingAt(node, "items"));
  return {
    ...rest,
    ...(node.title === "duration" && { pattern: `${node.pattern}|^${INHERIT}$` }),
    ...(node.prefixItems !== undefined && { minItems: node.minItems }),
    ...(node.type !== undefined && { type: [node.type, "null"].flat() }),
    ...(Array.isArray(values) && { enum: [...values, null] }),
    ...(node.type === "object" && {
      properties: { ...mappingAt(node, "properties"), [DIRECTIVE]: directive },
    }),
    ...(hasPlainItems && { items: { anyOf: [node.items, listDirective] } }),
  };
}
