/**
 * The state of the step "Services". An edit shows at once, and the engine's review of the new text follows. A new request would
 * end the engine's worker, so the next one waits for the reply, and covers all edits up to then.
 */
import type { TextFile } from "../../../kube/read/texts.ts";
import type { ColumnName } from "../../../scenario/init/table/columns.ts";
import type { RowCell } from "../study/messages.ts";
import { withEntry } from "./headers.ts";
import type { ServicesReply, ServicesRequest, TableReview } from "./messages.ts";
import { type Renaming, type RowReviews, renamingOf, withRenamedCalls } from "./rename.ts";
import { emptySheet, firstLines, type Sheet, withRows, withSheets } from "./sheet.ts";

/** Resolves to a sentence if there is no reply. */
type Ask = (request: ServicesRequest) => Promise<ServicesReply | string>;

/** Gets all files after an edit. If that was typed, `field` identifies its cell, and `cell` does so by the row's service. */
export type OnEdit = (files: readonly TextFile[], field?: string, cell?: RowCell) => void;

interface Content {
  /** The files as they were opened, without the tables that the user has removed. */
  readonly files: readonly TextFile[];
  readonly sheets: readonly Sheet[];
}

export interface CellPlace {
  readonly path: string;
  readonly id: number;
  readonly column: ColumnName;
  /** It is -1 if the table lacks the column. */
  readonly index: number;
}

export class ServicesEditor {
  /** It is undefined until the files have been opened. */
  reply: ServicesReply | undefined;
  /** Why the engine's last reply is missing. */
  failure: string | undefined;
  /** By the paths of the tables. They can be older than the sheets. */
  rowReviews: ReadonlyMap<string, RowReviews> = new Map();
  /** The last edit, if it has removed something. */
  removal: { readonly text: string; readonly before: Content } | undefined;
  #content: Content;
  #reviewed: Content | undefined;
  #isOpen = false;
  #reviewing: Promise<void> | undefined;
  #renaming: (Renaming & Pick<CellPlace, "path" | "id">) | undefined;
  readonly #ask: Ask;
  readonly #onChange: () => void;
  readonly #onEdit: OnEdit;

  /** `onChange` is called whenever there is something new to show, and `onEdit` after each edit. */
  constructor(files: readonly TextFile[], ask: Ask, onChange: () => void, onEdit: OnEdit) {
    this.#content = { files, sheets: [] };
    this.#ask = ask;
    this.#onChange = onChange;
    this.#onEdit = onEdit;
  }

  get sheets(): readonly Sheet[] {
    return this.#content.sheets;
  }

