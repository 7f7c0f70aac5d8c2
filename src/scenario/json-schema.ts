/** The formats as JSON Schemas, for editors and `seatrial schema`. */

import { z } from "zod";
import { etcdStudySchema } from "./etcd-study/schema.js";
import { documentedSchema, type JsonSchema, schemaWithAliases } from "./json-schema-aliases.js";
import { SCENARIO_API_VERSION, scenarioSchema } from "./schema/scenario.js";
import { studySchema } from "./schema/study.js";

/** A JSON Schema (draft 2020-12) of plain data; holds everything that one place of a file can get wrong by itself. */
export function scenarioJsonSchema(): Readonly<Record<string, unknown>> {
  return jsonSchemaOf(scenarioSchema, "scenario", "Seatrial scenario");
}

/** The same of the format of studies. */
export function studyJsonSchema(): Readonly<Record<string, unknown>> {
  return jsonSchemaOf(studySchema, "study", "Seatrial study");
}

/** The same of the format of studies of etcd. */
export function etcdStudyJsonSchema(): Readonly<Record<string, unknown>> {
  return jsonSchemaOf(etcdStudySchema, "etcd-study", "Seatrial study of etcd");
}

/** A format with only its documented names, for the field reference. */
export function documentedJsonSchema(format: z.ZodType): JsonSchema {
  return documentedSchema(generated(format));
}

function generated(format: z.ZodType): JsonSchema {
  return z.toJSONSchema(format, { target: "draft-2020-12", io: "input" });
}

function jsonSchemaOf(format: z.ZodType, file: string, title: string): Readonly<Record<string, unknown>> {
  const schema = schemaWithAliases(generated(format));
  return {
    $schema: schema.$schema,
    $id: `https://${SCENARIO_API_VERSION}/${file}.schema.json`,
    title,
    ...schema,
  };
}
