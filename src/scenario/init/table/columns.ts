/**
 * Recognises the columns of a table of services by the words of their headers. Every word must be known, so that
 * "CPU limit" or "Total memory" is never taken for the request of one pod.
 */
import { HOUR, SECOND } from "../../../base/units/time.ts";
import { TIME_UNITS } from "../../../base/units/time-words.ts";
import { halfWidth } from "../../../kube/read/chinese-cells.ts";
import { splitHeader, type TimeFormat } from "../../../kube/read/time-formats.ts";
import { withEnglishWords } from "./chinese-words.ts";

export const REQUIRED_COLUMNS = ["name", "replicas", "cpu", "memory"];

export interface Column {
  /** A header has at least one of these words. */
  readonly names: RegExp;
  /** The other words that a header or a unit may have. */
  readonly fillers?: RegExp;
  /** The words that give a unit, each with its size. */
  readonly units?: readonly (readonly [word: RegExp, size: number])[];
}

const OF_ONE_POD = /^(?:request(?:s|ed)?|req|per|each|pod|replica|instance|container|in|s)$/;
const OF_REPLICAS =
  /^(?:replicas?|pods?|instances?|count|number|no|num|of|hpa|autoscal(?:e|er|ing)|scal(?:e|ing)|s|pcs|stk|stück|шт|[个個台])$/;
/** As in "CPU (request/limit)", whose cells are like `250m/500m`. */
export const REQUEST_AND_LIMIT = /(?:req(?:uests?)?|请求)\s*\/\s*(?:lim(?:its?)?|限制|上限)/i;
const BYTE_WORDS = [
  "ki(?:lo|bi)bytes?|кб",
  "me(?:ga|bi)bytes?|мб",
  "gi(?:ga|bi)bytes?|гб",
  "te(?:ra|bi)bytes?|тб",
];
/** GB for memory usually means a power of 1024. So does the French Go. G alone is a power of 1000, as in Kubernetes. */
const BYTES = [..."kmgt"].flatMap((prefix, index) => [
  [
    new RegExp(`^(?:${prefix}(?:i[bo]?|[bo]|bytes?)|${BYTE_WORDS[index]})$`),
    2 ** (10 * (index + 1)),
  ] as const,
  [new RegExp(`^${prefix}$`), Number(`1e${3 * (index + 1)}`)] as const,
]);
const OF_OBJECTIVE =
  "recovery|time|point|objective|target|required|max(?:imum)?|for|of|in|an?|any|or|and|loss";
const OF_DISASTER = new RegExp(`^(?:${OF_OBJECTIVE}|disaster|dr|site|region|city)$`);
const OF_NODE_OR_CENTRE = new RegExp(`^(?:${OF_OBJECTIVE}|local|ha|node|cent(?:re|er)|zone|az)$`);

