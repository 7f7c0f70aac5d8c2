/**
 * Generates the tables of docs/reference/former-names.md from the aliases that the code defines for renamed
 * keys, values, commands, flags and exports.
 */
import { readFileSync } from "node:fs";
import { z } from "zod";
import { COMMAND_ALIASES, FLAG_ALIASES } from "../../src/app/cli/aliases.js";
import { assert } from "../../src/base/assert.js";
import { packageFile } from "../../src/base/package-files.js";
import { networkFile } from "../../src/scenario/container-network.js";
import { etcdStudySchema } from "../../src/scenario/etcd-study/schema.js";
import { scenarioSchema } from "../../src/scenario/schema/scenario.js";
import {
  FORMER_KEYS,
  FORMER_VALUES,
  type FormerName,
  replaceWord,
  SYNONYMS,
} from "../../src/scenario/spellings.js";
import type { Schema } from "./field-reference.js";
import { code, markdownTable } from "./markdown.js";

const HEADER = ["Former name", "Current name"];

/** The file formats that have renamed keys or values. */
const FORMATS = {
  Scenario: scenarioSchema,
  EtcdStudy: etcdStudySchema,
  "Container network file": networkFile,
};

/** The modules whose deprecated exports are part of the library. */
const LIBRARY_MODULES = ["src/index.ts", "src/policies/authoring.ts"];

/** A place in a file format where a key or an enumerated value can be written. */
interface Use {
  readonly kind: "key" | "value";
  /** The keys of one object, or the values of one field. */
  readonly names: readonly string[];
  readonly format: string;
  /** The path of the object that has the key, or of the field that has the value. */
  readonly path: string;
}

/**
 * Returns the Markdown tables, keyed by the name of the generated section of the page that each one fills.
 */
export function formerNamesReference(): Record<string, string> {
  const uses = Object.entries(FORMATS).flatMap(([format, schema]) =>
    usesIn(z.toJSONSchema(schema, { io: "input" }) as Schema, format, ""),
  );
  return {
    keys: fileTable(
      FORMER_KEYS,
      uses.filter(({ kind }) => kind === "key"),
    ),
    values: fileTable(
      FORMER_VALUES,
      uses.filter(({ kind }) => kind === "value"),
    ),
    commands: nameTable([...COMMAND_ALIASES, ...renamedFlags()]),
    library: nameTable(LIBRARY_MODULES.flatMap(deprecatedExports).sort(([a], [b]) => (a < b ? -1 : 1))),
  };
}

function usesIn(schema: Schema, format: string, path: string): Use[] {
  const { properties = {}, items, anyOf = [] } = schema;
  const values = [...(schema.enum ?? []), schema.const].filter((value) => typeof value === "string");
  return [
    { kind: "value", names: values, format, path },
    { kind: "key", names: Object.keys(properties), format, path },
    ...Object.entries(properties).flatMap(([name, field]) =>
      usesIn(field, format, path === "" ? name : `${path}.${name}`),
    ),
    ...(typeof items === "object" ? usesIn(items, format, `${path}[]`) : []),
    ...anyOf.flatMap((option) => usesIn(option, format, path)),
  ];
}

function fileTable(renamed: readonly FormerName[], uses: readonly Use[]): string {
  const rows = renamed.map(([former, current, beside = current]) => {
    const places = Object.keys(FORMATS).flatMap((format) => {
      const paths = uses
        .filter((use) => use.names.includes(current) && use.format === format)
        .filter(({ names, path }) => names.includes(beside) || path.endsWith(`.${beside}`))
        .map(({ path }) => path);
      const named = [...new Set(paths)].filter((path) => path !== "").map(code);
      return paths.length === 0 ? [] : [named.length === 0 ? format : `${format}: ${named.join(", ")}`];
    });
    assert(places.length > 0, `no format in FORMATS has the name "${former}"`);
    return [code(former), code(current), places.join("; ")];
  });
  return markdownTable([...HEADER, "Where"], rows);
}

/**
 * Returns the former and the current name of each renamed flag. Synonyms such as `--without-zone` are left
 * out, because they are not deprecated.
 */
function renamedFlags(): [string, string][] {
  const isSynonym = (flag: string, alias: string): boolean =>
    Object.entries(SYNONYMS).some(([word, others]) =>
      others.some((other) => replaceWord(flag, word, other) === alias),
    );
  return [...FLAG_ALIASES].flatMap(([flag, aliases]) =>
    aliases.filter((alias) => !isSynonym(flag, alias)).map((alias): [string, string] => [alias, flag]),
  );
}

/**
 * Returns the former and the current name of each deprecated export of a module. It searches the module's
 * source text, because deprecated types do not exist at run time.
 */
function deprecatedExports(module: string): [string, string][] {
  const source = readFileSync(packageFile(module), "utf8");
  const found = [...source.matchAll(/@deprecated Use `(\w+)`\. \*\/\s+(?:\w+ as )?(\w+),/g)];
  assert(
    found.length === source.split("@deprecated").length - 1,
    `${module} has a deprecation in another form`,
  );
  return found.map(([, current = "", former = ""]) => [former, current]);
}

function nameTable(pairs: readonly (readonly [string, string])[]): string {
  return markdownTable(
    HEADER,
    pairs.map((pair) => pair.map(code)),
  );
}
