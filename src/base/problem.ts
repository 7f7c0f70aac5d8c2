/**
 * A problem is something wrong in the user's input, or left out of it. A reader records it once, and the message on the
 * standard error, the reason of a verdict and the list of what a check has not covered all derive from that value.
 * `kube/read/problems.ts` collects and formats problems.
 */
import type { GapCategory, Standing } from "./inventory.ts";
import type { WarningKind } from "./warnings.ts";

export type Severity = "error" | "warning";

/** An error or a warning about an input file. The kind of a warning says what it means for the verdict (warnings.ts). */
export type Problem = ProblemFacts &
  (
    | { readonly severity: "error"; readonly warning?: WarningKind }
    | { readonly severity: Severity; readonly warning: WarningKind }
  );

export interface ProblemFacts {
  /** The file's path, as the user wrote it. */
  readonly file: string;
  /** The line number, counted from 1. */
  readonly line?: number;
  /** The column, counted from 1. */
  readonly column?: number;
  /** The path of the field in the document, such as `spec.replicas`, or "" for the whole document. */
  readonly path: string;
  /** The offending value, shown after the message as "got …". It is omitted if there is no value. */
  readonly value?: unknown;
  /** A clause without a full stop, such as "expected a whole number of at least 0". */
  readonly message: string;
  /** A likely correction, which is shown as `did you mean "…"?`. */
  readonly suggestion?: string;
  /**
   * The message for the editor of a table, which shows it beside its cell and has neither lines nor flags. It is "" if the
   * editor shows the same fact by other means.
   */
  readonly inEditor?: string;
  /** True if the problem is that a required field is absent. */
  readonly isMissing?: true;
  /** Set on the error about a byte that could not be decoded. */
  readonly isUndecoded?: true;
  /** Set on a warning that is a doubt about only a part of the scenario. */
  readonly doubt?: DoubtedPart;
  /** `Problems` sets it on the kinds of warning that turn every PASS into a WARN. */
  readonly isUnmodelled?: true;
  /** Set beside `isUnmodelled` if it can reach no objective. Only `--strict` then counts it. */
  readonly isOffPath?: true;
  /** The mechanism that is not simulated, such as "KEDA's triggers", if the verdict names it. */
  readonly topic?: string;
  /** Set beside `isUnmodelled` if a drill has missed an objective. That measurement outweighs the simulated results. */
  readonly isMiss?: true;
  /** Set beside `isUnmodelled` if `--strict` accepts the input all the same. */
  readonly passesStrict?: true;
  /** Set on the warning that counts the objects which cannot affect a simulation. */
  readonly ignoredKinds?: readonly string[];
  /** The objects or files that a warning stands for. The warning is printed once, whereas a check lists each of them. */
  readonly omissions?: readonly Omission[];
  /** Set on a warning about invalid input that does not stop the command. `--strict` makes it an error. */
  readonly isTolerated?: true;
  /** Set on a warning about a value that kube-scheduler refuses. `seatrial validate` makes it an error. */
  readonly stopsScheduler?: true;
  /** Set on the warning about pods for whose `schedulerName` the policy has no profile. */
  readonly isUnknownScheduler?: true;
  /** Set if an isolation rule names workloads that do not exist. Another cluster may have them. */
  readonly isOfAbsentWorkload?: true;
  /** Set on the warning about objects that were given the namespace of their Helm release. */
  readonly isOfReleaseNamespace?: true;
  readonly severity: Severity;
}

export interface MissingObject {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** Set if only this entry of a ConfigMap or Secret is missing. */
  readonly key?: string;
}

export interface DoubtedPart {
  /** The workloads or Services whose objectives it can decide. The default is all of them. */
  readonly subjects?: readonly string[];
  /** Names what the warning is about, if that is not its subjects, such as "the scheduler plugin Coscheduling". */
  readonly about?: string;
  /** One way to settle it, if its kind has several causes. It is in the imperative and has no full stop. */
  readonly step?: string;
  /** The names of the clusters that it is about. The default is all of them. */
  readonly clusters?: readonly string[];
  /** What they lack, such as "Secret shop/db". */
  readonly lacks?: string;
  /** The objects that `lacks` names, if pods need them. */
  readonly missing?: readonly MissingObject[];
  /** The cloud provider of a load balancer that is not simulated. */
  readonly provider?: string;
}