export const COLUMNS = {
  name: {
    names: /^(?:name|(?:micro)?service|workload|deployment|component|app|application)s?$/,
  },
  replicas: {
    names: /^(?:replicas?|pods?|instances?|count)$/,
    fillers: /^(?:number|no|num|of|desired|current|s|pcs|stk|stück|шт|[个個台])$/,
  },
  minReplicas: { names: /^min(?:imum|replicas)?$/, fillers: OF_REPLICAS },
  maxReplicas: { names: /^max(?:imum|replicas)?$/, fillers: OF_REPLICAS },
  /** Both limits in one cell. */
  range: { names: /^(?:range|hpa|autoscal(?:e|er|ing)|min|max)$/, fillers: OF_REPLICAS },
  /** In millicores. */
  cpu: {
    names: /^(?:[vm]?cpus?|(?:v|milli)?cores?)$/,
    fillers: OF_ONE_POD,
    units: [
      [/^(?:m|mcpus?|milli(?:cores?|cpus?)?)$/, 1],
      [/^(?:vcpus?|v?cores?|cpus|c|kerne?|c(?:œ|oe)urs?|núcleos?|ядра?|ядер|コア)$/, 1000],
    ],
  },
  /** In bytes. */
  memory: { names: /^(?:memory|mem|ram)$/, fillers: OF_ONE_POD, units: [...BYTES, [/^bytes$/, 1]] },
  /** The CPU utilisation that a HorizontalPodAutoscaler aims at. */
  target: {
    names: /^(?:target|threshold)$/,
    fillers:
      /^(?:cpu|hpa|autoscal(?:e|er|ing)|scaling|average|(?:cpu)?util(?:i[sz]ation)?|%|percent(?:age)?|pct)$/,
  },
  busy: {
    names: /^(?:busy|util(?:i[sz]ation)?|usage)$/,
    fillers: /^(?:cpu|average|avg|mean|peak|current|of|requests?|in|%|percent(?:age)?|pct)$/,
  },
  namespace: { names: /^(?:namespace|ns)$/, fillers: /^(?:kubernetes|k8s)$/ },
  /** In seconds. */
  startup: {
    names: /^(?:startup|start|boot)$/,
    fillers: /^(?:up|time|duration|in|mm|ss)$/,
    units: TIME_UNITS,
  },
  calls: { names: /^(?:calls|depends|dependency|dependencies)$/, fillers: /^(?:on|to|services?)$/ },
  profile: { names: /^profile$/, fillers: /^(?:app|application)$/ },
  pool: { names: /^(?:pool|nodepool|nodegroup)$/, fillers: /^(?:node|name)$/ },
  /** The centres or sites to which a row is restricted. */
  runsIn: {
    names: /^(?:runs?|running|(?:data)?cent(?:re|er)s?|dcs?|zones?|azs?|locations?|sites?|regions?)$/,
    fillers: /^(?:in|at|only|allowed|data|availability|deployment|deployed|hosting|name|or|s)$/,
  },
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
  /** The objectives for a disaster. They come first, so that "RTO" alone is one of them. */
  rto: { names: /^rto$/, fillers: OF_DISASTER, units: TIME_UNITS },
  rpo: { names: /^rpo$/, fillers: OF_DISASTER, units: TIME_UNITS },
  /** The objectives for the loss of a node or a centre, as in "Local RTO" or "RTO (node or centre)". */
  localRto: { names: /^rto$/, fillers: OF_NODE_OR_CENTRE, units: TIME_UNITS },
  localRpo: { names: /^rpo$/, fillers: OF_NODE_OR_CENTRE, units: TIME_UNITS },
  /** What the output calls a service whose name column holds its Kubernetes name. */
  displayName: { names: /^display(?:name)?$/, fillers: /^(?:name|service|app|application)$/ },
  environment: { names: /^(?:environment|env)$/, fillers: /^(?:name|deployment)$/ },
} satisfies Record<string, Column>;

export type ColumnName = keyof typeof COLUMNS;

export const OBJECTIVE_COLUMNS = ["rto", "rpo", "localRto", "localRpo"] as const;

export type ObjectiveColumn = (typeof OBJECTIVE_COLUMNS)[number];

export function isObjectiveColumn(column: string): boolean {
  return OBJECTIVE_COLUMNS.some((name) => name === column);
}

const LOCAL = /^(?:lo[ck]al(?:e[rs]?|n[aey])?|локальн\p{L}+|ha)$/u;

/** Whether a cell above the headers of objectives, such as "High availability", is about the loss of a node or a centre. */
export function isLocalGroup(text: string): boolean {
  const has = (pattern: RegExp): boolean => wordsOf(text).some((word) => pattern.test(word));
  if (has(LOCAL)) return true;
  return has(/^(?:availability|node|cent(?:re|er)|zone|az)$/) && !has(/^(?:disaster|dr|site|region|remote)$/);
}

/** Returns the column of each header cell, or "" if it is unknown. `layout.ts` corrects this by the cells below. */
export function columnNames(cells: readonly string[]): string[] {
  const known = cells.map(knownColumnOf);
  const names = known.map((name, index) => name || objectiveAmongUnknownWords(cells[index] ?? "", known));
  // Without a column for today's replicas, a workload starts at its minimum.
  const start = ["replicas", "minReplicas", "range"].find((name) => names.includes(name));
  // Of an average and a peak, the peak decides whether the pods carry the load.
  const peak = names.findIndex(
    (name, index) => name === "busy" && /peak/i.test(withEnglishWords(cells[index] ?? "")),
  );
  const busy = peak < 0 ? names.indexOf("busy") : peak;
  return names.map((name, index) => {
    if (name === start) return "replicas";
    return name === "busy" && index !== busy ? "" : name;
  });
}

/** What a header means by itself, whatever the other columns are. */
export function columnOf(header: string): string {
  return knownColumnOf(header) || objectiveAmongUnknownWords(header, []);
}

