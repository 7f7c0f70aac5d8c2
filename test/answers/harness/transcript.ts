/** Formats a command's outcome as the text of `output.txt`. */
import { isObject, valuesAt } from "./json-path.ts";
import type { Parts } from "./parts.ts";
import type { Outcome } from "./right-answer.ts";

const WIDTH = 120;
/** Enough to show a millisecond in a minute, and few enough to hide the order of floating-point additions. */
const SIGNIFICANT_DIGITS = 6;

export function transcript(args: readonly string[], outcome: Outcome, parts: Parts): string {
  const json = Object.entries(parts).flatMap(([path, keys]) => partLines(outcome.json, path, keys));
  // This is what a user edits or applies next.
  const recordedFile = args[0] === "init" ? "scenario.yaml" : "fixes.patch";
  const files = outcome.written.filter(({ name }) => name === recordedFile);
  const sections = [
    { name: "stderr", text: outcome.stderr },
    { name: "stdout", text: outcome.stdout },
    ...files,
    { name: "JSON", text: json.join("") },
  ];
  return [
    `$ seatrial ${args.join(" ")}\nexit code ${outcome.code}\n`,
    ...sections.flatMap(({ name, text }) => (text === "" ? [] : `---- ${name}\n${text}`)),
  ].join("\n");
}

function partLines(document: unknown, path: string, keys: string): string[] {
  const rows = valuesAt(document, path)
    .map((value) =>
      keys === ""
        ? words("", value)
        : keys.split(" ").flatMap((key) => valuesAt(value, key).flatMap((one) => words(key, one))),
    )
    .filter((row) => row.length > 0);
  const [first, second] = rows;
  if (first === undefined) return [];
  if (second === undefined) return [wrapped([`${path}:`, ...first])];
  return [`${path}:\n`, ...rows.map((row) => wrapped(["  -", ...row]))];
}

/** Null, an empty string and an empty list are left out. */
function words(key: string, value: unknown): string[] {
  const text = valueText(value);
  if (text === "") return [];
  if (key !== "") return [`${key}=${text}`];
  const hasKeys = isObject(value) && !Array.isArray(value);
  return hasKeys ? Object.entries(value).flatMap(([name, child]) => words(name, child)) : [text];
}

function valueText(value: unknown): string {
  if (value === null) return "";
  if (typeof value === "number" && !Number.isInteger(value))
    return String(Number(value.toPrecision(SIGNIFICANT_DIGITS)));
  if (typeof value === "string") return value.includes(" ") ? `"${value}"` : value;
  if (Array.isArray(value)) return value.length === 0 ? "" : `[${value.map(valueText).join(", ")}]`;
  if (!isObject(value)) return String(value);
  const fields = Object.entries(value).flatMap(([name, child]) => words(name, child));
  return `{${fields.join(" ")}}`;
}

function wrapped(row: readonly string[]): string {
  const lines: string[] = [];
  for (const word of row.join(" ").split(/(?<=\S) /)) {
    const last = lines.at(-1);
    if (last === undefined) lines.push(word);
    else if (last.length + word.length < WIDTH) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(`    ${word}`);
  }
  return `${lines.join("\n")}\n`;
}
