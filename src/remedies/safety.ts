/**
 * Decides whether Seatrial may write a change, for `check`, `run`, `plan` and the web page alike.
 *
 * The simulation shows whether a change helps. It cannot show whether the application tolerates it, because it assumes that any
 * pod can run twice and on any node. Each remedy therefore asks its owner what it cannot read from the manifests, and objects if
 * these suggest that the answer is no.
 *
 * Take a second replica. For a web server with a readiness probe and rolling updates, it is safe. For a worker without any port,
 * the manifests show nothing, so it is uncertain. With `--leader-elect=false`, it is unsafe.
 *
 * Work by hand, such as replicating a database, is never written, whatever its questions (fixes/change-set.ts).
 */

/** What the owner must answer before a change is applied. */
export interface Question {
  /** One sentence, such as "Can two pods of shop/web run at once?". The change needs the answer yes. */
  readonly text: string;
  /** Why it is asked, and how the files can answer it, in full sentences. */
  readonly detail?: string | undefined;
  /** What in the manifests suggests that the change would break the application, lose its data or override a deliberate setting. */
  readonly objection?: string | undefined;
  /** True if the detail states the objection too. The released forms lack this key (released-questions.ts). */
  readonly isObjectionInDetail?: boolean;
}

export type Safety = "safe" | "uncertain" | "unsafe";

/** `check --fix` edits the user's `files` unseen. The `patch` of a run or a plan is reviewed, and carries its questions. */
export type Destination = "files" | "patch";

const WRITTEN_BY_DEFAULT: Readonly<Record<Destination, readonly Safety[]>> = {
  files: ["safe"],
  patch: ["safe", "uncertain"],
};

/** `unsafeFixes` is the flag `--unsafe-fixes`, with which the user answers every question with yes. */
export function mayWrite(
  questions: readonly Question[],
  destination: Destination,
  unsafeFixes = false,
): boolean {
  return unsafeFixes || WRITTEN_BY_DEFAULT[destination].includes(safetyOf(questions));
}

export function safetyOf(questions: readonly Question[]): Safety {
  if (questions.length === 0) return "safe";
  return questions.some(({ objection }) => objection !== undefined) ? "unsafe" : "uncertain";
}

/** Returns a question whose only detail is a sign in the manifests. `isAgainst` says whether that sign speaks against the change. */
export function questionFor(text: string, sign: string, isAgainst: boolean): Question {
  return { text, detail: sign, ...(isAgainst && { objection: sign, isObjectionInDetail: true }) };
}

/** Returns the question with its detail, in full sentences. */
export function questionText({ text, detail }: Question): string {
  return detail === undefined ? text : `${text} ${detail}`;
}

export function distinctQuestions(questions: readonly Question[]): Question[] {
  return [...new Map(questions.map((question) => [questionText(question), question])).values()];
}
