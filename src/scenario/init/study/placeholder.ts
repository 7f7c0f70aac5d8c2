/** Marks a value of a study that only the user can know. */
import type { Contribution, Guess } from "../part.ts";
import type { Placeholder } from "./placeholder-table.ts";

/** It begins the comment of a line with a placeholder. */
export const MARK = "REPLACE: ";

/** As the first item, it makes a list replace the inherited one. */
export const REPLACE_LIST = { $patch: "replace" };

interface Mark {
  /** The assumption, for as long as the field has the value. */
  readonly text: string;
  readonly value: NonNullable<Guess["placeholder"]>;
  /** In place of the table's help, for a line with several values. */
  readonly asks?: string;
  /** In place of the table's first field. */
  readonly field?: NonNullable<Guess["field"]>;
  /** The key of the value within its line, unless the line has nothing else. */
  readonly key?: string;
  /** With it, the first line has the value and the mark, and the others refer to that. */
  readonly anchor?: string;
}

/** `lines` are the paths of the lines that have the value. */
export function marked(
  lines: readonly string[],
  { help, fields }: Placeholder,
  { text, value, asks = help, field = fields[0], key, anchor }: Mark,
): Contribution {
  if (lines.length === 0) return {};
  const isShared = anchor !== undefined;
  return {
    comments: Object.fromEntries(
      (isShared ? lines.slice(0, 1) : lines).map((line) => [line, `${MARK}${asks}`]),
    ),
    formats: isShared
      ? Object.fromEntries(lines.map((line) => [key ? `${line}.${key}` : line, { anchor }]))
      : {},
    assumptions: [{ text, field, placeholder: value }],
  };
}

/** Returns the paths of the matching items of the list at `path`. */
export function itemPaths<Item>(
  path: string,
  items: readonly Item[],
  matches: (item: Item) => unknown = () => true,
): string[] {
  return items.flatMap((item, index) => (matches(item) ? `${path}[${index}]` : []));
}

export function onOneLine(...paths: readonly string[]): Contribution {
  return { formats: Object.fromEntries(paths.map((path) => [path, { isOneLine: true }])) };
}
