/**
 * Reads the centres in which a row may run. A service that exists in only one centre never recovers from the loss of that
 * centre, but would survive it if the study spread it like the others.
 *
 * A cell is applied only if all its words are known, because another word can reverse its meaning. With the site `city` of the
 * centres `a` and `b`, "A only" and "City (A)" are `a`, "City" is both, and "not A" is left to the user.
 */
import { listText } from "../../../base/words.ts";
import type { CsvRow } from "../../../kube/read/csv.ts";
import type { Problems } from "../../../kube/read/problems.ts";
import { spellingOf } from "../name.ts";
import { centresOf, type Site } from "../study/sites.ts";
import type { QuotedCell } from "./cells.ts";
import { isBlank, isNegative } from "./plain-cells.ts";

export interface RowLocations {
  /** It is undefined if the row may run in every centre. */
  readonly centres: readonly string[] | undefined;
  readonly unappliedLocations: readonly UnappliedLocation[];
}

export interface UnappliedLocation extends QuotedCell {
  /**
   * An `unknown` cell names no centre or site. An `unclear` one has other words too, or contradicts another column. A `store`
   * cannot be restricted, because the study's runbooks promote and restore it in any centre. An `unread` cell names some
   * of the centres in a column that is not read.
   */
  readonly reason: "unknown" | "unclear" | "store" | "unread";
}

/** A row runs in the centres that all its columns allow. */
export function locationsOf(
  cells: CsvRow,
  isStore: boolean,
  sites: readonly Site[] | undefined,
): RowLocations {
  if (sites === undefined) return { centres: undefined, unappliedLocations: [] };
  const all = centresOf(sites);
  const unappliedLocations: UnappliedLocation[] = [];
  let centres = all;
  for (const [index, header] of cells.header.names.entries()) {
    const text = cells.textAt(index);
    if (cells.header.columnNames[index] !== "runsIn" || isBlank(text)) continue;
    const allowed = centresIn(text, sites);
    if (typeof allowed === "string") unappliedLocations.push({ header, index, text, reason: allowed });
    else if (isStore && allowed.length < all.length)
      unappliedLocations.push({ header, index, text, reason: "store" });
    else if (centres.some((centre) => allowed.includes(centre)))
      centres = centres.filter((centre) => allowed.includes(centre));
    else unappliedLocations.push({ header, index, text, reason: "unclear" });
  }
  // A cell in a known column outweighs the others, so "all" there settles a remark.
  const isStated = cells.header.columnNames.some(
    (name, index) => name === "runsIn" && !isBlank(cells.textAt(index)),
  );
  if (!isStated) unappliedLocations.push(...unreadLocations(cells, sites));
  return { centres: centres.length < all.length ? centres : undefined, unappliedLocations };
}

/**
 * No list has every header, so the cells of the unused columns are searched for the study's own names. They add up, as those of
 * "Primary site" and "DR site" do. They are not applied, because such a column can also say where a backup is.
 */
export function unreadLocations(cells: CsvRow, sites: readonly Site[]): UnappliedLocation[] {
  const { names, columnNames } = cells.header;
  const found = names.flatMap((header, index) => {
    const text = cells.textAt(index);
    if (columnNames[index] !== "" || isBlank(text) || isNegative(text) || NO_LOCATION.test(header)) return [];
    // A table can have a column for each centre, with a mark or a number of replicas.
    const centres = namedCentres(text, sites) ?? (MARK.test(text) ? namedCentres(header, sites) : undefined);
    return centres === undefined ? [] : [{ header, index, text, centres }];
  });
  const allowed = new Set(found.flatMap(({ centres }) => centres));
  // A lone "DR" with a "yes" adds a centre to those that the table takes for granted.
  const isLoneMark =
    found.every(({ text }) => MARK.test(text)) &&
    names.filter((header) => namedCentres(header, sites)).length < 2;
  if (allowed.size === centresOf(sites).length || isLoneMark) return [];
  return found.map(({ centres, ...cell }) => ({
    ...cell,
    ...(!MARK.test(cell.text) && { text: `only in centre ${centres.join(" ")}`, mention: listText(centres) }),
    reason: "unread",
  }));
}

/** Returns the centres of a text that has only names, or that is a remark such as "only in DC 1, for its ISDN lines". */
export function namedCentres(text: string, sites: readonly Site[]): readonly string[] | undefined {
  const words = wordsOf(text.replace(/\.(?=\s|$)/g, " "));
  const { names, others } = namesAmong(words, sites);
  const isPlain = others.every((word) => FILLER.test(word));
  // A single letter is also a class or an article, unless it follows a word for a place.
  const isNamed = [...names].some((name) => name.length > 1) || (names.size > 0 && LETTERED_PLACE.test(text));
  return isNamed && (isPlain || others.some((word) => RESTRICTION.test(word)))
    ? centresNamed(names, sites)
    : undefined;
}

