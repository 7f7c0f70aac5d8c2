/**
 * Finds what the user means by a display name in a flag or in a table.
 *
 * The output shows display names inside longer names, such as those of failures, nodes and pools, and people type what they
 * read. Each known name is therefore matched with either spelling for each of its parts. With "张江" for the centre `dc-1`,
 * "centre 张江 lost" is `centre dc-1 lost`, and "张江/nodes" is `dc-1/nodes`. Only the Kubernetes name is passed on.
 */
import { anyOf, type DisplayNames, displayed, displayNameOf, withDisplayNames } from "./display-names.ts";
import { parseSubject, qualifiedName } from "./metrics/subject.ts";
import { closestOf } from "./spelling.ts";

/** A text that stands for no known name, or for several, is returned as it is, so that the caller refuses it. */
export function knownName(typed: string, known: Iterable<string>, names: DisplayNames | undefined): string {
  const [only, ...others] = meaningsOf(typed, known, names);
  return only !== undefined && others.length === 0 ? only : typed;
}

/** Returns the known names that a text can stand for. A Kubernetes name stands only for itself. */
export function meaningsOf(
  typed: string,
  known: Iterable<string>,
  names: DisplayNames | undefined,
): string[] {
  const all = [...new Set(known)];
  if (all.includes(typed)) return [typed];
  if (names === undefined) return [];
  const spellings = spellingsByPart(names);
  const parts = new RegExp(`(?<![a-z\\d])(${anyOf([...spellings.keys()])})(?![a-z\\d])`);
  const wanted = folded(typed);
  return all.filter((name) => {
    // The output omits the namespace `default`.
    const forms = [name, name.replace(/^default\//, "")].map((form) =>
      folded(form)
        .split(parts)
        .map((part) => `(?:${anyOf([part, ...(spellings.get(part) ?? [])])})`)
        .join(""),
    );
    return new RegExp(`^(?:${forms.join("|")})$`).test(wanted);
  });
}

/** Returns each name as `format` writes it, followed by its display name in parentheses if it has one. */
export function withShownNames(
  known: readonly string[],
  names: DisplayNames | undefined,
  format = (name: string): string => name,
): string[] {
  return withDisplayNames(names, () =>
    known.map((name) => {
      const shown = displayed(name);
      return shown === name ? format(name) : `${format(name)} (${shown})`;
    }),
  );
}

/** Returns the known name that is probably meant by a misspelt Kubernetes name or display name. */
export function closestKnown(
  typed: string,
  known: readonly string[],
  names: DisplayNames | undefined,
): string | undefined {
  const [meant] = meaningsOf(typed, known, names);
  const byShown = withDisplayNames(names, () => new Map(known.map((name) => [displayed(name), name])));
  const closest = closestOf(typed, [...known, ...byShown.keys()]);
  return meant ?? (closest && (byShown.get(closest) ?? closest));
}

/** A Service's display name also stands for its namespace and name together, as in the table that it came from. */
function spellingsByPart(names: DisplayNames): Map<string, string[]> {
  const spellings = new Map<string, string[]>();
  const add = (part: string, texts: readonly string[]): void => {
    spellings.set(part, [...(spellings.get(part) ?? []), ...texts.map(folded)]);
  };
  withDisplayNames(names, () => {
    for (const [key, text] of Object.entries(names)) {
      const { namespace, name } = parseSubject(key);
      const whole = qualifiedName(key);
      // What is shown has the Kubernetes name too if several things share the display name.
      add(whole, [text, displayed(whole)]);
      if (namespace === undefined) continue;
      add(name, [text, displayed(name)]);
      const prefixes = [namespace, displayNameOf(`namespace/${namespace}`, names) || namespace];
      add(
        whole,
        prefixes.map((prefix) => `${prefix}/${text}`),
      );
    }
  });
  return spellings;
}

/** Case, the width of characters and the number of spaces do not count. */
function folded(text: string): string {
  return text.normalize("NFKC").toLowerCase().replaceAll(/\s+/g, " ").trim();
}