  /** All files, with the edited tables. */
  files(): TextFile[] {
    return withSheets(this.#content.files, this.sheets);
  }

  reviewOf(path: string): TableReview | undefined {
    return this.reply?.reviews.find((review) => review.path === path);
  }

  /** Whether there is neither a workload in the manifests nor a table to read. */
  get isEmpty(): boolean {
    return !this.reply?.hasWorkloads && this.reply?.reviews.length === 0;
  }

  get errorCount(): number {
    const notes = (this.reply?.reviews ?? [])
      .flatMap((review) => [review, ...review.rows])
      .flatMap((one) => one.notes);
    return [...notes, ...(this.reply?.manifestNotes ?? [])].filter(({ severity }) => severity === "error")
      .length;
  }

  /** Resolves once the review is that of the current files, or the engine has failed. */
  review(): Promise<void> {
    this.#reviewing ??= this.#catchUp().finally(() => {
      this.#reviewing = undefined;
    });
    return this.#reviewing;
  }

  setCell({ path, id, column, index }: CellPlace, text: string): void {
    const isRenaming = column === "name" && this.#renaming?.path === path && this.#renaming.id === id;
    const service = this.rowReviews.get(path)?.get(id)?.service?.key;
    const key = column === "name" ? service : undefined;
    const started =
      key === undefined ? undefined : { ...renamingOf(key, this.sheets, this.rowReviews), path, id };
    const renaming = isRenaming ? this.#renaming : started;
    const sheets = this.#changed(path, (sheet) => withEntry(sheet, id, column, index, text));
    this.#show({ ...this.#content, sheets: renaming ? withRenamedCalls(sheets, renaming, text) : sheets });
    this.#onEdit(
      this.files(),
      `${path}/${id}/${column}`,
      service === undefined ? undefined : { service, column },
    );
    // A row that had no name when the user began to type has no callers.
    this.#renaming =
      column === "name" ? (renaming ?? { key: "", callers: [], taken: [], path, id }) : undefined;
  }

  /** `removed` says what the edit removes, and lets the user undo it. */
  edit(path: string, change: (sheet: Sheet) => Sheet, removed?: string): void {
    this.#set({ ...this.#content, sheets: this.#changed(path, change) }, removed);
  }

  addTable(): void {
    this.#set(withEmptyTable(this.#content));
  }

  removeTable(path: string): void {
    const { files, sheets } = this.#content;
    const rest = {
      files: files.filter((file) => file.path !== path),
      sheets: sheets.filter((sheet) => sheet.path !== path),
    };
    this.#set(rest.sheets.length === 0 && !this.reply?.hasWorkloads ? withEmptyTable(rest) : rest, path);
  }

  /** Opens a text, such as cells that were copied from a spreadsheet, in place of a table. */
  replaceTable(path: string, text: string): void {
    this.#isOpen = false;
    this.#set({ files: [...this.files().filter((file) => file.path !== path), { path, text }], sheets: [] });
  }

  undoRemoval(): void {
    if (this.removal !== undefined) this.#set(this.removal.before);
  }

  #changed(path: string, change: (sheet: Sheet) => Sheet): Sheet[] {
    return this.sheets.map((sheet) => (sheet.path === path ? change(sheet) : sheet));
  }

  #set(content: Content, removed?: string): void {
    this.#show(content, removed);
    this.#onEdit(this.files());
  }

  #show(content: Content, removed?: string): void {
    this.removal = removed === undefined ? undefined : { text: removed, before: this.#content };
    this.#content = content;
    this.#renaming = undefined;
    this.#onChange();
    void this.review();
  }

  async #catchUp(): Promise<void> {
    while (this.#reviewed !== this.#content) {
      const asked = this.#content;
      const tables = this.#isOpen ? { tables: asked.sheets.map(({ path }) => path) } : {};
      const reply = await this.#ask({ kind: "services", files: this.files(), ...tables });
      this.failure = typeof reply === "string" ? reply : undefined;
      if (typeof reply !== "string") this.#receive(asked, reply, "tables" in tables);
      this.#onChange();
      if (this.failure !== undefined) return;
    }
  }

  #receive(asked: Content, reply: ServicesReply, wasOpen: boolean): void {
    this.reply = reply;
    const opened = reply.sheets.map((sheet) => (sheet.rows.length === 0 ? withRows(sheet, 1) : sheet));
    const sheets = wasOpen ? asked.sheets : opened;
    this.rowReviews = new Map(
      sheets.map((sheet) => [sheet.path, reviewsById(sheet, this.reviewOf(sheet.path))]),
    );
    if (asked !== this.#content) return;
    // The cells of a column can change what it is read as. A header that the user is correcting may not be found yet.
    const withColumns = (sheet: Sheet): Sheet => {
      const columns = this.reviewOf(sheet.path)?.columns;
      return columns?.length === sheet.columns.length ? { ...sheet, columns } : sheet;
    };
    const content = { files: asked.files, sheets: sheets.map(withColumns) };
    this.#content = sheets.length === 0 && !reply.hasWorkloads ? withEmptyTable(content) : content;
    this.#reviewed = this.#content;
    this.#isOpen = true;
  }
}

function reviewsById(sheet: Sheet, review: TableReview | undefined): RowReviews {
  const byLine = new Map(review?.rows.map((row) => [row.line, row]));
  return new Map(
    [...firstLines(sheet)].flatMap(([id, line]) => {
      const row = byLine.get(line);
      return row === undefined ? [] : [[id, row] as const];
    }),
  );
}

function withEmptyTable({ files, sheets }: Content): Content {
  let path = "services.csv";
  for (let number = 2; files.some((file) => file.path === path); number++) path = `services-${number}.csv`;
  return { files, sheets: [...sheets, emptySheet(path)] };
}
