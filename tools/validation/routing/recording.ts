/** Reads a recording of a routed network. tools/recordings/routed-wan/README.md describes the format. */
import { Fields } from "../etcd/fields.ts";

const CARRIERS = { silent: "kept", carrier: "lost", "one-end": "lostAtOneEnd" } as const;

/** The order of the centres in a layout such as 2+2+1, whatever the order of the file's keys. */
const CENTRES = ["P", "M", "R"];

/** The timers in seconds that each router has without configuration, for a `stock` recording that omits them. */
const STOCK_TIMERS = {
  FRR: { hello: 10, dead: 40, keepalive: 60, hold: 180 },
  BIRD: { hello: 10, dead: 40, keepalive: 80, hold: 240 },
} as const;

export interface RecordedRouting {
  readonly router: keyof typeof STOCK_TIMERS;
  readonly protocol: "ospf" | "bgp";
  /** OSPF's hello and dead intervals, or BGP's keepalive and hold times. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly bfd: { readonly intervalMs: number; readonly multiplier: number } | undefined;
}

/** What happened from the cut until the repair, or after the repair. The lists have one item for each etcd member. */
export interface Phase {
  readonly tcpGapMs: number;
  readonly writeGapMs: readonly number[];
  readonly failedWrites: readonly number[];
  readonly writeMs: readonly (number | null)[];
  readonly newLeaders: number;
}

export interface Outcome {
  readonly cut: Phase;
  readonly repair: Phase;
  readonly losesAtRepair: boolean;
  readonly losesOnOtherLinks: boolean;
  readonly tcpBroken: boolean;
}

export interface Trial extends Outcome {
  readonly link: readonly [string, string];
  /** The centre of each etcd member. The first member is the leader. */
  readonly members: readonly string[];
  readonly isBusy: boolean;
  readonly writeEveryMs: number;
  readonly reroutedMs: number | null;
  readonly eachWayMs: readonly (number | null)[];
  readonly repairedAtMs: number;
}

export interface Recording {
  readonly name: string;
  readonly routing: RecordedRouting | undefined;
  readonly carrier: (typeof CARRIERS)[keyof typeof CARRIERS];
  readonly centres: readonly string[];
  readonly links: readonly { readonly between: readonly string[]; readonly oneWayMs: number }[];
  readonly trials: readonly Trial[];
}

/** Throws UnusableFile with all validation errors. */
export function readRecording(text: string): Recording {
  return Fields.read(text, (file) => {
    const delays = file.fields("oneWayMs");
    const links = delays.keys().map((key) => ({ between: key.split("-"), oneWayMs: delays.positive(key) }));
    const named = links.flatMap(({ between }) => between);
    const centres = [...new Set([...CENTRES.filter((centre) => named.includes(centre)), ...named])];
    return {
      name: file.text("case"),
      routing: readRouting(file),
      carrier: CARRIERS[wordOf(file, "failure", ["silent", "carrier", "one-end"])],
      centres,
      links,
      trials: file.each("trials", (trial) => readTrial(trial, centres)),
    };
  });
}

function readRouting(file: Fields): RecordedRouting | undefined {
  const routing = file.fields("routing");
  const protocol = wordOf(routing, "protocol", ["static", "ospf", "bgp"]);
  if (protocol === "static") return undefined;
  const router = (["FRR", "BIRD"] as const).find((name) => file.text("router").startsWith(name));
  if (router === undefined) file.addError("router", "expected FRR or BIRD");
  const timerMs = (key: keyof typeof STOCK_TIMERS.FRR): number => {
    const isStock = routing.isAbsent(key) && routing.flagOr("stock", false);
    return 1000 * (isStock ? STOCK_TIMERS[router ?? "FRR"][key] : routing.positive(key));
  };
  const bfd = routing.isAbsent("bfd") ? undefined : routing.fields("bfd");
  return {
    router: router ?? "FRR",
    protocol,
    intervalMs: timerMs(protocol === "ospf" ? "hello" : "keepalive"),
    timeoutMs: timerMs(protocol === "ospf" ? "dead" : "hold"),
    bfd: bfd && { intervalMs: bfd.positive("intervalMs"), multiplier: bfd.positive("multiplier") },
  };
}

function readTrial(trial: Fields, centres: readonly string[]): Trial {
  const [from = "", to = ""] = trial.text("link").split("-");
  if (from === to || !centres.includes(from) || !centres.includes(to))
    trial.addError("link", "expected two centres of oneWayMs, such as P-M");
  const members = readMembers(trial, centres);
  const [cut, repair] = [trial.fields("cut"), trial.fields("repair")];
  return {
    link: [from, to],
    members,
    isBusy: trial.flagOr("busy", false),
    writeEveryMs: members.length === 0 ? 0 : Math.ceil(trial.positive("writeEveryMs")),
    reroutedMs: wholeMs(cut.numberOrNull("reroutedMs")),
    eachWayMs: listOf(cut, "eachWayMs", 2).map(wholeMs),
    repairedAtMs: Math.ceil(trial.positive("repairedAtMs")),
    cut: readPhase(cut, members.length),
    repair: readPhase(repair, members.length),
    losesAtRepair: repair.numbers("lossMs").some((ms) => ms > 0),
    losesOnOtherLinks: trial.number("lostOnOtherLinks") > 0,
    tcpBroken: trial.flagOr("tcpBroken", false),
  };
}

/** The simulated clock accepts no fractions of a microsecond, which products of fractions would have. */
function wholeMs(ms: number | null): number | null {
  return ms === null ? null : Math.round(ms);
}

function readMembers(trial: Fields, centres: readonly string[]): string[] {
  if (trial.isAbsent("etcd")) return [];
  const layout = trial.text("etcd");
  const counts = layout.split("+").map(Number);
  if (/^[1-9](\+[0-9])*$/.test(layout) && counts.length === centres.length)
    return centres.flatMap((centre, index) => Array.from({ length: counts[index] ?? 0 }, () => centre));
  trial.addError("etcd", "expected the number of members in each centre, such as 2+2+1");
  return [];
}

function readPhase(phase: Fields, members: number): Phase {
  const tcpGapMs = phase.number("tcpGapMs");
  if (members === 0) return { tcpGapMs, writeGapMs: [], failedWrites: [], writeMs: [], newLeaders: 0 };
  const leaders = phase.raw("newLeaders");
  if (!Array.isArray(leaders)) phase.addError("newLeaders", "expected a list");
  const numbersOf = (key: string): number[] => listOf(phase, key, members).map((value) => value ?? Infinity);
  return {
    tcpGapMs,
    writeGapMs: numbersOf("writeGapMs"),
    failedWrites: numbersOf("failedWrites"),
    writeMs: listOf(phase, "writeMs", members),
    newLeaders: Array.isArray(leaders) ? leaders.length : 0,
  };
}

function listOf(fields: Fields, key: string, length: number): (number | null)[] {
  const list = fields.raw(key);
  const isValue = (value: unknown): value is number | null =>
    value === null || (typeof value === "number" && value >= 0);
  if (Array.isArray(list) && list.length === length && list.every(isValue)) return list;
  fields.addError(key, `expected ${length} numbers or nulls`);
  return [];
}

function wordOf<const Word extends string>(
  fields: Fields,
  key: string,
  words: readonly [Word, ...Word[]],
): Word {
  const word = words.find((one) => one === fields.raw(key));
  if (word === undefined) fields.addError(key, `expected one of ${words.join(", ")}`);
  return word ?? words[0];
}
