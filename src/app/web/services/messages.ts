/** What the page asks the engine about the services. */
import type { TextFile } from "../../../kube/read/texts.ts";
import type { ColumnName } from "../../../scenario/init/table/columns.ts";
import type { Sheet } from "./sheet.ts";

export interface ServicesRequest {
  readonly kind: "services";
  readonly files: readonly TextFile[];
  /** The paths of the tables that are being edited. Without them, the engine finds the tables, and returns their sheets. */
  readonly tables?: readonly string[];
}

export interface ServicesReply {
  readonly kind: "services";
  readonly sheets: readonly Sheet[];
  readonly reviews: readonly TableReview[];
  readonly products: readonly Product[];
  /** Whether the manifests have something to study. */
  readonly hasWorkloads: boolean;
  /** The faults of the manifests that stop `init`, or that may explain an error in a table. */
  readonly manifestNotes: readonly Note[];
}

export interface Product {
  /** What the table's cell says: a built-in profile, or `stateless`. */
  readonly profile: string;
  readonly label: string;
}

/** How `seatrial init` reads one table. */
export interface TableReview {
  readonly path: string;
  /** What each column holds. It is "" for one that is not used. */
  readonly columns: readonly (ColumnName | "")[];
  /** They are about the whole table. */
  readonly notes: readonly Note[];
  /** The environments that the rows name, if there are several. */
  readonly environments: readonly string[];
  readonly rows: readonly RowReview[];
}

export interface Note {
  /** `init` refuses a table with an error. */
  readonly severity: "error" | "warning" | "info";
  readonly text: string;
}

export interface RowNote extends Note {
  /** It is absent from a note about the whole row. */
  readonly column?: ColumnName;
}

export interface RowReview {
  readonly line: number;
  /** A malformed row has other cells than the header. No row is read while the table as a whole is refused. */
  readonly use: "service" | "leftOut" | "otherEnvironment" | "malformed" | "unread";
  readonly environments: readonly string[];
  readonly notes: readonly RowNote[];
  readonly service?: ServiceReview;
}

export interface ServiceReview {
  /** `namespace/name` */
  readonly key: string;
  /** A profile or `stateless`, or "" after an error. */
  readonly product: string;
  /** The cell from which it was read. */
  readonly productText: string;
  /** True if Seatrial has chosen the product, and the user should confirm it. */
  readonly isGuess: boolean;
  /** The values of the cells whose meaning is not obvious. */
  readonly readings: Readonly<Partial<Record<ColumnName, string>>>;
  /** The cell "calls" as it was read, and its items. */
  readonly callsText: string;
  readonly callItems: readonly { readonly text: string; readonly to: string | undefined }[];
}
