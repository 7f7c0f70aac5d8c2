/**
 * Finds the parts of the input files that an experiment reads, so that a job carries no others.
 *
 * A list of fields cannot say that. The simulation recognises a database by its configuration file, and a call by the address
 * in a variable, which has a password beside it. A part is therefore kept only if the files compile to something else
 * without it. Most parts are not read, so the search leaves out all at once, and divides only the groups that matter.
 *
 * For example, `DB_URL=postgres://app:s3cret@db` suggests a call to the Service `db`. That call is the same without `app`
 * and `s3cret`, so the job gets the name of the variable and `x://x:x@db`.
 */
import { assert } from "../../../base/assert.ts";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import type { FilePart, MaskedFile } from "./masked-files.ts";

/** The texts of files, by their absolute paths. */
export type Texts = ReadonlyMap<string, string>;

/** Returns all that one scenario or variant takes from these files, as plain data. */
export type Reading = (texts: Texts) => unknown;

/** The last step only hides further places of words that the job has anyway, so it ends after compiling this many characters. */
const LAST_STEP_CHARACTERS = 2_000_000;
/** The address of a Service can have these besides its name and its namespace. */
const DOMAIN_WORDS = ["default", "svc", "cluster", "local"];

/** Returns the texts with only those parts that one of the `readings` depends on. */
export function withReadParts(files: ReadonlyMap<string, MaskedFile>, readings: readonly Reading[]): Texts {
  const parts = [...files.values()].flatMap((file) => file.parts);
  const textsWith = (shown: ReadonlySet<FilePart>): Texts =>
    new Map(Array.from(files, ([path, file]) => [path, file.textWith(shown)]));
  const whole = textsWith(new Set(parts));
  const length = [...whole.values()].reduce((sum, text) => sum + text.length, 1);
  const readWords = new Set([...DOMAIN_WORDS, ...[...files.values()].flatMap((file) => file.readWords)]);
  // Many of these are needed, as in the address of a Service, and none says anything new. They are tried together.
  const isKnown = ({ text, isName }: FilePart): boolean =>
    isName === true || text.split(".").every((word) => readWords.has(word));
  let needed: ReadonlySet<FilePart> = new Set();
  // What one variant needs can change what another reads, so all are checked again.
  for (let before = -1; before < needed.size;) {
    before = needed.size;
    for (const read of readings) {
      const expected = read(whole);
      const isEnough = (shown: ReadonlySet<FilePart>): boolean =>
        isDeepEqual(read(textsWith(shown)), expected);
      if (isEnough(needed)) continue;
      assert(isEnough(new Set(parts)), "the same files are read alike");
      const open = parts.filter((part) => !needed.has(part));
      const byText = Map.groupBy(open, (part) => (isKnown(part) ? "" : part.text));
      const words = withoutUnneeded(new Set(parts), [...byText.values()], isEnough, Number.POSITIVE_INFINITY);
      const places = open.filter((part) => words.has(part)).map((part) => [part]);
      needed = withoutUnneeded(words, places, isEnough, LAST_STEP_CHARACTERS / length);
    }
  }
  return textsWith(needed);
}

/** `all` is enough, and so is the result. */
function withoutUnneeded(
  all: ReadonlySet<FilePart>,
  groups: readonly (readonly FilePart[])[],
  isEnough: (shown: ReadonlySet<FilePart>) => boolean,
  trialsMax: number,
): ReadonlySet<FilePart> {
  let shown = all;
  const pending = [groups];
  for (let trial = 0; trial < trialsMax; trial++) {
    const next = pending.shift();
    if (next === undefined) break;
    const left = new Set(next.flat());
    const fewer = shown.difference(left);
    const half = Math.ceil(next.length / 2);
    if (isEnough(fewer)) shown = fewer;
    else if (next.length > 1) pending.push(next.slice(0, half), next.slice(half));
  }
  return shown;
}
