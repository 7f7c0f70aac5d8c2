/** Opens the journal of a results folder: a new one, or that of a stopped experiment with the same inputs. */
import { quoted } from "../../base/shell-word.ts";
import { VERSION } from "../../base/version.ts";
import { BadInput } from "../input/bad-input.ts";
import { isSystemError } from "../results/system-errors.ts";
import { FileJournal } from "../runner/journal.ts";
import { journalFolder, journalHead, removeJournal, setJournalAside } from "../runner/journal-folder.ts";
import type { RunnerOptions } from "../runner/runner.ts";
import { headDifferences, otherVersionOf } from "./head.ts";
import type { ExperimentHead } from "./kind.ts";
import { finishedHead } from "./shards.ts";

interface Journalling {
  readonly resume: boolean;
  readonly keepOnDisk: boolean;
  readonly onWarning: RunnerOptions["onWarning"];
  /** Called if the journal of a stopped experiment is moved. The default is `onWarning`. */
  readonly onSetAside?: RunnerOptions["onWarning"];
}

export function openJournal<Result>(
  folder: string,
  head: ExperimentHead,
  { resume, keepOnDisk, onWarning, onSetAside = onWarning }: Journalling,
): FileJournal<Result> {
  if (!resume) keepStoppedRuns(folder, onSetAside);
  return new FileJournal<Result>(folder, head, {
    resume: resume && canResume(folder, head, onWarning),
    keepOnDisk,
    onUnwritable: (reason) =>
      onWarning?.(`warning: this experiment cannot be resumed if it stops: ${reason}`),
  });
}

/** A new journal replaces the one in the folder, whose runs may have taken hours. */
function keepStoppedRuns(folder: string, notify: RunnerOptions["onWarning"]): void {
  try {
    const aside = setJournalAside(folder);
    if (aside === undefined) return;
    const { seatrial = VERSION } = (journalHead(aside) ?? {}) as Partial<ExperimentHead>;
    const version = seatrial === VERSION ? "" : ` in Seatrial ${seatrial}`;
    notify?.(
      `warning: the journal of a stopped experiment was set aside; to continue it, repeat its command${version} with --resume --out ${quoted(aside)}, or else delete that folder`,
    );
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw new BadInput([
      `${journalFolder(folder)}: the journal of a stopped experiment could not be set aside (${error.message}); continue it with --resume, or choose another folder with --out`,
    ]);
  }
}

/** Whether the folder has a journal to continue. Throws {@link BadInput} if the journal is from different inputs. */
function canResume(folder: string, head: ExperimentHead, onWarning: RunnerOptions["onWarning"]): boolean {
  const found = journalHead(folder);
  // Another version may simulate any run differently, and may describe the same inputs differently. None of its
  // runs is kept, so its inputs do not have to match.
  const version = otherVersionOf(found ?? finishedHead(folder), head);
  if (version !== undefined) {
    onWarning?.(
      `warning: the runs in ${folder} are from Seatrial ${version}; version ${head.seatrial} may give different results, so all runs are repeated`,
    );
    return false;
  }
  if (found === undefined) return false;
  const differences = headDifferences(found, head);
  if (differences.length === 0) return true;
  throw new BadInput([
    `--resume: ${folder} holds the runs of another experiment or of different inputs (changed: ${differences.join(", ")}); undo the change, or leave out --resume to start again`,
  ]);
}

export function discardJournal(folder: string, onWarning: RunnerOptions["onWarning"]): void {
  try {
    removeJournal(folder);
  } catch (error) {
    if (!isSystemError(error)) throw error;
    onWarning?.(`warning: ${journalFolder(folder)} could not be removed: ${error.message}`);
  }
}
