/** Reduces the runs of a design under one failure to what its assessment needs. */
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.js";
import { fittingFraction } from "../../base/metrics/remaining-capacity.js";
import type { PodRow } from "../../base/metrics/replication.js";
import { qualifiedName } from "../../base/metrics/subject.js";
import { SECOND } from "../../base/units/time.js";
import { cachesOf } from "../../cluster/model/data.js";
import type { Model, ScenarioModel } from "../../cluster/model/model.js";
import type { ExperimentResult } from "../../experiments/runner/experiment.js";
import type { SummaryRow } from "../../experiments/statistics/summary.js";
import { isScalable, isWorkload, managedBy, subjectOf } from "../../kube/rules/workload-kinds.js";
import { recoveryTable } from "../../outages/recovery-table.js";
import type { Outage } from "../../outages/survivals.js";
import { trialFactsOf } from "../../outages/trial-facts.js";
import type { FailureOutcome } from "../../outages/types.js";
import { classifyFailure } from "../../scenario/failure-classes.js";
import type { Scenario, ScenarioSpec } from "../../scenario/schema/scenario.js";
import type { PendingPod } from "../../snapshot/pools/pending-pods.js";
import { findingsOf } from "../findings.js";
import type { Basis } from "./basis.js";
import type { Goal } from "./goal.js";

/** The runs of one failure. It is plain data, because the journal stores it. */
export interface Trial {
  readonly failure: ClassifiedFailure;
  /** The centres that have lost their power or their links. */
  readonly lostCentres: readonly string[];
  readonly losesHome: boolean;
  /** The fraction of the load for which there are nodes and replicas in the end. */
  readonly carried: number;
  /**
   * For each run: how that fraction has changed since the failure. It is empty if a load model simulates what too few
   * pods can serve.
   */
  readonly growth: readonly (readonly { readonly seconds: number; readonly fraction: number }[])[];
  /** Without a failure: the centre of each replica of each store, in the first run. */
  readonly replicaCentres: Readonly<Record<string, readonly string[]>>;
  readonly policy: string;
  readonly runs: number;
  /** The rows of the objectives' metrics, and the write latencies. */
  readonly summary: readonly SummaryRow[];
  readonly caches: readonly string[];
  readonly outcome: FailureOutcome | undefined;
  readonly findings: {
    /** The pods that stay Pending, and the `namespace/name` of their workloads. */
    readonly left: readonly PendingPod[];
    readonly workloads: readonly string[];
    readonly clusters: readonly string[] | undefined;
    /** The number of lost pods that get no replacement, and why. */
    readonly stranded: number;
    readonly cause: string | undefined;
    readonly outages: readonly Outage[];
  };
}

/** A pod that is Pending from the start can disappear with a lost cluster, so a design is also run without a failure. */
export const NO_FAILURE: ClassifiedFailure = { name: "normal operation", classes: [] };

export function isIntact({ failure }: Trial): boolean {
  return failure.name === NO_FAILURE.name;
}

