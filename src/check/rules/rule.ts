/** What a rule of `seatrial check` consists of. Each rule is one file in this folder and one entry of `list.ts`. */
import type { Figures, Severity } from "../../base/check/result.ts";
import type { PodDisruptionBudget } from "../../kube/api/disruptions.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Service } from "../../kube/api/services.ts";
import type { PodIndex } from "../../kube/rules/pod-index.ts";
import type { ServiceClients } from "../../kube/rules/service-clients.ts";
import type { OutageDiagnosis } from "../../outages/diagnosis/types.ts";
import type { RemedyCombination } from "../../remedies/workloads/candidates.ts";
import type { Remedy } from "../../remedies/workloads/remedy.ts";
import type { Dependents } from "../dependents.ts";
import type { TitleParts } from "../titles.ts";
import type { StartingPlacement } from "../trials/placement.ts";
import type { TimedTrial } from "../trials/plans.ts";
import type { TrialSetup, TrialTarget } from "../trials/setup.ts";
import type { Simulator, TrialRun } from "../trials/simulator.ts";
import type { Defect, Observation, Symptom, Weakness } from "../trials/types.ts";
import type { CheckObjective } from "../types.ts";

export interface Rule {
  /** What the rule finds, as a noun phrase. */
  readonly summary: string;
  /** The pages in docs/rules and the help in SARIF files are generated from it. */
  readonly help: RuleHelp;
  readonly detect: AtLeastOne<Detection>;
  /** The first line of a finding, as a sentence without its full stop. */
  readonly title: (parts: TitleParts) => string;
  readonly treatment: Treatment;
  /**
   * The treatment if a ResourceQuota is to blame. A quota counts pods and their requests, so neither other placement
   * rules nor more nodes get a pod past it.
   */
  readonly treatmentOverQuota?: Treatment;
  /** The treatment if the finding's object is the workload itself. */
  readonly treatmentOfWorkload?: Treatment;
  /** The result of a fix that no trial measures, as a clause. */
  readonly resolvedText?: string;
  /** The result of any other fix, given the clause that says what happens to the requests. */
  readonly resultText?: (requests: string, figures: Figures) => string;
  /** Only some placements may have the weakness, so the check tries others and says how likely it is. */
  readonly dependsOnPlacement?: true;
  /** The manifests decide which zone or node matters, so the title names it even if the placement was sampled. */
  readonly concernsOnePlace?: true;
  /** The weakness holds up a drain, a rollout or a replacement. Requests that fail meanwhile have another cause. */
  readonly isStall?: true;
  /** The old pod must stop before its successor starts, so a short outage is the price of a rollout that finishes. */
  readonly needsOutageToRollOut?: true;
  /** It occurs on every placement, but is not reported beside an outage of its severity. */
  readonly isMaskedByOutages?: true;
  /** No change to the manifests causes the weakness, so it never rules out a fix. */
  readonly isCausedByClients?: true;
  /** Nearly every Service has this weakness, so one line counts them. It continues "12 Services". */
  readonly hintText?: string;
  /** What the report's matrix shows instead of figures, for a finding that is read from the manifests. */
  readonly harmLabel?: string;
}

export interface RuleHelp {
  /** What happens and why, as Markdown. GitHub accepts at most 1,000 characters. */
  readonly description: string;
  /** What to change, as Markdown. */
  readonly remedy: string;
  /** A fragment of YAML that shows the remedy. */
  readonly example?: string;
}

