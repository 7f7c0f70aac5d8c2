/** The third step of a study: the values that only the user can know. */
import "./values-step.css";
import { useEffect, useRef, useState } from "preact/hooks";
import { capitalised, countText, listText } from "../../../base/words.ts";
import { Button } from "../../../report/ui/common/controls.tsx";
import type { Folder } from "../messages.ts";
import { currencyOf, isInvented, shownFields } from "../values/entries.ts";
import type { ValueField } from "../values/fields.ts";
import type { Entered, ValueEntries, ValuesForm } from "../values/messages.ts";
import { STEP_FORM, type StepProps } from "./step.ts";
import { useChecks } from "./values-checks.ts";
import type { FormState } from "./values-field.tsx";
import { isFolded, Sections } from "./values-sections.tsx";

interface ValuesProps extends StepProps {
  /** The study with all its scenarios, and with all earlier changes applied. */
  readonly folder: Folder;
  readonly entries: ValueEntries;
  readonly onEntries: FormState["onEntries"];
}

export function ValuesStep({ folder, entries, engine, onEntries, onDone }: ValuesProps) {
  const element = useRef<HTMLFormElement>(null);
  /** The field in which the user is typing. A half-typed value is not yet an error. */
  const [typing, setTyping] = useState<string>();
  /** Each new object moves the focus to the first problem. */
  const [refusal, setRefusal] = useState<object>();
  const { form, checked, failure, check } = useChecks(
    engine,
    folder,
    entries,
    () => !element.current?.closest("[inert]"),
  );
  useEffect(() => {
    const find = (selector: string) => element.current?.querySelector<HTMLElement>(selector);
    const problem = refusal && (find("[aria-invalid=true]") ?? find(".values-shortage"));
    problem?.closest("details")?.setAttribute("open", "");
    problem?.focus();
  }, [refusal]);
  const hasShownShortage = useRef(false);
  hasShownShortage.current ||= Boolean(checked?.shortage);
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    setTyping(undefined);
    // A shortage of nodes stops the user only if they have not been told of it.
    const isTold = hasShownShortage.current;
    const result = await check();
    if (result === undefined) return;
    const { patch, errors, otherErrors, shortage } = result;
    const isNews = shortage !== "" && patch !== "" && !isTold;
    if (Object.keys(errors).length + otherErrors.length > 0 || isNews) setRefusal({});
    else onDone();
  };
  const fields = shownFields(form?.fields ?? [], entries);
  const state: FormState = {
    entries,
    currency: currencyOf(fields, entries),
    errorOf: ({ id }) =>
      id !== typing && checked?.entries[id] === entries[id] ? checked?.errors[id] : undefined,
    onEntries: (next, typedIn) => {
      setTyping(typedIn);
      onEntries(next, typedIn);
    },
    onLeave: () => setTyping(undefined),
  };
  const problems = [failure ?? [], checked?.otherErrors ?? []].flat();
  return (
    <form
      id={STEP_FORM}
      class="card values-step"
      ref={element}
      onSubmit={submit}
      noValidate
      aria-busy={!form && !failure}
    >
      <header>
        <h1>What are your values?</h1>
        <p class="muted">{form ? introductionOf(form) : "Reading the study …"}</p>
      </header>
      {form && <Sections {...{ form, fields, state }} shortage={checked?.shortage ?? ""} />}
      <footer>
        <Button primary type="submit">
          Run the study
        </Button>
        <span class="muted" role="status">
          {remainingText(fields, state, checked?.placeholders)}
        </span>
        {problems.map((problem) => (
          <p key={problem} class="values-error" role="alert" translate={false}>
            {capitalised(problem)}.
          </p>
        ))}
      </footer>
    </form>
  );
}

function introductionOf({ fields, bases }: ValuesForm): string {
  const sentences = [
    fields.every(({ section }) => section === "Study") &&
      "This scenario has no values that the form can change. Edit its files instead.",
    fields.some(({ isPlaceholder }) => isPlaceholder) &&
      "A highlighted value is a placeholder that Seatrial invented: change it, or confirm it.",
    fields.some(({ section }) => section !== "Study") && "You can type a unit, such as 90s, 2h or 3TB.",
    bases.length > 0 && `The other values are in ${listText(bases)}.`,
  ];
  return sentences.filter(Boolean).join(" ");
}

/** One placeholder can fill several fields, so the counts are the engine's, like those of the result. */
function remainingText(
  fields: readonly ValueField[],
  { entries, errorOf }: FormState,
  counts: Entered["placeholders"],
): string {
  const invalid = fields.filter((field) => errorOf(field) !== undefined);
  if (invalid.length > 0) return `Correct ${countText(invalid.length, "value")} first.`;
  const left = fields.filter((field) => isInvented(field, entries));
  if (left.length === 0)
    return fields.some(({ isPlaceholder }) => isPlaceholder) ? "No placeholder is left." : "";
  if (counts === undefined) return "";
  const further = counts.further === 0 ? "" : `, and ${counts.further} more in the further scenarios`;
  const where = left.every(isFolded) ? " Open a closed section to see its values." : "";
  return `${countText(counts.study, "placeholder")} left${further}.${where} A placeholder can fill several fields.`;
}
