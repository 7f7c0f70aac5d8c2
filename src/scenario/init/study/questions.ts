/** The failures that a study tries, and the objectives for them. */
import { formatDuration, HOUR } from "../../../base/units/time.js";
import type { FailureInput } from "../../schema/failures.js";
import type { ScenarioFields } from "../../schema/scenario.js";
import type { ClusterFacts } from "../facts.js";
import { type Contribution, combined } from "../part.js";
import { BEFORE_FAILURE_US } from "../parts/outage.js";
import { itemPaths, marked, onOneLine } from "./placeholder.js";
import { centresOf, type Site } from "./sites.js";
import type { Store } from "./stores.js";

type Objective = NonNullable<ScenarioFields["objectives"]>[number];
type Failures = Extract<Objective["under"], unknown[]>;

const BOUNDS = { ordinary: { rto: "4m", rpo: "0s" }, disaster: { rto: "90m", rpo: "45s" } } as const;
/** It must outlast the RTO for a disaster. */
const OUTAGE_US = 2 * HOUR;

export function failures({ warmUpUs, layout }: ClusterFacts, sites: readonly Site[]): Contribution {
  const atUs = warmUpUs + BEFORE_FAILURE_US;
  const centres = centresOf(sites);
  const ofCentres: FailureInput[] = [
    { name: "centre-lost", kind: "power", scope: { eachCentre: true } },
    { name: "centre-cut-off", kind: "isolate", scope: { eachCentre: true } },
    { name: "link-down", kind: "linkDown", scope: { eachLink: true } },
  ];
  const all: FailureInput[] = [
    ...largeSites(sites).map(
      (site): FailureInput => ({ name: `${site}-lost`, kind: "power", scope: { site } }),
    ),
    ...(centres.length > 1 ? ofCentres : []),
    { name: "node-lost", kind: "power", scope: { node: `${centres[0]}-${layout?.pools[0]?.name}-0` } },
  ];
  return {
    spec: {
      replications: 1,
      warmUp: formatDuration(warmUpUs),
      horizon: formatDuration(atUs + OUTAGE_US),
      failures: all.map((one) => ({ ...one, at: formatDuration(atUs), separateRuns: true })),
    },
    comments: {
      warmUp: "time for all pods to become Ready; excluded from the results",
      horizon: "raise it if your runbook takes longer",
    },
  };
}

export function objectives(sites: readonly Site[], stores: readonly Store[]): Contribution {
  const { length } = centresOf(sites);
  const ofCentres: Failures = ["anyLink", "anyCentre", "anyIsolation"];
  // Of two centres, one has the quorum, so its loss is a disaster.
  const ordinary: Failures = ["anyNode", ...(length > 2 ? ofCentres : [])];
  const disaster: Failures = length === 2 ? ofCentres : largeSites(sites).map((site) => ({ site }));
  const metrics = stores.some(({ isCache }) => !isCache) ? (["rto", "rpo"] as const) : (["rto"] as const);
  const objectivesFor = (under: Failures, kind: keyof typeof BOUNDS): Objective[] =>
    under.length === 0
      ? []
      : metrics.map((metric) => ({ metric, of: "*", atMost: BOUNDS[kind][metric], over: "worst", under }));
  const all = [...objectivesFor(ordinary, "ordinary"), ...objectivesFor(disaster, "disaster")];
  const mark = (value: string, asks: string, text: string): Contribution =>
    marked(
      itemPaths("objectives", all, ({ atMost }) => atMost === value),
      { asks, text: `${text} of ${value}`, field: "objectives[].atMost", value },
    );
  return combined([
    { spec: { objectives: all } },
    onOneLine(...itemPaths("objectives", all)),
    mark(BOUNDS.ordinary.rto, "how long requests may fail", "an RTO objective"),
    mark(BOUNDS.disaster.rto, "how long they may fail in a disaster", "a disaster RTO objective"),
    mark(BOUNDS.disaster.rpo, "the writes that a disaster may lose", "a disaster RPO objective"),
  ]);
}

/** The sites whose loss is more than that of a centre, and less than that of everything. */
function largeSites(sites: readonly Site[]): string[] {
  return sites.flatMap(({ name, centres }) => (sites.length > 1 && centres.length > 1 ? name : []));
}