/** Returns the severity of a warning of this kind, or that of an error if there is none. */
export function severityFor(warning: WarningKind | undefined) {
  return warning === undefined
    ? ({ severity: "error" } as const)
    : ({ severity: "warning", warning } as const);
}

/** An error or a warning: a problem in a file, or a finished line about a flag or the command as a whole. */
export type InputMessage = Problem | string;

/**
 * - `source`: a file or folder that was not read, or an object that stands for manifests, such as a HelmRelease.
 * - `feature`: an object or a field whose effect is not simulated, such as a mesh or an unknown custom resource.
 */
export type OmissionType = "service" | "workload" | "source" | "feature";

/**
 * A problem that names the part of the input which is left out, wholly or partly. Its message is a clause about that
 * subject, such as "its selector matches no workload". Its file is "" if no manifest describes the subject.
 */
export interface Omission extends ProblemFacts {
  readonly warning: WarningKind;
  readonly type: OmissionType;
  /** `kind/namespace/name` with the kind in lower case, or the path of a file or folder. */
  readonly subject: string;
  /** The kind as written in the manifest, such as `HelmRelease`. A file or folder has none. */
  readonly kind?: string;
  /** False if a check of it could not change the verdict, as for an ExternalName Service. Any other makes PASS a WARN. */
  readonly affectsVerdict: boolean;
  /** Why a gap does not affect the verdict. Without it, an omission that does not is harmless. */
  readonly standing?: Exclude<Standing, "deciding" | "harmless">;
  /** Set if only this field or annotation of the subject is left out. */
  readonly key?: string;
  /** One way to settle it, in the imperative and without a full stop. */
  readonly remedy?: string;
  /** Set for an object that is probably a store. */
  readonly holdsData?: true;
  /** Without it, the category follows from the other facts. */
  readonly category?: GapCategory;
  /** The product of a store that is missing. */
  readonly product?: string;
  /** The Service of a simulated store to which an unknown address may lead. */
  readonly candidate?: string;
  /** The name of the chart, if the subject stands for one of which nothing is rendered. */
  readonly absentChart?: string;
  /** The workloads that a Service selects. */
  readonly backends?: readonly string[];
  /** Set for a chart's values that are named after production, if nothing else that was rendered from the chart is. */
  readonly isOfProduction?: true;
  /** Set if nothing at all was simulated in the subject's environment. */
  readonly isOfSkippedEnvironment?: true;
}

/** An omission is a warning about its whole subject, so it has no path. */
export function newOmission(
  facts: Omit<Omission, "file" | "path" | "severity" | "warning"> & { readonly file?: string },
): Omission {
  return { file: "", ...facts, path: "", severity: "warning", warning: "otherCommand" };
}

/** Returns an empty object if no manifest describes the subject. A source always has a path, which can be "". */
export function omissionPlace({ type, file, line }: Omission): { file?: string; line?: number } {
  if (line !== undefined) return { file, line };
  return file === "" && type !== "source" ? {} : { file };
}

/** Selects the problems that qualify a verdict. */
export function unmodelledAmong(problems: readonly Problem[]): Problem[] {
  return problems.filter(({ isUnmodelled, isOffPath }) => isUnmodelled && !isOffPath).map(withoutRemedy);
}

/** The warning about a source ends with its remedy, which a verdict states separately. */
function withoutRemedy(problem: Problem): Problem {
  const source = problem.omissions?.find(({ type, remedy }) => type === "source" && remedy !== undefined);
  const start = source === undefined ? -1 : problem.message.indexOf(`${source.message}; `);
  if (source === undefined || start < 0) return problem;
  return { ...problem, message: problem.message.slice(0, start + source.message.length) };
}

/** Stored results name files without their folders, so that they do not depend on where they were made. */
export function withoutFolder(problem: Problem): Problem {
  return { ...problem, file: problem.file.replace(/^.*[/\\]/, "") };
}