export function trialOf(
  { model }: ScenarioModel,
  result: ExperimentResult,
  { spec }: Scenario,
  { opened, home, homeSite, stores }: Basis,
  { objectives }: Goal,
): Trial {
  const [failure] = model.failures;
  const [policy = ""] = result.header.policies;
  // Jobs may wait, as they do in a plan for node counts.
  const lasting = model.objects.filter((one) => isWorkload(one) && !managedBy("Job", one));
  const rules = {
    mustRun: new Set(lasting.map((one) => qualifiedName(subjectOf(one)))),
    allowPending: opened.parsed.scenario.spec.plan?.allowPending ?? [],
  };
  const { stranded, cause, clusters, harms, ...findings } = findingsOf(
    { result, verdicts: [], undecided: [], summary: [] },
    model,
    rules,
  );
  const isLost = ({ id, site, cluster }: (typeof model.topology.centres)[number]): boolean =>
    (failure?.targets ?? []).some(
      (one) =>
        (one.kind === "centre" && one.centre === id) ||
        (one.kind === "site" && one.site === site) ||
        (one.kind === "cluster" && one.cluster === (cluster ?? 0)),
    );
  const lostCentres = model.topology.centres.filter(isLost).map(({ name }) => name);
  const losesHome = home.every((centre) => lostCentres.includes(centre));
  // A standby without traffic may lack pods until its own failure is repaired.
  const isIdle = (cluster: string | undefined): boolean =>
    failure !== undefined &&
    !lostCentres.some((centre) => home.includes(centre)) &&
    standbyClusters(spec, homeSite, home).includes(cluster ?? "");
  const left = findings.left.filter(({ cluster }) => !isIdle(cluster));
  const outcome = recoveryTable({ ...trialFactsOf(model), runs: result.replications, verdicts: [] }, policy)
    ?.failures[0];
  const fitting = outcome?.carriedLoad?.later?.fraction ?? outcome?.carriedLoad?.fraction ?? 1;
  return {
    failure: failure ? classifyFailure(failure, model.topology) : NO_FAILURE,
    lostCentres,
    losesHome,
    carried: losesHome ? Math.min(fitting, scheduledFraction(model, left)) : fitting,
    growth: result.replications.flatMap(({ facts }) =>
      (facts?.remainingCapacity ?? []).slice(-1).flatMap(({ atUs, fits, unlimited }) =>
        fits.some(({ bottleneck }) => bottleneck?.workloads.some((one) => unlimited.includes(one)))
          ? [
              fits.map(({ fromUs, bottleneck }) => ({
                seconds: (fromUs - atUs) / SECOND,
                fraction: fittingFraction(bottleneck),
              })),
            ]
          : [],
      ),
    ),
    replicaCentres: Object.fromEntries(
      (failure ? [] : stores).map(({ of }) => [
        of,
        (result.replications[0]?.pods ?? []).flatMap(({ workload, zone, node, endedUs }) =>
          workload === of && node !== "" && endedUs === null ? zone : [],
        ),
      ]),
    ),
    policy,
    runs: result.replications.length,
    // The first row tells how many runs there were.
    summary: result.summary.filter(
      ({ metric }, index) =>
        index === 0 || metric === "writeLatency" || objectives.some((one) => one.metric === metric),
    ),
    caches: cachesOf(model),
    outcome,
    findings: {
      left: left.map(({ pod, message, reasons }) => ({ pod, message, reasons })),
      workloads: [...new Set(left.map(({ workload }) => qualifiedName(workload)))],
      clusters,
      stranded: stranded.reduce((sum, [, pods]) => sum + pods, 0),
      cause,
      outages: harms.flatMap((harm) => (harm.kind === "objective" ? [] : { kind: harm.kind, of: harm.of })),
    },
  };
}

/** The clusters outside the home site, if DNS prefers that site to them. */
export function standbyClusters(
  { clusters = [], network }: ScenarioSpec,
  homeSite: string,
  home: readonly string[],
): string[] {
  const isAtHome = (place: string): boolean => place === homeSite || home.includes(place);
  const atHome = clusters.flatMap(({ name, centres }) => (centres.some(isAtHome) ? name : []));
  const prefersHome = network?.entryPoints?.some((entry) => {
    const [first = ""] = ("prefer" in entry && entry.prefer) || [];
    return isAtHome(first) || atHome.includes(first);
  });
  return prefersHome ? clusters.flatMap(({ name }) => (atHome.includes(name) ? [] : name)) : [];
}

/** The part of the Deployments' CPU requests that has a node. The sum of the free capacity ignores how pods pack. */
function scheduledFraction({ objects }: Model, pending: readonly PodRow[]): number {
  let [requested, waiting] = [0, 0];
  for (const one of objects.filter(isScalable).filter(({ kind }) => kind === "Deployment")) {
    const cpu = one.template.spec.containers.reduce(
      (sum, { resources }) => sum + Number(resources.requests.cpu ?? 0n),
      0,
    );
    const pods = pending.filter(({ workload }) => workload === subjectOf(one)).length;
    // An autoscaler can have more pods than the manifest.
    requested += cpu * Math.max(one.replicas, pods);
    waiting += cpu * pods;
  }
  return requested === 0 ? 1 : 1 - waiting / requested;
}
