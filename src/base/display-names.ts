/**
 * Shows the names that people use in place of Kubernetes names.
 *
 * Results, sentences and files are made with Kubernetes names, so that they can be compared, stored and typed. A name is
 * replaced only in the last step, where text is laid out: in the terminal's tables and wrapped lines, and in the text of a page.
 * That step gets its names from {@link withDisplayNames}, so that no sentence has to pass them on.
 *
 * Whatever the user may have to type stays as it is: commands, fields, paths and references such as `deployment/shop/web`. So
 * does a name that could be an ordinary word where it stands. For example, with "搜索" for `search`, "search is down during the
 * search for fixes" becomes "搜索 is down during the search for fixes".
 */
import { parseSubject } from "./metrics/subject.ts";
import { nameText } from "./words.ts";

/** By subject, such as `service/shop/web`, `site/city` or `scenario/shop`. A Service's name also stands for its workload. */
export type DisplayNames = Readonly<Record<string, string>>;

export const DISPLAY_NAME_LENGTH_MAX = 80;

type Display = (text: string) => string;

let display: Display | undefined;

/** A table sets the same names for each of its rows. */
const displays = new WeakMap<DisplayNames, Display>();

/** Returns the text as the reader gets it. A second call changes nothing more. */
export function displayed(text: string): string {
  return display === undefined ? text : display(text);
}

/** `layOut` must be synchronous. */
export function withDisplayNames<Result>(names: DisplayNames | undefined, layOut: () => Result): Result {
  const outer = display;
  setDisplayNames(names);
  try {
    return layOut();
  } finally {
    display = outer;
  }
}

/** For a page, which lays out its text again at any time. */
export function setDisplayNames(names: DisplayNames | undefined): void {
  if (names !== undefined && !displays.has(names)) displays.set(names, displayOf(names));
  display = names && displays.get(names);
}

/** Returns the display name of a Service, a workload or a place, or "" if it has none. */
export function displayNameOf(subject: string, names: DisplayNames): string {
  const { namespace, name } = parseSubject(subject);
  // The results for the clients in one centre have that centre after the Service's name.
  const key = namespace === undefined ? subject : `service/${namespace}/${name.split("/")[0]}`;
  return (Object.hasOwn(names, key) && names[key]) || "";
}

const GENERATED = "generated/";

/** The key for a word that Seatrial has made of the user's names, such as `city-lost`. Only pages have such keys. */
export function generatedKey(word: string): string {
  return GENERATED + word;
}

/** `init` ends a name in a hash if it cannot spell it in ASCII. Such a name is unmistakable, also inside a longer one. */
export function isHashed(name: string): boolean {
  return /-[\da-f]{8}$/.test(name);
}

const TYPED = [
  "`[^`]*`",
  "\\{[^}]*\\}",
  "\\[[^\\]]*\\]",
  "\\b(?:seatrial|kubectl|helm|git) .*?(?=[.;] |$)",
  "(?<![\\w-])--[a-z-]+ [\\w./-]+",
  // A field with its value, such as `nodeOf: web`.
  "\\b(?:[a-z]+[A-Z]\\w*|of): [\\w./-]+",
];
const WORD = "[\\w/=@](?:[\\w./=@-]*[\\w/])?";
/** A file, an assignment, or a reference with a kind and a namespace. */
const PATH =
  /\.(?:ya?ml|csv|json|html|patch)$|=|^(?:service|deployment|statefulset|pod|results)\/|\/.*\/.*\//;

/** No name follows one of these. */
const DETERMINER = /\b(?:an?|the|no|each|every|any|its|their|your|another|more|other) $/i;
/** These say that a name follows. */
const INTRODUCTION =
  /\b(?:Service|Deployment|StatefulSet|Store|[Cc]entre|[Ss]ite|zone|region|R[TP]O of|Choose) $/;
