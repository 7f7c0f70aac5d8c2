/** Leads from one step of a study to another, and keeps what the user has typed into a step that they have not completed. */
import { useEffect, useRef, useState } from "preact/hooks";
import { isDeepEqual } from "../../../base/units/plain-data.js";
import type { TextFile } from "../../../kube/read/texts.js";
import type { Progress } from "../messages.js";
import type { Recipe } from "../study/messages.js";
import { type Address, FORM_STEPS, type FormStep, formatAddress, HOME, STEPS, type Step } from "./address.js";
import { askerOf, viewOfFailure } from "./load-failure.js";
import { byPath, revisedAddress } from "./load-study.js";
import type { ServicesDraft } from "./services-step.js";
import type { FailedView, Session } from "./session.js";
import type { SitesDraft } from "./sites-step.js";
import { STEP_FORM } from "./step.js";
import type { Study } from "./study.js";
import type { Location, Navigate } from "./use-address.js";
import type { ValuesDraft } from "./values-step.js";

interface Drafts {
  services?: ServicesDraft;
  sites?: SitesDraft;
  values?: ValuesDraft;
}

export interface Steps {
  readonly study: Study;
  readonly drafts: Readonly<Drafts>;
  /** It is set while the study is generated again. */
  readonly progress: Progress | undefined;
  /** Says why it could not be. The form keeps its draft. */
  readonly failure: FailedView | undefined;
  /** Whether values that were typed but not submitted belong to the study as it was before. */
  readonly hasLostDraft: boolean;
  /** Completes the current step first if the user has changed it. */
  open(step: Step): void;
  onDraft<Name extends FormStep>(step: Name, draft: Drafts[Name]): void;
  onServices(files: readonly TextFile[]): void;
  onSites(sites: readonly string[]): void;
  onValues(diff: string): void;
}

const REVISING: Progress = { kind: "progress", text: "Updating the study", fraction: 0 };

/** Returns undefined unless the location shows a study. `forget` drops the drafts of an address. */
export function useSteps(
  session: Session,
  location: Location,
  navigate: Navigate,
): { readonly steps: Steps | undefined; readonly forget: (address: Address) => void } {
  const { address } = location;
  const stored = useRef(new Map<string, Drafts>()).current;
  const lostDraftOf = useRef<string>(undefined);
  /** The step that the user has clicked, while the form checks its fields. */
  const wanted = useRef<Step>(undefined);
  const [revision, setRevision] = useState<{ readonly at: Location; readonly failure?: FailedView }>();
  useEffect(() => {
    wanted.current = undefined;
  }, [location]);
  const forget = (of: Address): void => void stored.delete(draftKey(of));
  const study = location.errors.length > 0 ? undefined : session.studyOf(address);
  if (study === undefined) return { steps: undefined, forget };
  const drafts = stored.get(draftKey(address)) ?? {};
  stored.set(draftKey(address), drafts);

  /** A step with a draft is not skipped on the way forward. */
  const go = (to: Address, target: Step, left: Drafts): void => {
    const passed = FORM_STEPS.slice(STEPS.indexOf(study.step) + 1, STEPS.indexOf(target));
    const step = passed.find((one) => left[one] !== undefined) ?? target;
    navigate({ ...to, step: step === "result" ? null : step }, { isSameStudy: true });
  };
  const complete = (step: FormStep, to: Address, target = wanted.current ?? nextStep(step)): void => {
    delete drafts[step];
    // The fields of the values are those of one version of the files.
    const { values, ...others } = drafts;
    const isSame = draftKey(to) === draftKey(address);
    if (!isSame) stored.set(draftKey(to), others);
    if (!isSame && values !== undefined) lostDraftOf.current = draftKey(to);
    const hasNews = !isSame && (values !== undefined || lossesOf(session, to).length > 0);
    go(to, hasNews && target === "result" ? "values" : target, isSame ? drafts : others);
  };
  const revise = (step: FormStep, change: Partial<Recipe>): void => {
    setRevision({ at: location });
    const target = wanted.current;
    revisedAddress(
      session.inputs,
      study,
      address,
      change,
      askerOf(session.engine, () => {}),
    ).then(
      (to) => complete(step, to, target),
      (error: unknown) => setRevision({ at: location, failure: viewOfFailure(error) }),
    );
  };
  const revisionHere = revision?.at === location ? revision : undefined;
  const steps: Steps = {
    study,
    drafts,
    progress: revisionHere && revisionHere.failure === undefined ? REVISING : undefined,
    failure: revisionHere?.failure,
    hasLostDraft: lostDraftOf.current === draftKey(address),
    open(step) {
      const form = document.getElementById(STEP_FORM);
      const isForward = STEPS.indexOf(step) > STEPS.indexOf(study.step);
      // Only the values must reach the files before an earlier step writes those anew.
      const isPending =
        study.step !== "result" && drafts[study.step] !== undefined && (isForward || study.step === "values");
      if (form instanceof HTMLFormElement && (isPending || (isForward && !study.isWritten))) {
        wanted.current = step;
        form.requestSubmit();
      } else if (step !== study.step) go(address, step, drafts);
    },
    onDraft(step, draft) {
      wanted.current = undefined;
      drafts[step] = draft;
    },
    onServices(files) {
      const sources = files.toSorted(byPath);
      if (isDeepEqual(sources, study.recipe?.sources.toSorted(byPath))) complete("services", address);
      else revise("services", { sources });
    },
    onSites(sites) {
      if (isDeepEqual(sites, study.recipe?.sites)) complete("sites", address);
      else revise("sites", { sites });
    },
    onValues(diff) {
      const changes = [...address.changes, { kind: "patch", source: "values", items: [], diff } as const];
      const changed = { ...address, changes, search: null, run: null, seconds: null, zoom: null, select: "" };
      complete("values", diff === "" ? address : changed);
    },
  };
  return { steps, forget };
}

function nextStep(step: FormStep): Step {
  return STEPS[STEPS.indexOf(step) + 1] ?? "result";
}

function lossesOf(session: Session, { files, changes }: Address): readonly string[] {
  return (changes.length === 0 ? session.inputs.get(files)?.revision?.losses : undefined) ?? [];
}

/** Identifies one version of a study's files. */
function draftKey({ files, sites, changes }: Address): string {
  return formatAddress({ ...HOME, files, sites, changes });
}
