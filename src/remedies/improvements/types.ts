/** The result of `--try-fixes`, as plain data. Times are in seconds. */

import type { Fix } from "../../base/check/result.ts";
import type { OutageEnd } from "../../base/metrics/outage-ends.ts";
import type { BlockedOperation, Operation } from "../../base/operations.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { RecoveryTable } from "../../outages/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { Question } from "../safety.ts";

/** One field to change. A new object has an empty `path`, and a value that may hold a credential is `***`. */
export interface FieldEdit {
  /** Relative to the scenario's folder. */
  readonly file: string;
  /** The line of the field, or of its nearest parent if the file does not have it yet. */
  readonly line: number;
  /** The kind and name of the object that has the field, such as `Deployment web`. It is null for the scenario. */
  readonly object: string | null;
  readonly path: YamlPath;
  /** It is null if the field is not written. */
  readonly from: unknown;
  /** It is null if the field must be removed. */
  readonly to: unknown;
  /** Set if it only describes the result of work by hand to the simulator. It is then not meant for the user's files. */
  readonly isWorkByHand?: true;
}

export interface DescribedEdit extends FieldEdit {
  /** Why it is not in the patch, as a clause. */
  readonly reason: string;
}

/** `objective` is 1 if it is missed, and `manualAction` is 1 if it is or may be needed. */
export type Measure =
  "objective" | "rto" | "rpo" | "manualAction" | "noQuorum" | "yearlyDowntime" | "writeLatency";

/** Lower is better. `censored` and `end` mean the same as in the recovery table. */
export interface Level {
  readonly value: number;
  readonly censored?: boolean;
  readonly end?: OutageEnd;
  /** Set on the RTO of a Service that was down before the failure. */
  readonly wasDown?: true;
}

/** A value that a change clearly alters. */
export interface Effect {
  readonly measure: Measure;
  /** It is null for a value that belongs to no single failure. */
  readonly failure: string | null;
  readonly of: string;
  /** The metric of an objective. */
  readonly metric?: string;
  readonly before: Level;
  readonly after: Level;
}

/** One or more changes that were simulated together. */
export interface Improvement {
  /** A phrase for each change, such as `replicas 1 -> 2 for shop/web`. */
  readonly changes: readonly string[];
  readonly edits: readonly FieldEdit[];
  /** The objectives that are still missed, counted once for each failure and subject. */
  readonly missed: number;
  /** In both lists, the most important effect comes first. */
  readonly better: readonly Effect[];
  readonly worse: readonly Effect[];
  readonly cost: Fix["cost"] & { readonly etcdMembers: number };
  /** The risks, costs and open questions that are not simulated, in full sentences. */
  readonly caveats: readonly string[];
  /** What in the manifests speaks against the changes, in full sentences. It is absent if nothing does. */
  readonly objections?: readonly string[];
  /** The table that `seatrial run` gives after the edits. */
  readonly recovery: RecoveryTable;
}

export interface UnhelpfulChange extends Pick<Improvement, "changes" | "better" | "worse"> {
  /** Set if it was rejected because of this operation. */
  readonly blocks?: BlockedOperation;
  /** Set if it was left out because the manifests speak against it. */
  readonly isUnsafe?: true;
  /** Set if the search was stopped before it had decided about the change. */
  readonly isUnfinished?: true;
  /** Set if the change was simulated only under some failures because it did not help there. */
  readonly screened?: {
    readonly failures: readonly string[];
    /** It is empty, because each change is compared with the original files. */
    readonly against: readonly string[];
  };
}