/** The words that Seatrial's own sentences use without a determiner. */
const TERMS = new Set(
  `a all backup backups cache capacity check cluster config data database default dns etcd events history jobs load
  local main manual memory metrics network new node nodes order other plan policy power primary production
  remote report reports requests restore results run search service services site standby status storage store time traffic users`.split(
    /\s+/,
  ),
);

function displayOf(all: DisplayNames): Display {
  const entries = Object.entries(all);
  const names = Object.fromEntries(entries.filter(([key]) => !key.startsWith(GENERATED)));
  const generated = entries.flatMap(([key, text]) =>
    key.startsWith(GENERATED) ? [[key.slice(GENERATED.length), text] as const] : [],
  );
  const shown = new Map([...generated, ...shownByWord(names)]);
  const hashed = new Map(
    Object.entries(names).flatMap(([key, text]) => {
      const { name } = parseSubject(key);
      return isHashed(name) ? [[name, shown.get(name) ?? text] as const] : [];
    }),
  );
  const inWord = hashed.size > 0 && new RegExp(anyOf([...hashed.keys()]), "gi");
  const done = [...shown.values()].filter((text) => !shown.has(text) && !shown.has(`default/${text}`));
  const kept = [...(done.length > 0 ? [`(?:${anyOf(done)})(?![\\w-])`] : []), ...TYPED];
  const pattern = new RegExp(`${kept.join("|")}|(${WORD})`, "g");
  return (text) =>
    text.replace(pattern, (found: string, word: string | undefined, at: number) => {
      if (word === undefined || PATH.test(word)) return found;
      // A sentence may have capitalised it.
      const name = /[\d-]/.test(word) ? word.charAt(0).toLowerCase() + word.slice(1) : word;
      const whole = shown.get(name.replace(/^default\//, "")) ?? shown.get(name);
      if (whole !== undefined) return word === text || isName(name, text.slice(0, at)) ? whole : found;
      return inWord ? word.replace(inWord, (part) => hashed.get(part.toLowerCase()) ?? part) : found;
    });
}

function isName(word: string, before: string): boolean {
  if (!/^[a-z]+$/.test(word) || INTRODUCTION.test(before)) return true;
  return !TERMS.has(word) && !DETERMINER.test(before);
}

/** Maps each name, as sentences have it, to a text that stands for nothing else. */
function shownByWord(names: DisplayNames): Map<string, string> {
  const entries = Object.entries(names).map(([key, text]) => {
    const { kind, namespace = "default" } = parseSubject(key);
    const prefix =
      namespace === "default" ? "" : `${displayNameOf(`namespace/${namespace}`, names) || namespace}/`;
    return { kind, word: nameText(key), text: prefix + text };
  });
  const byWord = Map.groupBy(entries, ({ word }) => word);
  const byText = Map.groupBy(entries, ({ kind, text }) => `${kind}/${text}`);
  return new Map(
    entries.flatMap(({ kind, word, text }) => {
      // A word that names two things, such as a site and a Service, stays. A scenario gives way.
      if (byWord.get(word)?.some((other) => other.text !== text && other.kind !== "scenario")) return [];
      const isShared = byText.get(`${kind}/${text}`)?.length !== 1;
      return [[word, isShared ? `${text} (${word})` : text] as const];
    }),
  );
}

/** The longest comes first, so that no text is taken for its beginning. */
export function anyOf(texts: readonly string[]): string {
  return texts
    .toSorted((a, b) => b.length - a.length)
    .map(RegExp.escape)
    .join("|");
}

/** Returns the names of all `sources` as a field, which is absent if there are none. */
export function displayNamesIn(...sources: readonly { readonly displayNames?: DisplayNames | undefined }[]): {
  readonly displayNames?: DisplayNames;
} {
  const entries = sources.flatMap(({ displayNames = {} }) => Object.entries(displayNames));
  return entries.length === 0 ? {} : { displayNames: Object.fromEntries(entries) };
}
