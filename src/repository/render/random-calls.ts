/**
 * Gives the random strings and the clock of a chart fixed values, so that two renders have the same names and labels.
 *
 * Helm has no seed, and a second render cannot show what depends on the time. The calls are therefore replaced, in the
 * temporary copy of the templates, by expressions of the same type. For example, a Job named
 * `migrate-{{ randAlphaNum 5 | lower }}` has the same name in each render, and so its pods get the same random numbers.
 *
 * Keys, certificates and password hashes stay random. They are in Secrets, and their checksums are in annotations, and
 * the simulation reads neither.
 */
import { createHash } from "node:crypto";
import type { Stage } from "./programs.ts";

/** Any instant serves, because nothing that is rendered is deployed. */
const FIXED_NOW = '(toDate "2006-01-02" "2026-01-01")';

const STRING = /"(?:\\.|[^"\\\n])*"?|`[^`]*`?/.source;
/** An action of Go's text/template without its closing braces. A comment is one as well. */
const ACTION = new RegExp(`\\{\\{(?:(-?\\s?/\\*[^]*?(?:\\*/|$))|(?:${STRING}|[^"\`}]+|\\}(?!\\}))*)`, "g");
/** The functions are those of Sprig. */
const RANDOM = /(?:now|uuidv4|rand(?:AlphaNum|Alpha|Ascii|Numeric)|randInt +\d+)\b/.source;
/** The keys of a Go map come in a random order, which becomes that of the objects in a `range`. */
const KEYS = /keys +[$.][\w.]*(?= *(?:[|)]|-?$))/.source;
/** A field or a variable may have the name of a function, and so may the text of a string. */
const CALL = new RegExp(`${STRING}|(?<![\\w.$])(${RANDOM}|${KEYS})`, "g");

/** Lines keep their numbers, which Helm's errors refer to. */
export function withFixedCalls(stage: Stage): Stage {
  return new Map(
    [...stage].map(([path, content]) => {
      if (typeof content === "string" || !path.includes("/templates/")) return [path, content];
      // Latin-1 keeps every byte as it is.
      const template = Buffer.from(content).toString("latin1");
      return [path, Buffer.from(fixedTemplate(template, path), "latin1")];
    }),
  );
}

function fixedTemplate(template: string, path: string): string {
  let count = 0;
  const fixedCall = (text: string, call: string | undefined): string =>
    call === undefined ? text : replacementOf(call, `${path} ${count++}`);
  return template.replace(ACTION, (action, comment: string | undefined) =>
    comment === undefined ? action.replace(CALL, fixedCall) : action,
  );
}

/** The remaining argument follows the replacement, or comes through a pipe. Each `seed` gives another string. */
function replacementOf(call: string, seed: string): string {
  if (call === "now") return FIXED_NOW;
  if (call.startsWith("keys")) return `sortAlpha (${call})`;
  // `and` returns its first argument if that is zero, and `or` does so otherwise.
  if (call.startsWith("randInt")) return call.replace("randInt", / 0+$/.test(call) ? "and" : "or");
  const digest = createHash("sha256").update(seed).digest();
  if (call === "uuidv4")
    return `"${digest.toString("hex").replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-a$4-$5")}"`;
  const alphabet = call === "randNumeric" ? "123456789" : "bcdfghjklmnpqrstvwxz";
  const characters = Array.from(digest, (byte) => alphabet[byte % alphabet.length]).join("");
  // The argument is the length, which becomes the precision of the format.
  return `printf "%.[2]*[1]s" (repeat 32 "${characters}")`;
}
