/**
 * Recognises the columns of a table of services by the words of their headers. Every word must be known, so that
 * "CPU limit" or "Total memory" is never taken for the request of one pod.
 */

export interface Column {
  /** A header has at least one of these words. */
  readonly names: RegExp;
  /** The other words that a header or a unit may have. */
  readonly fillers?: RegExp;
  /** The words that give a unit, each with its size. */
  readonly units?: readonly (readonly [word: RegExp, size: number])[];
}

const OF_ONE_POD = /^(?:request(?:s|ed)?|req|per|each|pod|replica|instance|container|in|s)$/;
/** GB for memory usually means a power of 1024. G alone is a power of 1000, as in Kubernetes. */
const BYTES = [..."kmgt"].flatMap((prefix, index) => [
  [new RegExp(`^${prefix}(?:ib?|b)$`), 2 ** (10 * (index + 1))] as const,
  [new RegExp(`^${prefix}$`), Number(`1e${3 * (index + 1)}`)] as const,
]);

export const COLUMNS = {
  name: {
    names: /^(?:name|(?:micro)?service|workload|deployment|component|app|application)s?$/,
  },
  replicas: {
    names: /^(?:replicas?|pods?|instances?|count)$/,
    fillers: /^(?:number|no|num|of|desired|current|s)$/,
  },
  /** In millicores. */
  cpu: {
    names: /^(?:[vm]?cpus?|(?:v|milli)?cores?)$/,
    fillers: OF_ONE_POD,
    units: [
      [/^(?:m|mcpus?|milli(?:cores?|cpus?)?)$/, 1],
      [/^(?:vcpus?|v?cores?|cpus)$/, 1000],
    ],
  },
  /** In bytes. */
  memory: { names: /^(?:memory|mem|ram)$/, fillers: OF_ONE_POD, units: [...BYTES, [/^bytes$/, 1]] },
  namespace: { names: /^(?:namespace|ns)$/, fillers: /^(?:kubernetes|k8s)$/ },
  /** In seconds. */
  startup: {
    names: /^(?:startup|start|boot)$/,
    fillers: /^(?:up|time|duration|in)$/,
    units: [
      [/^ms$/, 0.001],
      [/^(?:s|secs?|seconds?)$/, 1],
      [/^(?:m|mins?|minutes?)$/, 60],
    ],
  },
  calls: { names: /^(?:calls|depends|dependency|dependencies)$/, fillers: /^(?:on|to|services?)$/ },
  profile: { names: /^profile$/, fillers: /^(?:app|application)$/ },
  pool: { names: /^(?:pool|nodepool|nodegroup)$/, fillers: /^(?:node|name)$/ },
  /** The unit is the period of the rate, in months. */
  growth: {
    names: /^growth$/,
    fillers: /^(?:%|percent|pct|rate|per|a|in|expected)$/,
    units: [
      [/^(?:month|monthly|mo|mom)$/, 1],
      [/^(?:quarter|quarterly|qoq)$/, 3],
      [/^(?:year|yearly|yr|y|yoy|annual|annually|annum|pa)$/, 12],
    ],
  },
} satisfies Record<string, Column>;

export type ColumnName = keyof typeof COLUMNS;

/** Returns the column of each header cell, or "" if it is unknown. */
export function columnNames(cells: readonly string[]): string[] {
  const names = cells.map((cell) => {
    const words = wordsOf(cell);
    const fits = ([, column]: [string, Column]): boolean =>
      words.some((word) => column.names.test(word)) && words.every((word) => knows(column, word));
    return Object.entries(COLUMNS).find(fits)?.[0] ?? "";
  });
  // "Application" is the name of the service, unless another column has that.
  const hasTwoNames = names.indexOf("name") !== names.lastIndexOf("name");
  return names.map((name, index) =>
    hasTwoNames && /^application$/i.test(cells[index] ?? "") ? "profile" : name,
  );
}

/** Returns the size of the unit that the text names, undefined if it names none, and NaN if it has an unknown word. */
export function unitIn(text: string, column: Column): number | undefined {
  const words = wordsOf(text);
  if (!words.every((word) => knows(column, word))) return Number.NaN;
  return column.units?.find(([unit]) => words.some((word) => unit.test(word)))?.[1];
}

function knows({ names, fillers, units = [] }: Column, word: string): boolean {
  return names.test(word) || fillers?.test(word) === true || units.some(([unit]) => unit.test(word));
}

/** Splits "memoryGiB" like "Memory (GiB)", and reads "p.a." as one word. */
function wordsOf(text: string): string[] {
  const spaced = text.replace(/([a-z]{2})([A-Z])/g, "$1 $2").replace(/\bp\. ?a\b/i, "pa");
  return spaced.toLowerCase().match(/[\p{L}\d]+|%/gu) ?? [];
}
