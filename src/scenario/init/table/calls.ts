/** Resolves the names in the column "calls" of a table of services. */
import { hashedName, named, spellingOf } from "../name.ts";
import { given } from "./cells.ts";
import { type ServiceRow, STEMS } from "./rows.ts";

export interface RowCalls {
  readonly calls: readonly { readonly to: string; readonly fraction?: string }[];
  /** Each item of the cell, also an invalid one, as `NAME` or `NAME:70%`, with the Service that it names. */
  readonly callItems: readonly { readonly text: string; readonly to: string | undefined }[];
}

/** Returns the `namespace/name` of each Service that a name can mean in the caller's namespace. */
type Resolve = (written: string, namespace: string) => string[];

/** `services` has the keys of the rows, and those of the Services in the manifests. */
export function nameResolver(services: readonly string[], rows: readonly ServiceRow[]): Resolve {
  const keyOf = (row: ServiceRow): string => `${row.namespace}/${row.name}`;
  const known = new Set(services);
  const byName = Map.groupBy(services, (key) => key.slice(key.lastIndexOf("/") + 1));
  const byShortName = Map.groupBy(rows, shortName);
  const bySpelling = Map.groupBy(
    rows.flatMap((row) => [row.label, given(row.cells, "name")].map((text) => ({ row, text }))),
    ({ text }) => spellingOf(text),
  );
  return (written, namespace) => {
    const name = nameFor(written, "name");
    // Only its text tells a row with a hash from its namesake.
    const exact = [
      `${namespace}/${hashedName(written, STEMS.name)}`,
      pathOf(written),
      `${namespace}/${name}`,
    ];
    const choices = [
      exact.filter((key) => known.has(key)).slice(0, 1),
      byName.get(name),
      byShortName.get(name)?.map(keyOf),
      bySpelling.get(spellingOf(written))?.map(({ row }) => keyOf(row)),
    ];
    return [...new Set(choices.find((keys) => keys !== undefined && keys.length > 0))];
  };
}

/** A percentage follows its name as in `portal:70%`, `portal 70 %` or `portal (12,5%)`. */
const PERCENTAGE = /(?:\s*[:=(]\s*|\s+)(\d+)(?:[.,](\d+))?\s*%\)?/g;

export function callsOf({ cells, calls, namespace }: ServiceRow, resolve: Resolve): RowCalls {
  const matching = (item: string): string[] => resolve(item.replace(/:.*/, ""), namespace);
  const items = calls
    .replace(/[（）：；，％０-９]/g, (letter) => letter.normalize("NFKC"))
    .replace(PERCENTAGE, (_, whole, decimals = "0") => `:${Number(`${whole}.${decimals}`)}%,`)
    .split(/[,;|、\n](?![^(]*\))/)
    .flatMap((item) =>
      namesAmong(item.match(/\S+(?:\s+[([].*?[)\]]\S*)?/g) ?? [], (name) => matching(name).length > 0),
    );
  const errors: { readonly expected: string; readonly inEditor?: string }[] = [];
  const found = new Map<string, number>();
  const callItems = items.map((text) => {
    const [name = "", part = "100%"] = text.split(":");
    const percent = part.endsWith("%") ? Number(part.slice(0, -1)) : Number.NaN;
    const [to, ...others] = matching(text);
    if (to === undefined)
      errors.push({
        expected: `a row or a Service of the manifests in place of "${name}"`,
        inEditor: `no service is named "${name}"`,
      });
    else if (others.length > 0)
      errors.push({ expected: `${[to, ...others].join(" or ")} in place of "${name}"` });
    else if (!(percent <= 100)) errors.push({ expected: `a percentage up to 100%, such as ${name}:70%` });
    else if (found.has(to))
      errors.push({ expected: `one call to ${to}`, inEditor: `"${name}" is listed twice` });
    else found.set(to, percent);
    return { text, to: others.length === 0 ? to : undefined };
  });
  if (errors.length > 0)
    cells.problem(
      "calls",
      `expected ${errors.map(({ expected }) => expected).join(", and ")}`,
      errors.map(({ expected, inEditor }) => inEditor ?? `expected ${expected}`).join("; "),
    );
  return {
    calls: [...found].map(([to, percent]) => ({ to, ...(percent < 100 && { fraction: `${percent}%` }) })),
    callItems,
  };
}

/** A call to "mailer (batch)" may leave out the brackets. */
function shortName({ cells }: ServiceRow): string {
  return nameFor(cells.optionalText("name").replace(/[([（].*/, ""), "name");
}

function nameFor(text: string, column: keyof typeof STEMS): string {
  return named(text, STEMS[column])?.name ?? text;
}

/** Converts each part of `namespace/name`. */
function pathOf(text: string): string {
  return text
    .split("/")
    .map((part, index) => nameFor(part, index === 0 ? "namespace" : "name"))
    .join("/");
}

/** A space separates two calls, unless it is part of a name such as "Payment Service". */
function namesAmong(words: readonly string[], isKnown: (name: string) => boolean): readonly string[] {
  const last = words.findLastIndex((_, index) => isKnown(words.slice(0, index + 1).join(" ")));
  const length = Math.max(1, last + 1);
  if (length !== words.length && words.every(isKnown)) return words;
  return [words.slice(0, length).join(" "), ...namesAmong(words.slice(length), isKnown)];
}
