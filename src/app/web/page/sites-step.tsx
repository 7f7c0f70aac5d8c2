/** The second step of a study: its sites, which `seatrial init` takes as `--sites`. */
import "./sites-step.css";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Button } from "../../../report/ui/common/controls.tsx";
import { errorsOf, type RowErrors, type SiteRow, sketchOf } from "../values/site-rows.ts";
import { SitesSketch } from "./sites-sketch.tsx";
import { STEP_FORM, type StepProps } from "./step.ts";

interface SitesProps extends StepProps {
  readonly rows: readonly SiteRow[];
  /** `field` identifies what the user is typing in. */
  readonly onRows: (rows: readonly SiteRow[], field?: string) => void;
}

export function SitesStep({ rows, onRows, onDone }: SitesProps) {
  const [isSubmitted, setSubmitted] = useState(false);
  /** Each new object moves the focus to the first match of its selector. */
  const [focus, setFocus] = useState<{ readonly selector: string }>();
  const form = useRef<HTMLFormElement>(null);
  // An effect after the next paint could take the focus from a field that the user has chosen meanwhile.
  useLayoutEffect(() => {
    if (focus !== undefined) form.current?.querySelector<HTMLElement>(focus.selector)?.focus();
  }, [focus]);
  const errors = errorsOf(rows);
  const update = (next: readonly SiteRow[], focusedRow: number): void => {
    onRows(next);
    setFocus({ selector: `#site-${focusedRow}-name` });
  };
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (errors.some((own) => Object.keys(own).length > 0)) {
      setSubmitted(true);
      setFocus({ selector: "[aria-invalid=true]" });
    } else onDone();
  };
  return (
    <form id={STEP_FORM} class="card sites-step" ref={form} onSubmit={submit} noValidate>
      <header>
        <h1>Where do the services run?</h1>
        <p class="muted">
          A <b>site</b> is a city or a cloud region. A <b>centre</b> is a data centre or an availability zone
          in it. The primaries of your databases run in the <b>main site</b>.
        </p>
      </header>
      <div class="sites-rows">
        {rows.map((row, index) => (
          <Row
            key={index}
            {...{ index, row, isSubmitted }}
            errors={errors[index] ?? {}}
            onRow={(changed, field) => onRows(rows.with(index, changed), field)}
            onMain={() => update([row, ...rows.toSpliced(index, 1)], 0)}
            onRemove={() => update(rows.toSpliced(index, 1), index - 1)}
          />
        ))}
        <div>
          <Button onClick={() => update([...rows, { name: "", centres: "" }], rows.length)}>
            Add a site
          </Button>
        </div>
      </div>
      <SitesSketch sites={sketchOf(rows)} />
      <footer>
        <Button primary type="submit">
          Continue
        </Button>
      </footer>
    </form>
  );
}

interface RowProps {
  readonly index: number;
  readonly row: SiteRow;
  readonly errors: RowErrors;
  /** Until then, an empty field is not yet an error. */
  readonly isSubmitted: boolean;
  readonly onRow: (row: SiteRow, field: string) => void;
  readonly onMain: () => void;
  readonly onRemove: () => void;
}

function Row({ index, row, errors, isSubmitted, onRow, onMain, onRemove }: RowProps) {
  const title = index === 0 ? "Main site" : `Site ${index + 1}`;
  const field = (key: keyof SiteRow, label: string) => {
    const id = `site-${index}-${key}`;
    const error = isSubmitted || row[key] !== "" ? errors[key] : undefined;
    return (
      <div class="sites-field">
        <label for={id}>{label}</label>
        <input
          id={id}
          name={key}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          value={row[key]}
          aria-invalid={error !== undefined}
          aria-describedby={`${id}-error`}
          onInput={({ currentTarget }) => onRow({ ...row, [key]: currentTarget.value }, id)}
        />
        <small id={`${id}-error`} aria-live="polite" translate={false}>
          {error}
        </small>
      </div>
    );
  };
  return (
    <fieldset aria-label={title}>
      {field("name", title)}
      {field("centres", "Its centres, with commas")}
      {index > 0 && (
        <div class="sites-actions">
          <button type="button" class="link" onClick={onMain}>
            Make main
          </button>
          <button type="button" class="link" onClick={onRemove}>
            Remove
          </button>
        </div>
      )}
    </fieldset>
  );
}
