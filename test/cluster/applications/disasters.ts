/**
 * Runs a database in the zones a, b and c through failures and runbooks. The zones a and b form the site `city`, and
 * each link carries 1 MB/s. The database takes 100 writes a second, and its primary is in a.
 */
import { SECOND } from "../../../src/base/units/time.ts";
import { DB, run, runUnpaired, service, workload } from "./harness.ts";

const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi" } }];

export const TOPOLOGY = {
  sites: [
    { name: "city", centres: ["a", "b"].map((name) => ({ name, nodePools })) },
    { name: "remote", centres: [{ name: "c", nodePools }, { name: "control" }] },
  ],
  links: [
    { between: ["a", "b"], oneWay: "1ms", bandwidth: "1MB/s" },
    { between: ["a", "c"], oneWay: "10ms", bandwidth: "1MB/s" },
    { between: ["b", "c"], oneWay: "10ms", bandwidth: "1MB/s" },
  ],
};

export const OBJECTS = [workload("db", ["a", "b", "c"]), service("db", { app: "db" })];

export const lost = (centre: string, more: object = {}) => ({
  kind: "power",
  scope: { centre },
  at: "5m",
  ...more,
});
export const cityLost = (more: object = {}) => ({
  kind: "power",
  scope: { site: "city" },
  at: "5m",
  ...more,
});
export const cut = (a: string, b: string, more: object = {}) => ({
  kind: "linkDown",
  scope: { between: [a, b] },
  at: "5m",
  ...more,
});
export const cityCutOff = (more: object = {}) =>
  ["a", "b"].flatMap((one) => [cut(one, "c", more), cut(one, "control", more)]);

export const inZone = (kind: string, location: string) => ({
  [kind]: { of: DB, [kind === "switchover" ? "to" : "in"]: location },
});
export const RELAX = { relaxReplication: { of: DB } };
export const UNRELAX = { restoreReplication: { of: DB } };

export interface Disaster {
  readonly rule: object;
  readonly failures?: readonly object[];
  /** The steps of each runbook, by the time at which it begins. */
  readonly runbooks?: Readonly<Record<string, readonly object[]>>;
  readonly data?: object | null;
  readonly more?: object;
  /** Set if the test reads which failure or runbook caused or ended an outage. */
  readonly isPaired?: boolean;
}

export function specOf({ rule, failures = [], runbooks = {}, data = {}, more = {} }: Disaster) {
  const timers =
    "serves" in rule && rule.serves === "quorum" ? {} : { promotion: "5s", primaryIn: ["a", "b"] };
  return {
    topology: TOPOLOGY,
    network: { healRetransmission: false },
    applications: { rules: [{ of: DB, detection: "20s", clients: "direct", ...timers, ...rule }] },
    ...(data && { data: [{ of: DB, writes: "100/s", ...data }] }),
    actors: Object.entries(runbooks).map(([at, steps]) => ({ name: `at-${at}`, at, do: steps })),
    failures,
    ...more,
  };
}

export function disaster(input: Disaster, objects: readonly object[] = OBJECTS) {
  const outcome = (input.isPaired ? run : runUnpaired)(objects, specOf(input));
  const { runbooks = [], conditions = [], pods } = outcome.result;
  const secondsOf = (us: number | null) => (us === null ? null : Math.round(us / SECOND));
  const zoneOf = (name: string) => pods.findLast(({ pod }) => name.endsWith(pod))?.zone;
  return {
    ...outcome,
    values: (...names: string[]) => names.map((name) => Math.round(outcome.metric(name).value)),
    /** For each step, why it was refused or else the second at which it ended. */
    ends: runbooks.flatMap(({ steps }) => steps.map(({ refusal, endUs }) => refusal ?? secondsOf(endUs))),
    /** The zones of the primaries after the warm-up. */
    zones: outcome.primaries.flatMap(({ detail }) => zoneOf(detail) ?? []).join(""),
    periods: (name: string) =>
      conditions
        .filter(({ condition }) => condition === name)
        .map(({ fromUs, untilUs, detail }) => [detail, secondsOf(fromUs), secondsOf(untilUs)] as const),
  };
}
