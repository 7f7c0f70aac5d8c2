/** Shows the state of a study as its steps, and leads from one to another. */
import { useEffect, useReducer, useRef } from "preact/hooks";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { RowCell } from "../study/messages.ts";
import type { ValueEntries } from "../values/messages.ts";
import { type SiteRow, siteRowsOf } from "../values/site-rows.ts";
import { STEPS, type Step, stepInAddress } from "./address.ts";
import type { Session } from "./session.ts";
import { STEP_FORM } from "./step.ts";
import type { Study } from "./study.ts";
import type { Location, Tab } from "./use-address.ts";
import type { Typed, WorkState } from "./work.ts";

export interface Steps extends Required<Typed>, Pick<WorkState, "losses"> {
  readonly study: Study;
  /** On the way forward, the current form first shows its errors, if it has any. */
  open(step: Step): void;
  /** The current form was submitted, and is valid. */
  onDone(): void;
  /** `field` identifies what the user is typing in. */
  onSources(sources: readonly TextFile[], field?: string, cell?: RowCell): void;
  onSites(sites: readonly SiteRow[], field?: string): void;
  onValues(values: ValueEntries, field?: string): void;
  dismissLosses(): void;
}

/** The form checks its entries again whenever they are another object. */
const NO_VALUES: ValueEntries = {};

/** Returns undefined unless the location shows a study. */
export function useSteps(session: Session, location: Location, tab: Tab): Steps | undefined {
  const { work, errors } = location;
  const [, redraw] = useReducer((count: number, _: undefined) => count + 1, 0);
  /** The step that the user has clicked, while the form checks its fields. */
  const wanted = useRef<Step>(undefined);
  useEffect(() => {
    wanted.current = undefined;
  }, [location]);
  const study = errors.length > 0 ? undefined : session.studyOf(work.address);
  if (study === undefined) return undefined;
  const { typed, losses } = work.state;
  const { sources = study.recipe?.sources ?? [], cells = [], values = NO_VALUES } = typed;
  const go = (step: Step): void => tab.continue(work, { ...work.address, step: stepInAddress(step) });
  const edit = (change: Typed, field: string | undefined): void => {
    wanted.current = undefined;
    work.edit({ typed: { ...work.state.typed, ...change } }, field);
    redraw(undefined);
  };
  return {
    ...{ study, sources, cells, values, losses },
    sites: typed.sites ?? siteRowsOf(study.recipe?.sites ?? []),
    open(step) {
      const form = document.getElementById(STEP_FORM);
      if (form instanceof HTMLFormElement && STEPS.indexOf(step) > STEPS.indexOf(study.step)) {
        wanted.current = step;
        form.requestSubmit();
      } else go(step);
    },
    onDone: () => go(wanted.current ?? STEPS[STEPS.indexOf(study.step) + 1] ?? "result"),
    onSources(edited, field, cell) {
      const others = (work.state.typed.cells ?? []).filter((other) => !isDeepEqual(other, cell));
      edit({ sources: edited, ...(cell && { cells: [...others, cell] }) }, field);
    },
    onSites: (sites, field) => edit({ sites }, field),
    onValues: (entries, field) => edit({ values: entries }, field),
    dismissLosses() {
      work.amend({ losses: [] });
      redraw(undefined);
    },
  };
}
