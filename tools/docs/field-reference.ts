/** Generates the field tables of the Scenario, Study and EtcdStudy references from their schemas. */
import { present } from "../../src/base/assert.ts";
import { checkSchema } from "../../src/check/config.ts";
import { etcdStudySchema } from "../../src/scenario/etcd-study/schema.ts";
import { documentedJsonSchema } from "../../src/scenario/json-schema.ts";
import { CLUSTER_FIELDS } from "../../src/scenario/schema/check.ts";
import { scenarioSchema } from "../../src/scenario/schema/scenario.ts";
import { studySchema } from "../../src/scenario/schema/study.ts";
import { code, escaped, headingLink, markdownTable } from "./markdown.ts";
import { scenarioPageOf } from "./scenario-pages.ts";
import { type NamedRow, SharedRows } from "./shared-rows.ts";

/** The JSON Schema keywords that the generators read. */
export interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly type?: string;
  readonly minimum?: number;
  readonly exclusiveMinimum?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema | boolean;
  readonly prefixItems?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
}

/** A section of a page. */
interface Section {
  readonly page: string;
  readonly heading: string;
}

/** What earlier sections have printed. Later sections link to it. */
interface Printed {
  readonly sectionsByFields: Map<string, Section>;
  readonly rows: SharedRows<Section>;
}

/** Returns the field tables of each page of the Scenario reference, by the name of the page. */
export function scenarioReference(printed = nothingPrinted()): ReadonlyMap<string, string> {
  return pagesOf(documentedJsonSchema(scenarioSchema), scenarioPageOf, printed);
}

export function studyReference(printed = printedBy(scenarioReference)): string {
  return referenceOf(documentedJsonSchema(studySchema), "study.md", printed);
}

export function etcdStudyReference(): string {
  return referenceOf(
    documentedJsonSchema(etcdStudySchema),
    "etcd-study.md",
    printedBy(scenarioReference, studyReference),
  );
}

/** Returns the field tables for seatrial.yaml, without the fields that the Scenario reference describes. */
export function checkReference(): string {
  const { $defs: _, ...schema }: Schema = documentedJsonSchema(checkSchema);
  const spec = schema.properties?.spec;
  const own = Object.entries(spec?.properties ?? {}).filter(([name]) => !(name in CLUSTER_FIELDS));
  const properties = { ...schema.properties, spec: { ...spec, properties: Object.fromEntries(own) } };
  return referenceOf({ ...schema, properties }, "check.md");
}

function nothingPrinted(): Printed {
  return { sectionsByFields: new Map(), rows: new SharedRows() };
}

function printedBy(...pages: ((printed: Printed) => unknown)[]): Printed {
  const printed = nothingPrinted();
  for (const page of pages) page(printed);
  return printed;
}

/** Returns the field tables of a schema that has one page. */
export function referenceOf(root: Schema, page: string, printed = nothingPrinted()): string {
  const pages = pagesOf(root, () => page, printed);
  return present(pages.get(page), `the schema of ${page} has fields`);
}

/**
 * Returns the Markdown of each page, with one section for each object in the schema. If several objects have
 * identical fields, only the first gets a section and the others link to it. If they share some fields, only the
 * first describes those.
 */
function pagesOf(root: Schema, pageOf: (path: string) => string, printed: Printed): Map<string, string> {
  const rowsBySection = new Map<Section, NamedRow[]>();
  /**
   * Adds a section for an object, unless an identical one exists, and returns the section. Returns undefined if
   * the schema has no fields.
   */
  const addSection = (schema: Schema, path: string): Section | undefined => {
    const { properties, required = [] } =
      alternativesOf(schema).find((option) => option.properties !== undefined) ?? {};
    if (properties === undefined) return undefined;
    const fields = JSON.stringify([properties, required]);
    const existing = printed.sectionsByFields.get(fields);
    if (existing !== undefined) return existing;
    const section = { page: pageOf(path), heading: path === "" ? "Top level" : code(path) };
    printed.sectionsByFields.set(fields, section);
    // Reserve this section's position first. Building its rows adds the sections of nested objects, which
    // must come after it.
    rowsBySection.set(section, []);
    const rows = Object.entries(properties).map(([name, field]) => {
      const fieldPath = path === "" ? name : `${path}.${name}`;
      // A field can be a list, or a union with a list as one alternative.
      const items = alternativesOf(field).find(({ items }) => typeof items === "object")?.items;
      const nested =
        addSection(field, fieldPath) ??
        (typeof items === "object" ? addSection(items, `${fieldPath}[]`) : undefined);
      return fieldRow(name, field, required.includes(name), nested);
    });
    rowsBySection.set(section, rows);
    return section;
  };
  addSection(root, "");
  const distribution = root.$defs?.Distribution;
  if (distribution !== undefined) addSection(distribution, "distribution");
  const linkRow = (names: string, earlier: Section): string[] => {
    const kind = earlier.page === "study.md" ? "Study" : "Scenario";
    const where = rowsBySection.has(earlier) ? "" : ` of a ${kind}`;
    return [names, "", `As in ${link(earlier.heading, earlier)}${where}.`, ""];
  };
  const sections = [...rowsBySection].map(([section, rows]) => {
    const text = `### ${section.heading}\n\n${fieldTable(printed.rows.cellsOf(section, rows, linkRow))}`;
    return { page: section.page, text: text.replaceAll(`](${section.page}#`, "](#") };
  });
  const byPage = [...Map.groupBy(sections, ({ page }) => page)];
  return new Map(byPage.map(([page, texts]) => [page, texts.map(({ text }) => text).join("\n")]));
}

