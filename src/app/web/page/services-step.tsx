/** The first step of a study: the table of services, as Seatrial reads it. */
import "./services-step.css";
import { useEffect, useLayoutEffect, useMemo, useReducer, useRef, useState } from "preact/hooks";
import { countText } from "../../../base/words.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { Button } from "../../../report/ui/common/controls.tsx";
import { type OnEdit, ServicesEditor } from "../services/editor.ts";
import { NO_SERVICES } from "../services/errors.ts";
import type { ServicesReply, ServicesRequest } from "../services/messages.ts";
import { Picker } from "./drop-zone.tsx";
import type { Engine } from "./engine-client.ts";
import type { Reading } from "./input-files.ts";
import { NoteLine } from "./services-note.tsx";
import { ServicesTable } from "./services-table.tsx";
import { STEP_FORM, type StepProps } from "./step.ts";

interface ServicesProps extends StepProps {
  /** The user's tables and manifests. Without any, the step shows an empty table. */
  readonly files: readonly TextFile[];
  readonly onEdit: OnEdit;
  readonly onFiles: (reading: Reading) => void;
}

export function ServicesStep(props: ServicesProps) {
  const latest = useRef(props);
  latest.current = props;
  const editor = useEditor(latest);
  const form = useRef<HTMLFormElement>(null);
  const [refusals, setRefusals] = useState(0);
  useLayoutEffect(() => {
    if (refusals > 0) focusFirstError(form.current);
  }, [refusals]);
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    await editor.review();
    if (form.current === null) return;
    if (editor.failure !== undefined || editor.isEmpty || editor.errorCount > 0)
      setRefusals((count) => count + 1);
    else latest.current.onDone();
  };
  const { reply, sheets, removal, failure, errorCount } = editor;
  return (
    <form
      id={STEP_FORM}
      class="card table-editor"
      noValidate
      ref={form}
      aria-busy={reply === undefined && failure === undefined}
      onSubmit={submit}
    >
      <h1>Services</h1>
      {reply !== undefined && <Introduction editor={editor} />}
      {reply !== undefined && (
        <div>
          <Picker
            label={sheets.some(({ opened }) => opened) ? "Choose an updated table" : "Choose a spreadsheet"}
            isFolder={false}
            onFiles={props.onFiles}
          />
        </div>
      )}
      {failure !== undefined && <NoteLine severity="error" text={failure} isVerbatim />}
      {refusals > 0 && editor.isEmpty && <NoteLine severity="error" text={NO_SERVICES} isSilent />}
      {reply?.manifestNotes.map((note) => (
        <NoteLine key={note.text} {...note} isVerbatim />
      ))}
      {reply !== undefined &&
        sheets.map((sheet) => (
          <ServicesTable
            key={sheet.path}
            editor={editor}
            sheet={sheet}
            products={reply.products}
            refusals={refusals}
          />
        ))}
      <div class="table-editor-actions">
        <Button primary type="submit">
          Continue
        </Button>
        <p role="status">
          {removal !== undefined && (
            <span>
              Removed {removal.text}.{" "}
              <button type="button" class="table-editor-link" onClick={() => editor.undoRemoval()}>
                Undo
              </button>
            </span>
          )}
          {errorCount > 0 && (refusals > 0 || sheets.some(({ opened }) => opened)) && (
            <span class="table-editor-count">{countText(errorCount, "error")} to correct</span>
          )}
        </p>
      </div>
    </form>
  );
}

function Introduction({ editor }: { readonly editor: ServicesEditor }) {
  const { sheets, reply } = editor;
  if (sheets.length === 0)
    return (
      <>
        <p class="muted">The services come from your manifests, so there is nothing to enter here.</p>
        <Button onClick={() => editor.addTable()}>Add a table of further services</Button>
      </>
    );
  return (
    <p class="muted">
      {sheets.some(({ opened }) => opened)
        ? "This is how Seatrial reads your table. Edits change only the page's copy."
        : "Enter each service and database. You can also drop a spreadsheet here, or paste its cells."}
      {reply?.hasWorkloads && " The study also has the services of your manifests."}
    </p>
  );
}

/** All that changes the files from outside, such as Undo, opens the step again. */
function useEditor(props: { readonly current: ServicesProps }): ServicesEditor {
  const [, redraw] = useReducer((count: number, _: undefined) => count + 1, 0);
  const editor = useMemo(
    () =>
      new ServicesEditor(
        props.current.files,
        (request) => ask(props.current.engine, request),
        () => redraw(undefined),
        (...edit) => props.current.onEdit(...edit),
      ),
    [],
  );
  useEffect(() => void editor.review(), [editor]);
  return editor;
}

async function ask(engine: Engine, request: ServicesRequest): Promise<ServicesReply | string> {
  const reply = await engine.request(request, () => {});
  if (reply.kind === "services") return reply;
  if (reply.kind === "internalError")
    return `this is a bug in Seatrial, not an error in your files: ${reply.error}`;
  if (reply.kind === "invalid") return reply.errors.map(({ text }) => text).join(" ");
  return 'the table has not been checked; click "Continue" to check it';
}

function focusFirstError(form: HTMLFormElement | null): void {
  const first = form?.querySelector<HTMLElement>('[aria-invalid="true"], [data-stops="true"]');
  (first ?? form?.querySelector<HTMLElement>("input:not([hidden])"))?.focus();
}
