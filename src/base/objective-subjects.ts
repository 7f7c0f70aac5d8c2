/** Decides which subjects an objective bounds. */
import { parseSubject } from "./metrics/subject.ts";
import { namePattern } from "./name-pattern.ts";
import { listText, nameText } from "./words.ts";

export interface ObjectiveSubjects {
  readonly of: string;
  /** The subjects that `of` matches but that the objective leaves out, usually because they have their own. */
  readonly except?: readonly string[] | undefined;
}

/** Returns a test of whether the objective bounds a subject. */
export function boundedBy({ of, except = [] }: ObjectiveSubjects): (subject: string) => boolean {
  const pattern = namePattern(of);
  return (subject) => pattern.test(subject) && !except.includes(subject);
}

/**
 * Whether the objective bounds one of `subjects`, which are different views of one harm, such as a Service and its workloads.
 * An objective that leaves out all of those workloads does not bound their Service or the cluster either.
 */
export function boundsAny(objective: ObjectiveSubjects, subjects: readonly string[]): boolean {
  const workloads = subjects.filter((of) => !["service", "cluster"].includes(parseSubject(of).kind));
  const isLeftOut = workloads.length > 0 && workloads.every((of) => objective.except?.includes(of));
  return !isLeftOut && subjects.some(boundedBy(objective));
}

/** Follows the metric and its subject in the label of an objective. It is "" without exceptions. */
export function exceptionText(of: string, except: readonly string[] | undefined): string {
  if (except === undefined) return "";
  return of === "*" ? " of the others" : ` except ${listText(except.map(nameText))}`;
}