function fieldRow(name: string, field: Schema, isRequired: boolean, nested: Section | undefined): NamedRow {
  const type = escaped(typeText(field));
  const cells = [
    code(name),
    nested === undefined ? type : link(type, nested),
    escaped(field.description ?? ""),
    isRequired ? "required" : defaultText(field.default),
  ];
  return { name: code(name), cells, isAlwaysPrinted: isRequired };
}

/** The link names its page, so that rows which lead to sections of different pages never count as the same. */
function link(text: string, { page, heading }: Section): string {
  return headingLink(text, heading, page);
}

/** A column that is empty in every row is left out. */
function fieldTable(rows: readonly (readonly string[])[]): string {
  const filled = (cells: readonly string[]): string[] =>
    cells.filter((_, column) => rows.some((row) => row[column] !== ""));
  return markdownTable(filled(["Field", "Type", "Description", "Default"]), rows.map(filled));
}

function alternativesOf(schema: Schema): Schema[] {
  return [schema, ...(schema.anyOf ?? [])];
}

function typeText(schema: Schema): string {
  if (schema.$ref !== undefined) return "distribution";
  if (schema.title !== undefined) return schema.title;
  if (schema.const !== undefined) return code(String(schema.const));
  if (schema.enum !== undefined) return schema.enum.map((value) => code(String(value))).join(", ");
  if (schema.anyOf !== undefined) return unionText(schema.anyOf);
  switch (schema.type) {
    case "array":
      return listText(schema);
    case "object":
      return objectText(schema);
    case "integer":
    case "number":
      return `${schema.type}${boundText(schema)}`;
    case "boolean":
      return "boolean";
    default:
      return "string";
  }
}

/** Where a field takes one item or a list, a long type is not repeated. */
function unionText(options: readonly Schema[]): string {
  const texts = [...new Set(options.map(typeText))];
  const item = texts.slice(0, -1).join(" or ");
  const isRepeated = item.includes(", ") && texts.at(-1) === `list of ${plural(item)}`;
  return isRepeated ? `${item}, or a list of these` : texts.join(" or ");
}

function listText({ items, prefixItems }: Schema): string {
  if (prefixItems !== undefined)
    return `list of ${prefixItems.length} (${prefixItems.map(typeText).join(", ")})`;
  return typeof items === "object" ? `list of ${plural(typeText(items))}` : "list";
}

/**
 * Describes the type of an object or a map. If a map's values can have several types, the text is just "map",
 * because listing the types would be unreadable.
 */
function objectText({ properties, additionalProperties: values }: Schema): string {
  if (properties !== undefined || typeof values !== "object" || Object.keys(values).length === 0)
    return "object";
  return values.title === undefined && values.anyOf !== undefined
    ? "map"
    : `map of ${plural(typeText(values))}`;
}

function plural(type: string): string {
  return type.replace(
    /(?<![\w/`])(object|string|name|path|duration|integer|number|rate|quantity)(?![\w/`])/g,
    (noun) => `${noun.replace(/y$/, "ie")}s`,
  );
}

/**
 * Returns a number's lower bound as text, such as " ≥ 1". Zod gives an unbounded integer the minimum
 * `Number.MIN_SAFE_INTEGER`, which is treated as no bound.
 */
function boundText({ minimum, exclusiveMinimum }: Schema): string {
  if (exclusiveMinimum !== undefined) return ` > ${exclusiveMinimum}`;
  return minimum === undefined || minimum === Number.MIN_SAFE_INTEGER ? "" : ` ≥ ${minimum}`;
}

function defaultText(value: unknown): string {
  return value === undefined ? "" : code(flowText(value));
}

/** Formats a value in YAML's flow style. */
function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(", ")}]`;
  if (typeof value !== "object" || value === null) return value === "" ? '""' : String(value);
  const entries = Object.entries(value).map(([key, inner]) => `${key}: ${flowText(inner)}`);
  return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
}