/** Where a rule looks for its weakness. */
export interface Detection {
  /**
   * Claims an outage for this rule, and says what is weak. The length of the outage decides the severity. Its stages
   * are added to the explanation, and the diagnosis supplies the field unless the rule names one.
   */
  readonly outage?: (impact: Outage) => Explanation | undefined;
  /** Finds what else a trial shows about a Service or workload. */
  readonly inTrial?: (impact: Impact, isOutage: boolean) => readonly Rated[];
  /** Explains what the loss of a zone or node does to the whole cluster. Only the first such rule counts. */
  readonly inCluster?: (impact: ClusterImpact) => ClusterFinding | undefined;
  /** Finds what is wrong without any failure. */
  readonly atStart?: (setup: TrialSetup) => readonly Detected<Symptom>[];
  /** The same on a placement that the rule simulates itself. Sampled placements then only give warnings. */
  readonly atUnluckyStart?: (setup: TrialSetup, simulator: Simulator) => readonly Detected<Symptom>[];
  /** Finds what only a trial with other clients shows. The rule runs it itself, on the best placement. */
  readonly inOwnTrials?: (
    setup: TrialSetup,
    simulator: Simulator,
    placement: StartingPlacement,
  ) => readonly Detected<Symptom>[];
  /** Finds what the manifests show by themselves, and no trial would. */
  readonly inManifests?: (input: Inspection) => readonly Detected<Defect>[];
  /** Runs after all trials, and sees what the other rules found in them. */
  readonly inOutcomes?: (outcomes: AllOutcomes) => readonly Detected<Symptom>[];
}

type AtLeastOne<Fields> = Fields & { [Key in keyof Fields]-?: Required<Pick<Fields, Key>> }[keyof Fields];

/** A rule does not repeat its own name. */
export type Detected<Found> = Omit<Found, "rule">;

export type Rated = Detected<Weakness>;

export type Explanation = Omit<Rated, "severity">;

export function rated(severity: Severity, explanation: Explanation | undefined): Rated[] {
  return explanation === undefined ? [] : [{ ...explanation, severity }];
}

/** What one trial did to one target. */
export interface Impact {
  readonly setup: TrialSetup;
  readonly run: TrialRun;
  readonly timed: TimedTrial;
  readonly target: TrialTarget;
  readonly figures: Figures;
}

/** A trial that took its target down. */
export interface Outage extends Impact {
  readonly diagnosis: OutageDiagnosis | undefined;
}

/** What one trial did to all targets. */
export interface ClusterImpact extends Pick<Impact, "setup" | "run" | "timed"> {
  readonly outcomes: readonly Pick<Impact, "target" | "figures">[];
}

export type ClusterFinding = Pick<Symptom, "severity" | "why" | "figures" | "alsoDown">;

export interface Inspection {
  readonly objects: readonly KubernetesObject[];
  /** The objects as they were read, which also have the pods whose nodes are missing. */
  readonly given: readonly KubernetesObject[];
  readonly isSnapshot: boolean;
  readonly index: PodIndex;
  readonly services: readonly Service[];
  readonly clientsOf: (service: Service) => ServiceClients | undefined;
  /** The budgets that the user wrote, except those that a trial already blames for an outage. */
  readonly budgets: readonly PodDisruptionBudget[];
  /** True if a source of manifests, such as the dependency of a chart, could not be rendered. */
  readonly lacksSources: boolean;
}

export interface AllOutcomes {
  readonly observations: readonly Observation[];
  readonly symptoms: readonly Symptom[];
  readonly objectives: readonly CheckObjective[];
  readonly withDependents: Dependents;
}

/** The remedies for a rule, from the smallest change to the largest. */
export interface Treatment {
  /** A candidate counts only if it removes the finding. */
  readonly candidates: readonly RemedyCombination[];
  /** It only reduces the harm. It is the fix if no candidate counts. */
  readonly mitigation?: Remedy;
  /** Simulates the mitigation even next to a fix, which is only worth it if the fix costs resources. */
  readonly offersAlternative?: true;
  /**
   * What a remedy changes: the workloads of the affected Services, or the operator among the finding's workloads.
   * By default it is tried on the first workload that it applies to, and then on all.
   */
  readonly changes?: "affected" | "operator";
  /** The most spare nodes per zone that are tried if no change to the manifests helps. */
  readonly spareNodesMax?: number;
  /** What to do if there is no fix, as a full sentence. */
  readonly advice: string;
}
