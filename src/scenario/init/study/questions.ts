/** The failures that a study tries, and the objectives for them. */
import { assert } from "../../../base/assert.ts";
import { formatDuration, MINUTE, type Micros, parseDuration } from "../../../base/units/time.ts";
import { listText, nameText } from "../../../base/words.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import type { FailureInput } from "../../schema/failures.ts";
import type { ScenarioFields } from "../../schema/scenario.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined } from "../part.ts";
import { BEFORE_FAILURE_US, settlingOf } from "../parts/outage.ts";
import type { TableService } from "../table/table.ts";
import { type Callees, rpoBounds, rtoBounds } from "./own-objectives.ts";
import { itemPaths, marked, onOneLine } from "./placeholder.ts";
import { PLACEHOLDERS, type Placeholder } from "./placeholder-table.ts";
import { centresOf, type Site } from "./sites.ts";
import { hasWriteLog, type Store } from "./stores.ts";

type Objective = NonNullable<ScenarioFields["objectives"]>[number];
type Failures = Extract<Objective["under"], unknown[]>;

const BOUNDS = { ordinary: { rto: "4m", rpo: "0s" }, disaster: { rto: "90m", rpo: "45s" } } as const;
/** These outlast the RTO objectives, and leave time for slower values than the placeholders. */
const OUTAGE_US = { ordinary: 20 * MINUTE, disaster: 100 * MINUTE };

/** `runbookUs` is the time of the longest runbook. */
export function failures(
  { warmUpUs }: ClusterFacts,
  sites: readonly Site[],
  model: Model,
  runbookUs: Micros,
): Contribution {
  const isDisaster = runbookUs > 0 || largeSites(sites).length > 0;
  const outageUs = Math.max(OUTAGE_US[isDisaster ? "disaster" : "ordinary"], runbookUs + settlingOf(model));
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
    nodeFailure(model),
  ];
  return {
    spec: {
      replications: 1,
      warmUp: formatDuration(warmUpUs),
      horizon: formatDuration(atUs + outageUs),
      failures: all.map((one) => ({ ...one, at: formatDuration(atUs), separateRuns: true })),
    },
    comments: {
      replications: "rounded up to one run for each failure; raise it for a final answer",
      warmUp: "time for all pods to become Ready; excluded from the results",
      horizon: "the failures last until then; raise it if a recovery takes longer",
    },
  };
}

/** A run adds the other nodes, which the objectives name. This one lets `--no-challenge` test them too. */
function nodeFailure({ topology: { centres }, objects }: Model): FailureInput {
  const service = objects.find((object) => object.kind === "Deployment" && object.replicas > 0);
  if (centres.length === 1 || service === undefined)
    return { name: "node-lost", kind: "power", scope: { eachNode: true } };
  const nodeOf = subjectOf(service);
  return { name: `node-of-${nameText(nodeOf).replaceAll("/", ".")}`, kind: "power", scope: { nodeOf } };
}

const COLUMNS = {
  ordinary: { rto: "localRto", rpo: "localRpo" },
  disaster: { rto: "rto", rpo: "rpo" },
} as const;

