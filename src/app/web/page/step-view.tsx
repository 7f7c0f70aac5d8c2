/** One of the first three steps of a study: its form, below what the user must know about the rest of the study. */
import type { ComponentChildren } from "preact";
import { present } from "../../../base/assert.ts";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import type { Engine } from "./engine-client.ts";
import type { Reading } from "./input-files.ts";
import { ServicesStep } from "./services-step.tsx";
import type { StepView as View } from "./session.ts";
import { SitesStep } from "./sites-step.tsx";
import type { Steps } from "./use-steps.ts";
import { ValuesStep } from "./values-step.tsx";

interface StepViewProps {
  readonly view: View;
  readonly steps: Steps;
  readonly engine: Engine;
  readonly onFiles: (reading: Reading) => void;
}

export function StepView(props: StepViewProps) {
  const { view, steps } = props;
  const overrides = view.overrides.filter(
    ({ cell }) => !steps.cells.some((typed) => isDeepEqual(typed, cell)),
  );
  return (
    <div class="step-view" data-step={view.step}>
      <Losses steps={steps} />
      {overrides.length > 0 && (
        <Notice
          title="The study differs from this table"
          lead="A fix or an edit has changed these. The study keeps its value until you type in that cell."
        >
          {overrides.map(({ text, cell }) => (
            <li key={text}>
              {text}{" "}
              {cell && (
                <button
                  type="button"
                  class="link"
                  onClick={() => steps.onSources(steps.sources, undefined, cell)}
                >
                  Use the table's value
                </button>
              )}
            </li>
          ))}
        </Notice>
      )}
      <Form {...props} />
    </div>
  );
}

/** Every step shows them, because any step can follow the change that has caused them. */
export function Losses({ steps: { losses, dismissLosses } }: { readonly steps: Steps }) {
  if (losses.length === 0) return null;
  const lead = (
    <>
      The study has all your other values, fixes and edits.{" "}
      <button type="button" class="link" onClick={dismissLosses}>
        Dismiss
      </button>
    </>
  );
  return (
    <Notice title="Not carried over" lead={lead}>
      {losses.map((line) => (
        <li key={line}>{line}</li>
      ))}
    </Notice>
  );
}

function Form({ view: { step, folder }, steps, engine, onFiles }: StepViewProps) {
  const props = { engine, onDone: steps.onDone };
  switch (step) {
    case "services":
      return <ServicesStep {...props} files={steps.sources} onEdit={steps.onSources} onFiles={onFiles} />;
    case "sites":
      return <SitesStep {...props} rows={steps.sites} onRows={steps.onSites} />;
    case "values":
      return (
        <ValuesStep
          {...props}
          folder={present(folder, "the step for the values has the study's files")}
          entries={steps.values}
          onEntries={steps.onValues}
        />
      );
  }
}

interface NoticeProps {
  readonly title: string;
  readonly lead: ComponentChildren;
  /** The items of its list. */
  readonly children: ComponentChildren;
}

function Notice({ title, lead, children }: NoticeProps) {
  return (
    <section class="card step-notice no-print" aria-label={title} role="status" data-health="degraded">
      <p>
        <b>{title}.</b> {lead}
      </p>
      <ul>{children}</ul>
    </section>
  );
}
