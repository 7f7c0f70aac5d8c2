/** Settings that replace those of an input file. The names are those of the command-line flags. */

import type { FailureClass } from "../../base/failures/failure-selectors.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { Micros } from "../../base/units/time.ts";
import type { KubernetesVersion } from "../../kube/api/version.ts";
import type { NodePoolCount } from "../../scenario/compile/topology.ts";

export interface ScenarioOptions {
  /** Fails instead of warning if the manifests have something that is not simulated. */
  readonly strict?: boolean;
  /** Policy names, policy files or scheduler configurations. The first is the baseline. */
  readonly policy?: readonly string[];
  readonly kubernetesVersion?: KubernetesVersion;
  readonly seed?: string;
  readonly replications?: number;
  readonly horizon?: Micros;
  readonly warmUp?: Micros;
  /** The metric that answers the question. The scenario's own `primary` then counts as the first of `also`. */
  readonly primary?: MetricRef;
  /** The folder that holds the trace files. */
  readonly traces?: string;
  /**
   * Replaces the scenario's failures with the loss of each node, rack, centre, site and link, and the isolation of each
   * centre. `replications` then counts the runs of each failure.
   */
  readonly eachFailure?: boolean;
  /** Runs only the failure with this name: one of the scenario, or a standard one. The answer is then no PASS. */
  readonly failure?: string;
  /** If false, only the scenario's own runs are judged, and the answer is no PASS. Default: true. */
  readonly challenge?: boolean;
  /** A risk then gives exit code 1, and the challenge searches for risks even after a FAIL. */
  readonly failOnRisk?: boolean;
  /** With `eachFailure`: gives the published rates to the failures for which the scenario has none. */
  readonly publishedRates?: boolean;
  /** Checks every invariant after every event. */
  readonly check?: boolean;
  /**
   * Makes the scheduler use its unoptimised reference implementation, which checks the nodes one by one,
   * instead of its fast paths.
   */
  readonly referenceScan?: boolean;
}

export interface ExperimentInputOptions extends ScenarioOptions {
  /** Node counts that replace the scenario's, at most one for each pool. */
  readonly nodes?: readonly NodePoolCount[];
  /** Runs only this replication. */
  readonly replication?: number;
  /** The replication whose timeline is written to events.csv. */
  readonly events?: number;
  /** Whether a scenario's runs are recorded for the report's replay. By default they are, except for a job log. */
  readonly playback?: boolean;
  /** Also simulates the remedies for the diagnosed causes. It needs a scenario with failures, and one policy. */
  readonly tryFixes?: boolean;
  /** Lets the patch of `tryFixes` have the changes that the manifests speak against. */
  readonly unsafeFixes?: boolean;
  /** Also finds the value of each input at which a met objective is first missed. It needs the same. */
  readonly margins?: boolean;
  /**
   * Adds replications until each difference in the primary metric is clear, or its confidence interval has a
   * half-width of at most this fraction of the baseline's mean.
   */
  readonly until?: number;
  /** In a comparison of policies: also plans the nodes that each needs to survive any one such loss. */
  readonly survive?: readonly Extract<
    FailureClass,
    `any${"Node" | "Rack" | "Centre" | "Site" | "Cluster"}`
  >[];
  /** With `survive`: the number of nodes that are drained for maintenance when the loss happens. */
  readonly drained?: number;
  /** Runs only this variant of a study. */
  readonly variant?: number;
  /**
   * Applies when several scenarios are compared as layouts. If true, each scenario's objectives are evaluated
   * under each of its failures.
   */
  readonly objectives?: boolean;
}
