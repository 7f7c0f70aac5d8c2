/**
 * The description of a comparison, as plain data.
 *
 * Policies, layouts, the variants of a study or of an etcd study, and designs all answer one question: which candidate
 * to choose. Each kind only fills this description. `terminal/comparison.ts` and `ui/comparison` draw it, so every kind
 * has the same parts in the same order, and the terminal and the report cannot disagree. For example:
 *
 *     PASS  Choose packing: it has 30 % fewer nodes in use than default.      verdict
 *
 *     Simulated: 2 scheduling policies for 3 Services on 69 nodes.            simulated
 *     Missing: nothing.
 *
 *     POLICY     Nodes in use   vs default  Objectives                        table
 *     packing ✓          41.5  −30 % ± 6 *         met
 *     default              59                      met
 *     ✓ marks the choice. Means of 8 runs. A star (*) marks ...               notes of the table and its columns
 *
 *     With packing, both pods of web can be in centre a.                      reasons
 *
 *     Assumed: pods start in seconds (workload.timings).                      assumptions
 */

import type { Inventory } from "../../base/inventory.ts";
import type { Note } from "../data/report.ts";
import type { Headline } from "../summary/types.ts";

export interface ComparisonView {
  /** The question that the file's author wrote, or "". */
  readonly question: string;
  /** At most two sentences. The first names the choice. */
  readonly verdict: Headline;
  /** Sentences that limit the verdict itself, such as that the placements were not challenged. They are always shown. */
  readonly caveats: readonly string[];
  /** What was simulated, and what was required. */
  readonly simulated: readonly ComparisonNote[];
  /** It is absent if no run finished. */
  readonly table?: ComparisonTable | undefined;
  /** Why the others are not chosen, what qualifies the choice, and the next step. Each list is a paragraph. */
  readonly reasons: readonly (readonly ComparisonNote[])[];
  /** Each is a clause that follows "Assumed:". The most important comes first. */
  readonly assumptions: readonly string[];
  /** `--details` and the report list all of it. */
  readonly inventory?: Inventory | undefined;
  /** Files that the user acts on. The terminal names those that were written, beside the table's file and the report. */
  readonly products?: readonly { readonly label: string; readonly file: string }[] | undefined;
}

/** A sentence, optionally with a command or a small table. */
export interface ComparisonNote extends Note {
  /**
   * Lower ranks get space on the first screen first, and rank 0 is always shown. The first rows of the table have ranks up
   * to 1, and its last rows 7. A note without a rank is shown only by `--details` and the report.
   */
  readonly rank?: number | undefined;
  /** Set if it is one of several causes. The first screen counts those that it leaves out. */
  readonly isCause?: boolean;
  /** Set if its command belongs to the note before it. The terminal indents it, and drops its text if both need two lines. */
  readonly continuesNote?: boolean;
}

export interface ComparisonTable {
  /** What a candidate is, in the singular and the plural, such as `policy` and `policies`. */
  readonly noun: readonly [singular: string, plural: string];
  /** Replaces the noun above the names, such as with the name of a parameter. */
  readonly heading?: string | undefined;
  /** The parameters whose `values` name the rows, each in a column of its own. They replace the heading and the names. */
  readonly parameters?: readonly string[] | undefined;
  /** The choice comes first. */
  readonly rows: readonly ComparisonCandidate[];
  /** They follow from the input, and never from the results, so they are the same on every seed. */
  readonly columns: readonly ComparisonColumn[];
  /** Sentences about the whole table. They precede the notes of the columns. */
  readonly notes: readonly string[];
  /** The CSV file in the results folder that has all rows. */
  readonly file: string;
}

export interface ComparisonCandidate {
  readonly name: string;
  /** One for each of the table's `parameters`. */
  readonly values?: readonly string[] | undefined;
  /** Whether the verdict recommends it. Several are chosen if they tie, and none if there is nothing to recommend. */
  readonly isChosen: boolean;
  /** Set if the first screen shows it even if it leaves out other rows, as it does the baseline. */
  readonly isKept?: boolean | undefined;
  /** Set if a note says why it fails. A full screen then leaves out its further figures, unless they miss an objective. */
  readonly isExplained?: boolean | undefined;
}

export interface ComparisonColumn {
  /** Identifies the column whatever its title says, such as `mean:rto:deployment/shop/web` or `objectives`. */
  readonly id: string;
  readonly title: string;
  /** One for each row. */
  readonly cells: readonly ComparisonCell[];
  /** Sentences that explain the cells. One that several columns have is shown once. */
  readonly notes?: readonly string[] | undefined;
  /** Set if the cells are words such as `met` and `missed`, which need no mark for a miss. */
  readonly isResult?: boolean | undefined;
  /** Set if only `--details` and the report show it. */
  readonly isDetail?: boolean | undefined;
}

export interface ComparisonCell {
  readonly text: string;
  /** Set if this figure misses an objective. */
  readonly isMiss?: boolean | undefined;
  /** Set if it clearly differs from the baseline's, which a star marks. */
  readonly isClear?: boolean | undefined;
  /** Set if it is the reason to avoid the candidate, although it misses no objective. */
  readonly isFault?: boolean | undefined;
  /** Further figures of the same runs, such as `db RPO 2s`. Each gets a line below the text. */
  readonly below?: readonly Pick<ComparisonCell, "text" | "isMiss">[] | undefined;
}
