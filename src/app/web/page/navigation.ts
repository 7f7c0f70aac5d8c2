/** Turns what the user does in a view into the next address. */
import type { TextFile } from "../../../kube/read/texts.ts";
import { type Change, editOf, timeOf } from "../changes.ts";
import type { RunChoice } from "../messages.ts";
import { MAIN_EXAMPLE } from "../opening.ts";
import { type Address, HOME } from "./address.ts";
import { editableOf } from "./editable.ts";
import { NEW_STUDY } from "./inputs.ts";
import { byPath } from "./load-study.ts";
import { type Session, shownPlayback, trialOf, type View } from "./session.ts";
import type { Cursor, Tab } from "./use-address.ts";
import type { Shown } from "./use-view.ts";
import type { Work } from "./work.ts";

export interface Navigation {
  /** The selected time, zoom and element of the view. */
  readonly cursor: { current: Cursor };
  /** Goes to another view of the same experiment, at the same time and selection. */
  go(patch: Partial<Address>): void;
  /** Goes to another experiment of the same files. Changes, settings and the selection are left behind. */
  open(patch: Partial<Address>): void;
  change(change: Change): void;
  readonly canUndo: () => boolean;
  /** Takes back the last edit, and shows the view in which it was made. */
  undo(): void;
  /** The user has downloaded the files of the view. */
  readonly markSaved: () => void;
  choose(choice: RunChoice): void;
  /** `edited` holds the new text of each of the view's files that differs. */
  edit(of: View, edited: readonly TextFile[]): void;
  /** The time at which a change would take effect, or undefined if no time before the end of a run is selected. */
  changeSeconds(): number | undefined;
}

export function navigationOf(
  session: Session,
  { address, view }: Shown,
  cursor: { current: Cursor },
  tab: Tab,
  work: Work,
): Navigation {
  const navigate = (to: Address): void => tab.continue(work, to);
  const playback = shownPlayback(view);
  const { files } = address;
  const scenario = files === "" ? address.scenario || MAIN_EXAMPLE : "";
  const { runs } = view.kind === "experiment" ? view.choice : address;
  const go = (patch: Partial<Address>): void => {
    const continuesRun = address.continuesRun && patch.run === undefined && patch.changes === undefined;
    navigate({ ...address, scenario, runs, continuesRun, ...(playback && cursor.current), ...patch });
  };
  const replay = view.kind === "experiment" ? view.result.replay : undefined;
  const shownRun = replay?.run.playback.replication ?? address.run;
  // The worst run may be another one after a change, but the user wants to see this one continue differently. Without a
  // selection, the side panel shows the difference.
  const addChanges = (added: readonly Change[], seconds: number | null = null): void =>
    go({
      changes: [...address.changes, ...added],
      search: null,
      seconds,
      zoom: null,
      select: "",
      ...(added.some(({ kind }) => kind === "patch") ? { run: null } : { run: shownRun, continuesRun: true }),
    });
  return {
    cursor,
    go,
    open: (patch) => openExperiment(session, tab, work, { ...HOME, scenario, files, ...patch }),
    change: (change) => addChanges([change], timeOf(change)),
    markSaved: () => work.markSaved(),
    canUndo: () => work.canUndo,
    undo() {
      work.undo();
      const { files, sites, changes, file, layouts, step } = work.address;
      const isInPlace = files === address.files && step === address.step && file === address.file;
      if (isInPlace) go({ sites, changes, layouts, search: null });
      else navigate({ ...work.address, search: null });
    },
    choose: ({ policies, horizon, runs }) =>
      go({ policies, horizon, runs, search: null, run: null, seconds: null, zoom: null }),
    edit(of, edited) {
      if (of.kind === "check" || of.kind === "step" || (of.kind === "failed" && of.isOfInput)) {
        const kept = of.files.filter((file) => !edited.some(({ path }) => path === file.path));
        const after = [...kept, ...edited].sort(byPath);
        if (of.kind === "step") {
          work.edit({ typed: { ...work.state.typed, sources: after } });
          navigate(address);
          // The finding that is shown may not exist after the edit.
        } else tab.start({ ...(of.kind === "check" ? HOME : address), files: session.inputs.add(after) });
      } else {
        const before = editableOf(of).files;
        const textOf = (path: string): string => before.find((file) => file.path === path)?.text ?? "";
        addChanges(edited.flatMap(({ path, text }) => editOf(path, textOf(path), text) ?? []));
      }
    },
    changeSeconds: () => playback && changeSecondsOf(cursor.current.seconds ?? 0, playback.endSeconds),
  };
}

/** All scenarios of a generated study share its state. Any other experiment has its own, to which Back returns. */
export function openExperiment(session: Session, tab: Tab, work: Work, address: Address): void {
  if ([work.address, address].every((shown) => session.studyOf(shown)?.recipe)) tab.continue(work, address);
  else tab.start(address);
}

/** Whole seconds are easy to read in the scenario file. */
export function changeSecondsOf(seconds: number, endSeconds: number): number | undefined {
  const whole = Math.max(1, Math.round(seconds));
  return whole < endSeconds ? whole : undefined;
}

/**
 * The address for newly opened files. If the current address refers to the same files, as after a reload, it stays.
 * If it names neither files nor an example, such as `#runs=1`, its settings apply to the files.
 */
export function addressOfFiles(files: string, current: Address): Address {
  if (current.files === files) return current;
  const { policies, horizon, runs, eachFailure } =
    current.files === "" && current.scenario === "" ? current : HOME;
  return { ...HOME, files, policies, horizon, runs, eachFailure };
}

/** The settings of an address such as `#runs=1` apply to a new study too. */
export function addressOfNewStudy(current: Address): Address {
  return { ...addressOfFiles(NEW_STUDY, current), sites: [], step: null };
}

/** Like another experiment of the same files, a comparison starts without changes. It keeps the number of runs, and "Each failure". */
export function addressOfLayouts(
  layouts: readonly string[],
  { files, sites, changes, runs, eachFailure }: Address,
  isGenerated: boolean,
): Address {
  // The layouts of a generated study extend it, and the user's own values exist only as changes.
  const study = isGenerated && { sites, changes };
  return { ...HOME, ...study, files, layouts, runs, eachFailure: eachFailure || null };
}

export function titleOf(view: View): string | undefined {
  if (view.kind === "failed" || view.kind === "step") return undefined;
  if (view.origin.kind === "example") return view.origin.example.title;
  if (view.kind === "check") return view.checked.report.name;
  return (trialOf(view)?.check.checked ?? view.result).report.name;
}