export function objectives(
  sites: readonly Site[],
  stores: readonly Store[],
  table: readonly TableService[] = [],
  callees: Callees = new Map(),
): Contribution {
  const hasRpo = stores.some((store) => hasWriteLog(store) && !store.isCache);
  const entries = (["ordinary", "disaster"] as const).flatMap((kind) => {
    const under = failuresOf(sites)[kind];
    if (under.length === 0) return [];
    return (["rto", "rpo"] as const).flatMap((metric) => {
      const column = COLUMNS[kind][metric];
      const own = metric === "rto" ? rtoBounds(table, column) : rpoBounds(table, column, stores, callees);
      const except = own.flatMap(({ of, replaces }) => (replaces ? of : []));
      const entry = (
        subjects: Pick<Objective, "of" | "except">,
        atMost: string,
        sources: readonly string[] = [],
      ) => {
        const objective: Objective = { metric, ...subjects, atMost, over: "worst", under };
        return { objective, sources };
      };
      const general = entry({ of: "*", ...(except.length > 0 && { except }) }, BOUNDS[kind][metric]);
      return [
        ...own.map(({ of, atMostUs, sources }) => entry({ of }, formatDuration(atMostUs), sources)),
        ...(metric === "rto" || hasRpo ? [general] : []),
      ];
    });
  });
  const all = entries.map(({ objective }) => objective);
  // A row's own bound is no placeholder, even if it has the same value.
  const field = all.every(({ of }) => of === "*") ? "objectives[].atMost" : "objectives[*].atMost";
  const mark = (placeholder: Placeholder, value: string, text: string): Contribution =>
    marked(
      itemPaths("objectives", all, ({ of, atMost }) => of === "*" && atMost === value),
      placeholder,
      { text: `${text} of ${value}`, value, field },
    );
  const origins = entries.flatMap(({ sources }, index) =>
    sources.length === 0 ? [] : [[`objectives[${index}]`, `the RPO of ${listText(sources)} in the table`]],
  );
  return combined([
    { spec: { objectives: all }, comments: Object.fromEntries(origins) },
    {
      assumptions:
        origins.length === 0
          ? []
          : [
              {
                text: "the RPO of a stateless row applies to the stores that it needs",
                field: "objectives[0]",
              },
            ],
    },
    onOneLine(...itemPaths("objectives", all)),
    mark(PLACEHOLDERS.rto, BOUNDS.ordinary.rto, "an RTO objective"),
    mark(PLACEHOLDERS.rpo, BOUNDS.ordinary.rpo, "an RPO objective"),
    mark(PLACEHOLDERS.disasterRto, BOUNDS.disaster.rto, "a disaster RTO objective"),
    mark(PLACEHOLDERS.disasterRpo, BOUNDS.disaster.rpo, "a disaster RPO objective"),
  ]);
}

/** Says which of the table's objectives this study cannot test as their columns mean them. */
export function untestedColumns(sites: readonly Site[], table: readonly TableService[]): string[] {
  const isStated = (kind: keyof typeof COLUMNS): boolean =>
    table.some((row) => Object.values(COLUMNS[kind]).some((column) => row.objectives[column] !== undefined));
  if (failuresOf(sites).disaster.length === 0 && isStated("disaster"))
    return [
      'the table\'s RTO and RPO for a disaster are not tested, because no site has several centres and another to recover in; for a node or a centre, use the columns "Local RTO" and "Local RPO"',
    ];
  return centresOf(sites).length === 2 && isStated("ordinary")
    ? ["the table's local objectives cover only a node, because the loss of one of two centres is a disaster"]
    : [];
}

/** A row that may be down for days after a disaster must still meet the study's RTO for a node, which its author may not expect. */
export function looseRtos(sites: readonly Site[], table: readonly TableService[]): string[] {
  const { rto } = BOUNDS.ordinary;
  const boundUs = parseDuration(rto);
  assert(boundUs !== undefined, "the study's RTO is a duration");
  const names = table.flatMap(({ name, objectives }) =>
    objectives.localRto === undefined && objectives.rto !== undefined && objectives.rto > boundUs ? name : [],
  );
  if (names.length === 0 || failuresOf(sites).disaster.length === 0) return [];
  const failures = centresOf(sites).length > 2 ? "a node, a link or a centre" : "a node";
  return [
    `the table's RTO covers only a disaster, so ${listText(names)} must recover from the loss of ${failures} within the study's ${rto}; to allow more, fill in a column "Local RTO"`,
  ];
}

function failuresOf(sites: readonly Site[]): Record<keyof typeof BOUNDS, Failures> {
  const { length } = centresOf(sites);
  const ofCentres: Failures = ["anyLink", "anyCentre", "anyIsolation"];
  // Of two centres, one has the quorum, so its loss is a disaster.
  return {
    ordinary: ["anyNode", ...(length > 2 ? ofCentres : [])],
    disaster: length === 2 ? ofCentres : largeSites(sites).map((site) => ({ site })),
  };
}

/** The sites whose loss is more than that of a centre, and less than that of everything. */
function largeSites(sites: readonly Site[]): string[] {
  return sites.flatMap(({ name, centres }) => (sites.length > 1 && centres.length > 1 ? name : []));
}
