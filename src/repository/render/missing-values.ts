/** Finds the values whose absence may have caused an error of Helm. Only another render can confirm one. */
import type { ChartTexts } from "./helm-wording.ts";
import { errorIn } from "./messages.ts";

const ACTION = /\{\{-?\s*(.*?)\s*-?\}\}/gs;
const STRING = /"((?:[^"\\]|\\.)*)"|`([^`]*)`/g;
const FIELD = /(?<![\w)])(?:\$\w*)?(?:\.\w+)+/g;
const NEGATED_FIELD = new RegExp(`(?<=\\b(?:not|empty) +\\(?)${FIELD.source}`, "g");

/** Returns names such as `database.host`. */
export function missingValuesIn(printed: string, chart: ChartTexts): string[] {
  const error = errorIn(printed).replace(/\s*Use --debug flag.*/s, "");
  const [, file = "", line, message] = /^execution error at \((\S+?):(\d+):\d+\): (.*)/s.exec(error) ?? [];
  if (message === undefined) return [...new Set([...nilPointersIn(error), ...violationsIn(error)])];
  const all = [...chart].flatMap(([name, text]) =>
    name.includes("/templates/") ? demandsIn(name, text) : [],
  );
  // In a named template, Helm gives the line of the `include`, so only the message leads to the action.
  const located = all.filter((one) => one.file === file && one.line === Number(line));
  const found = located.length > 0 ? located : all.filter(({ texts }) => texts.includes(message.trim()));
  return [...new Set(found.flatMap(({ values }) => values.map((name) => fromTop(name, file))))];
}

/** Returns each call of `required` or `fail`, with the values that it or its condition asks for. */
function demandsIn(file: string, template: string) {
  const blocks: { readonly dot: string; readonly negated: readonly string[] }[] = [];
  return [...template.matchAll(ACTION)].flatMap(({ 1: action = "", index }) => {
    const code = action.replace(STRING, '""');
    const keyword = /^\w*/.exec(code)?.[0] ?? "";
    if (keyword === "end" || keyword === "else") blocks.pop();
    const { dot = "", negated = [] } = blocks.at(-1) ?? {};
    const fieldsIn = (pattern: RegExp): string[] =>
      (code.match(pattern) ?? []).map((field) => (field.startsWith("$") ? field : dot + field));
    if (/^(?:if|else|with|range|define|block)$/.test(keyword)) {
      const inner = keyword === "with" ? (fieldsIn(FIELD)[0] ?? "") : keyword === "range" ? "" : dot;
      blocks.push({ dot: inner, negated: fieldsIn(NEGATED_FIELD) });
    }
    const fields = /\brequired\b/.test(code) ? fieldsIn(FIELD) : /\bfail\b/.test(code) ? negated : [];
    if (fields.length === 0) return [];
    return {
      file,
      line: template.slice(0, index).split("\n").length,
      texts: Array.from(action.matchAll(STRING), ([, quoted, raw]) => (raw ?? quoted ?? "").trim()),
      values: fields.flatMap((field) => /\.Values\.(.+)/.exec(field)?.[1] ?? []),
    };
  });
}

function nilPointersIn(error: string): string[] {
  const name = /<\$?\.Values\.([\w.]+)>:\s+nil pointer/.exec(error)?.[1];
  return name === undefined ? [] : [fromTop(name, /\S+(?=:\d+:\d+)/.exec(error)?.[0] ?? "")];
}

/** Older versions of Helm 3 word the violations of a schema in the second form. */
function violationsIn(error: string): string[] {
  const matches = [
    ...error.matchAll(
      /^- at '([\w/-]*)': (?:missing propert\w+ (.*)|minLength: got 0|got null, want string)/gm,
    ),
    ...error.matchAll(/^- (?:\(root\)|([\w.-]+)): ([\w-]+) is required/gm),
  ];
  return matches
    .flatMap(([, parent = "", names = ""]) =>
      names.split(", ").map((name) => (`${parent}/${name}`.match(/[\w-]+/g) ?? []).join(".")),
    )
    .sort();
}

/** The values of a subchart are below its name, except for the global ones. */
function fromTop(name: string, template: string): string {
  const subcharts = name.startsWith("global.") ? [] : (template.match(/(?<=\/charts\/)[^/]+/g) ?? []);
  return [...subcharts, name].join(".");
}