export function warnOfUnusedLocations(rows: readonly { readonly cells: CsvRow }[], problems: Problems): void {
  for (const [file, [first]] of Map.groupBy(rows, ({ cells }) => cells.file)) {
    const { names = [], columnNames = [], line = 1 } = first?.cells.header ?? {};
    for (const header of names.filter((_, index) => columnNames[index] === "runsIn"))
      problems.add({
        file,
        line,
        path: "",
        message: `the column ${JSON.stringify(header)} is not used without --sites`,
        severity: "warning",
        warning: "otherCommand",
        isTolerated: true,
      });
  }
}

const EVERY = /^(?:all|any|both|each|every|everywhere|anywhere|\*|全部|所有)$/;
const FILLER =
  /^(?:and|or|only|in|of|the|data|(?:data)?cent(?:re|er)s?|dcs?|availability|zones?|azs?|sites?|locations?|regions?)$/;
const COUNT = /^(?:\d|two|three|four)$/;
const RESTRICTION = /^(?:only|pinned|single|nur|uniquement|solo|仅|只)$/;
const ROLE = /^(?:primary|main|secondary|standby|single|one)$/;
const MARK = /^(?:[xy✓✔√]|yes|true|ja|oui|是|active|passive|standby|\d+)$/i;
const LETTERED_PLACE = /\b(?:cent(?:re|er)|dc|zone|az|site) [a-z]\b/i;
/** Their cells can be "Production", "DR" or "Main" without meaning a place. */
const NO_LOCATION = /env|stage|tier|class|critical|priorit|owner|team|group|branch|backup/i;

function centresIn(text: string, sites: readonly Site[]): readonly string[] | "unknown" | "unclear" {
  const { names, others } = namesAmong(wordsOf(text), sites);
  const unknown = others.filter((word) => !EVERY.test(word) && !FILLER.test(word));
  if (names.size === 0) {
    const isEvery = others.some((word) => EVERY.test(word)) && unknown.every((word) => COUNT.test(word));
    if (isEvery) return centresOf(sites);
    // "Primary only" restricts the row, though it does not say to which centres.
    const isRestricted = [RESTRICTION, ROLE].every((pattern) => others.some((word) => pattern.test(word)));
    return isRestricted ? "unclear" : "unknown";
  }
  return unknown.length > 0 ? "unclear" : centresNamed(names, sites);
}

function centresNamed(names: ReadonlySet<string>, sites: readonly Site[]): string[] {
  return sites.flatMap(({ name, centres }) => {
    const chosen = centres.filter((centre) => names.has(centre));
    return chosen.length === 0 && names.has(name) ? centres : chosen;
  });
}

/** Returns the Kubernetes names of the sites and centres among the words. The longest name wins, so "City 2" is not "City". */
function namesAmong(words: readonly string[], sites: readonly Site[]) {
  const places = sites.flatMap(({ name, centres, displayNames = {} }) =>
    [name, ...centres].flatMap((place) =>
      [place, displayNames[`centre/${place}`] ?? displayNames[`site/${place}`] ?? place].map((text) => ({
        name: place,
        spelling: spellingOf(wordsOf(text).join("")),
      })),
    ),
  );
  const nameOf = (written: string): string | undefined =>
    (
      places.find(({ name }) => name === written) ??
      places.find(({ spelling }) => spelling === spellingOf(written))
    )?.name;
  // Each word has a letter, so no name has more words than this.
  const wordsMax = Math.max(...places.map(({ spelling }) => spelling.length));
  const names = new Set<string>();
  const others: string[] = [];
  for (let start = 0; start < words.length;) {
    const next = words.slice(start, start + wordsMax);
    const candidates = next.map((_, last) => nameOf(next.slice(0, last + 1).join("-")));
    const length = Math.max(1, candidates.findLastIndex((name) => name !== undefined) + 1);
    const name = candidates[length - 1];
    if (name === undefined) others.push(...next.slice(0, length));
    else names.add(name);
    start += length;
  }
  return { names, others };
}

/** A dash is part of a word, unless it stands alone. */
function wordsOf(text: string): string[] {
  return text
    .normalize("NFKC")
    .toLowerCase()
    .split(/[\s,;:|/&+()[\]、]+/)
    .filter((word) => !/^[-–—]*$/.test(word));
}
