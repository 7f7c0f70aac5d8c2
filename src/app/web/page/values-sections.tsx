/** Lays out the fields of the values: those that decide most come first, and the others are folded. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { capitalised, countText } from "../../../base/words.ts";
import { confirmable, isInvented, summaryOf, withConfirmed } from "../values/entries.ts";
import type { Section, ValueField } from "../values/fields.ts";
import type { RowObjective, ValuesForm } from "../values/messages.ts";
import { Field, type FormState } from "./values-field.tsx";

interface Heading {
  readonly title: string;
  readonly note?: string;
  readonly isFolded?: true;
}

const HEADINGS: Readonly<Record<Section, Heading>> = {
  Study: { title: "Study" },
  Objectives: { title: "Objectives", note: "The study passes only if they are met." },
  Nodes: { title: "Nodes", note: "Those that survive must hold the pods." },
  Data: { title: "Data", note: "What the stores hold, and how they replicate it." },
  People: { title: "People", note: "How long each step of the runbook takes by hand." },
  Load: { title: "Load", isFolded: true },
  Timers: { title: "Network and timers", isFolded: true },
  Damage: {
    title: "Backups and damaged data",
    note: "For the dossier. The first result does not use these.",
    isFolded: true,
  },
  Slowness: {
    title: "A slow centre",
    note: "For the dossier. The first result does not use these.",
    isFolded: true,
  },
  Layouts: {
    title: "Other layouts",
    note: "Only the layouts that extend this study use these.",
    isFolded: true,
  },
};

interface FieldsProps {
  readonly fields: readonly ValueField[];
  readonly state: FormState;
}

interface SectionsProps extends FieldsProps {
  readonly form: ValuesForm;
  readonly shortage: string;
}

export function isFolded({ section }: ValueField): boolean {
  return HEADINGS[section].isFolded === true;
}

export function Sections({ form, fields, state, shortage }: SectionsProps) {
  return Object.entries(HEADINGS).map(([section, heading]) => {
    const sectionFields = fields.filter((field) => field.section === section);
    if (sectionFields.length === 0) return null;
    const Frame = heading.isFolded ? Fold : OpenSection;
    const { "": alone = [], ...tables } = Object.fromEntries(
      Map.groupBy(sectionFields, ({ table }) => table),
    );
    const isObjectives = section === "Objectives";
    return (
      <Frame key={section} heading={heading} fields={sectionFields} state={state}>
        {Object.entries(tables).map(([table, cells]) => (
          <Table key={table} fields={cells} state={state} ofRows={isObjectives ? form.rowObjectives : []} />
        ))}
        {isObjectives && form.withoutRpo && <p class="values-note">{form.withoutRpo}</p>}
        {isObjectives && form.exemption && <p class="values-note">{form.exemption}</p>}
        {section === "Nodes" && shortage && (
          <p class="values-note values-shortage" role="alert" tabIndex={-1}>
            {shortage}
          </p>
        )}
        {alone.length > 0 && (
          <div class="values-fields">
            {alone.map((field) => (
              <Field key={field.id} field={field} state={state} />
            ))}
          </div>
        )}
      </Frame>
    );
  });
}

interface FrameProps extends FieldsProps {
  readonly heading: Heading;
  readonly children: ComponentChildren;
}

function OpenSection({ heading, fields, state, children }: FrameProps) {
  return (
    <section class="values-section" aria-label={heading.title}>
      <div class="values-aside">
        <h2>{heading.title}</h2>
        {heading.note && <p class="muted">{heading.note}</p>}
      </div>
      <div class="values-body">{children}</div>
      <Confirm {...{ heading, fields, state }} />
    </section>
  );
}

function Fold({ heading, fields, state, children }: FrameProps) {
  const fold = useRef<HTMLDetailsElement>(null);
  const hasError = fields.some((field) => state.errorOf(field) !== undefined);
  useEffect(() => {
    if (hasError && fold.current) fold.current.open = true;
  }, [hasError]);
  const left = fields.filter((field) => isInvented(field, state.entries)).length;
  return (
    <details class="values-fold" ref={fold}>
      <summary>
        <b>{heading.title}</b>
        <span class="values-summary muted">{summaryOf(fields, state.entries, state.currency)}</span>
        {left > 0 && <span class="values-count">{`${left} to confirm`}</span>}
      </summary>
      <div class="values-section">
        <div class="values-aside">{heading.note && <p class="muted">{heading.note}</p>}</div>
        <div class="values-body">{children}</div>
        <Confirm {...{ heading, fields, state }} />
      </div>
    </details>
  );
}

function Confirm({ heading, fields, state: { entries, onEntries } }: Omit<FrameProps, "children">) {
  const toConfirm = confirmable(fields, entries);
  if (toConfirm.length === 0) return null;
  const isConfirmed = !toConfirm.some((field) => isInvented(field, entries));
  const text = `Confirm ${countText(toConfirm.length, "value")}`;
  return (
    <label class="values-confirm">
      <input
        type="checkbox"
        aria-label={`${text}: ${heading.title}`}
        checked={isConfirmed}
        onChange={() => onEntries(withConfirmed(entries, fields, !isConfirmed))}
      />
      {text}
    </label>
  );
}

/** `fields` have the same table. It has a row for each subject, and a column for each label. */
function Table({ fields, state, ofRows }: FieldsProps & { readonly ofRows: readonly RowObjective[] }) {
  const columns = [...new Set([...fields, ...ofRows].map(({ label }) => label))];
  const helpOf = (label: string): string => fields.find((field) => field.label === label)?.help ?? "";
  return (
    <table class="values-table">
      <colgroup>
        <col />
      </colgroup>
      <thead>
        <tr>
          <th scope="col">{fields[0]?.table}</th>
          {columns.map((label) => (
            <th key={label} scope="col">
              {label} <small class="muted">{capitalised(helpOf(label))}</small>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {[...Map.groupBy(fields, ({ subject }) => subject)].map(([subject, own]) => (
          <tr key={subject}>
            <th scope="row">{subject}</th>
            {columns.map((label) => (
              <td key={label} data-label={label}>
                {own
                  .filter((field) => field.label === label)
                  .map((field) => (
                    <Field key={field.id} field={field} state={state} />
                  ))}
                <RowObjectives
                  all={ofRows.filter((one) => one.failures === subject && one.label === label)}
                />
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function RowObjectives({ all }: { readonly all: readonly RowObjective[] }) {
  if (all.length === 0) return null;
  return (
    <small class="values-own muted">
      Own objectives, from your table: {all.map(({ service, bound }) => `${service} ${bound}`).join(", ")}
    </small>
  );
}