/** One change of a solution. */
export interface SolutionChange {
  /** Such as `shop/web: replicas 1 -> 2`. */
  readonly text: string;
  /** There is at least one. */
  readonly edits: readonly FieldEdit[];
  /** What it costs besides pods and nodes, in full sentences. The main cost comes first. */
  readonly costs: readonly string[];
  /** What the owner must answer first. One with an objection is there only with `--unsafe-fixes`. */
  readonly questions: readonly Question[];
  /** What a person must do besides applying the edited files, as imperative sentences. */
  readonly manualSteps: readonly string[];
  /** Set if it is made only because the other changes would block this operation. */
  readonly unblocks?: Operation;
  /** A value that Seatrial had to choose, as a clause. */
  readonly assumes?: string;
  /** Set if no patch can make it, or if it is valid and harmless only together with such a change. fixed.yaml has it. */
  readonly isWorkByHand?: true;
  /** Set if it is work by hand because no value or overlay can make it. It names the template, in full sentences. */
  readonly whyByHand?: string;
  /** For work by hand: what is changed, such as `shop/db`, if it is one object. */
  readonly of?: string;
  /** For work by hand: the result of all the other changes. It is absent if they are invalid without this one. */
  readonly without?: ResultWithoutChange;
  /** Its share of the solution's `price`. It is null if it adds machines that have no price. Only a solution's changes have it. */
  readonly price?: number | null;
  /** The patch of only this change and those that it `needs`, without the user's comments. It is absent unless that patch has all their edits. */
  readonly patch?: string;
  /** The indices of the other changes without which it cannot be written. */
  readonly needs?: readonly number[];
  /** Set if its last edit replaces `busy` with `cpu`, so that other replicas have the same total work. */
  readonly restatesLoad?: true;
}

export interface ResultWithoutChange {
  readonly label: string;
  /** The main value that the change improves, without it and with it. */
  readonly gain?: Effect;
}

/** What `--unsafe-fixes` would add. */
export interface UnsafeAlternative extends Pick<Solution, "label" | "meetsObjectives" | "isConfirmed"> {
  /** Only those that the manifests speak against. */
  readonly changes: readonly SolutionChange[];
}

/** The changes that give a PASS, or else those that come nearest. They are the first of the helpful improvements. */
export interface Solution {
  /** That of the full assessment with the changes. It is `MET` if the input gets no challenge. */
  readonly label: string;
  /** Whether nothing is missed or at risk with them, even if another reason leaves a WARN. */
  readonly meetsObjectives: boolean;
  /** False if another seed misses an objective that the changes meet with the scenario's own. They are then not recommended. */
  readonly isConfirmed: boolean;
  readonly changes: readonly SolutionChange[];
  /** The rise of the monthly price. It is null if machines are added that have no price. */
  readonly price: number | null;
  readonly currency: string;
  /** What each objective reaches with the changes, such as `45s`. */
  readonly reached: readonly {
    readonly objective: Objective;
    readonly label: string;
    readonly value: string;
  }[];
  /** Set if fixes.patch was written. Without lines of context, `git apply` needs `--unidiff-zero`. `directory` is where its paths start. */
  readonly patch?: { readonly lacksContext: boolean; readonly directory?: string };
  /** Set if some changes are work by hand, and the patch has the others. It is the result with only those. */
  readonly patchAlone?: Pick<Solution, "label" | "reached">;
  /** Set if the patch also replaces `busy` with `cpu`, so that other replicas have the same total work. */
  readonly restatesLoad: boolean;
  /** What the patch leaves out. Unless this is empty, the patch alone is not the whole fix. */
  readonly byHand: readonly DescribedEdit[];
  /** Unless it passes: the verdict with the changes, its cause and its next step, in full sentences. */
  readonly remaining: readonly string[];
}

export interface Improvements {
  /** Set if the input misses or risks an objective, and a change helps. */
  readonly solution?: Solution;
  /** Set if changes that the manifests speak against do better, and were left out. */
  readonly unsafe?: UnsafeAlternative;
  /** The changes for what is still missed that were rejected because they block an operation. They are among `unhelpful`. */
  readonly rejected: readonly (Pick<Improvement, "changes"> & { readonly blocks: BlockedOperation })[];
  /** Why the remedies for what is still missed were not simulated, in full sentences. They are among `notTried`. */
  readonly obstacles: readonly string[];
  /** The objectives that are missed without a change, counted as in `Improvement`. */
  readonly missed: number;
  /** The changes that make something better. The best comes first. */
  readonly helpful: readonly Improvement[];
  /** The other changes that were simulated. One that helps is also here if it adds nothing to a simpler one. */
  readonly unhelpful: readonly UnhelpfulChange[];
  /** The failures that miss an objective with every change that was simulated. It is empty if the search was interrupted. */
  readonly unfixed: readonly string[];
  /** The last part of the path of each field that some simulated change edited, such as `trafficDistribution`. */
  readonly editedFields: readonly string[];
  /** Why a remedy for a diagnosed cause was not simulated, in full sentences. */
  readonly notTried: readonly string[];
  /** Why the search ended before it had tried everything, or null. */
  readonly stoppedBy: "limit" | "interrupt" | null;
}