function knownColumnOf(header: string): string {
  const { title, format } = splitHeader(header);
  const [words, titleWords] = [wordsOf(header), wordsOf(title)];
  // "Start time (hh:mm)" and "Start day" say when a job runs.
  const isSchedule = titleWords.includes("start") && !titleWords.includes("up");
  if (isSchedule && (format.fields?.[0] ?? format.unit ?? 0) >= HOUR / SECOND) return "";
  const fitting = Object.entries<Column>(COLUMNS).find(([, column]) =>
    fits(column.units === TIME_UNITS ? titleWords : words, column),
  );
  return fitting?.[0] ?? "";
}

/** The words of a column that records what was reached, or remarks on it. */
const NO_OBJECTIVE =
  /^(?:actual|achieved|measured|tested|test|last|result|gap|met|notes?|comments?|ist)$|实际|实测/;

/**
 * The abbreviations are the same in every language, as in "RTO wymagane". To ignore the only such column would replace a
 * stricter objective with the study's.
 */
function objectiveAmongUnknownWords(header: string, known: readonly string[]): string {
  const words = wordsOf(header);
  const [metric = "", other] = ["rto", "rpo"].filter((name) => words.includes(name));
  const isObjective = other === undefined && !words.some((word) => NO_OBJECTIVE.test(word));
  if (metric === "" || !isObjective) return "";
  const local = metric === "rto" ? "localRto" : "localRpo";
  const column = words.some((word) => LOCAL.test(word)) ? local : metric;
  return known.includes(column) ? "" : column;
}

/** Whether the header has a word for CPU or memory, whatever its other words are. */
export function isAboutResources(header: string): boolean {
  return wordsOf(header).some((word) => COLUMNS.cpu.names.test(word) || COLUMNS.memory.names.test(word));
}

/** The unit need not stand apart if all words of the header are known, as in "Minutes RTO". */
export function timeFormatOf(header: string, column: string): TimeFormat {
  const { title, format } = splitHeader(header);
  const words = wordsOf(title);
  const isKnown = column === "" || fits(words, COLUMNS[column as ColumnName]);
  const among = TIME_UNITS.find(([unit]) => isKnown && words.some((word) => unit.test(word)))?.[1];
  return { ...format, unit: format.unit ?? among };
}

/** Such a column can hold the name of a service, its group or its product. */
export function isApplicationHeader(header: string): boolean {
  const words = wordsOf(header);
  return words.length > 0 && words.every((word) => /^(?:app|application)$/.test(word));
}

/** "Database" and "Middleware" are missing, because such a column says what a service uses. */
const TECHNOLOGY: Column = {
  names: /^(?:tech|technolog(?:y|ies)|stack|type|kind|product|software|engine|runtime|language|framework)$/,
  fillers: /^(?:app|application|service|component|workload|programming)$/,
};

export function isTechnologyHeader(header: string): boolean {
  return fits(wordsOf(header), TECHNOLOGY);
}

/** Unlike "Type" or "Product", such a header leaves no doubt, even if none of its cells is known. */
export function saysTechnology(header: string): boolean {
  return isTechnologyHeader(header) && wordsOf(header).some((word) => word.startsWith("tech"));
}

function fits(words: readonly string[], column: Column): boolean {
  return words.some((word) => column.names.test(word)) && words.every((word) => knows(column, word));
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

const SPELLED_RTO = /recovery[\s_-]*time|wiederanlaufzeit|(?:目標)?復旧時間|\bdima\b/gi;
const SPELLED_RPO =
  /recovery[\s_-]*point|max(?:imum)?[\s._-]*data[\s_-]*loss|(?:maximaler )?datenverlust|(?:目標)?復旧[時地]点|\bpdma\b/gi;

/** As in "Calls (comma separated)", which says only how the items of a cell are written. */
const LIST_FORMAT = /\([^()]*(?:separated|delimited|one per line|getrennt|分隔|隔开)[^()]*\)|\(list\)/i;

/** Splits "memoryGiB" like "Memory (GiB)", and reads "p.a." as one word. */
function wordsOf(text: string): string[] {
  const abbreviated = halfWidth(text)
    .replace(LIST_FORMAT, " ")
    .replace(REQUEST_AND_LIMIT, " request ")
    .replace(SPELLED_RTO, " rto ")
    .replace(SPELLED_RPO, " rpo ");
  const spaced = withEnglishWords(abbreviated)
    .replace(/([a-z]{2})([A-Z])/g, "$1 $2")
    .replace(/\bp\. ?a\b/i, "pa");
  return spaced.toLowerCase().match(/[\p{L}\p{M}\d]+|%/gu) ?? [];
}
