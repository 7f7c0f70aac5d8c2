/** Generates the JSON Schemas of the file formats, for editors and `seatrial schema`. */
import { z } from "zod";
import { SCENARIO_API_VERSION } from "./api-version.ts";
import { etcdStudySchema } from "./etcd-study/schema.ts";
import { withExtensions } from "./extends/json-schema.ts";
import { documentedSchema, type JsonSchema, schemaWithAliases } from "./json-schema-aliases.ts";
import { scenarioSchema } from "./schema/scenario.ts";
import { studySchema } from "./schema/study.ts";

/**
 * Returns the JSON Schema (draft 2020-12) of a Scenario. It checks individual fields, but not references
 * between them.
 */
export function scenarioJsonSchema(): Readonly<Record<string, unknown>> {
  return withExtensions(jsonSchemaOf(scenarioSchema, "scenario", "Seatrial scenario"));
}

/** Returns the JSON Schema of a Study. */
export function studyJsonSchema(): Readonly<Record<string, unknown>> {
  return jsonSchemaOf(studySchema, "study", "Seatrial study");
}

/** Returns the JSON Schema of an EtcdStudy. */
export function etcdStudyJsonSchema(): Readonly<Record<string, unknown>> {
  return jsonSchemaOf(etcdStudySchema, "etcd-study", "Seatrial etcd study");
}

/** Returns a JSON Schema with only the documented names, for the field reference. */
export function documentedJsonSchema(format: z.ZodType): JsonSchema {
  return documentedSchema(generated(format));
}

function generated(format: z.ZodType): JsonSchema {
  return z.toJSONSchema(format, { target: "draft-2020-12", io: "input" });
}

export function jsonSchemaOf(
  format: z.ZodType,
  file: string,
  title: string,
): Readonly<Record<string, unknown>> {
  const schema = schemaWithAliases(generated(format));
  return {
    $schema: schema.$schema,
    $id: `https://${SCENARIO_API_VERSION}/${file}.schema.json`,
    title,
    ...schema,
  };
}
