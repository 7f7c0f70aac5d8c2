/**
 * Decides whether a row without a profile is a store. No list of words has every language and product, so the row's place
 * among the calls counts too: a store is called, and calls nothing.
 *
 * For example, `orders` calls `ledger` and `tax`, which call nothing and have no technology. Only `ledger` has an RPO, so it
 * holds data, and is a store. Nothing says what `tax` is. It is taken as stateless, and the study says so, as it does of every
 * called row without a known runtime.
 */
import { listText } from "../../../base/words.ts";
import type { CsvRow } from "../../../kube/read/csv.ts";
import type { Problems } from "../../../kube/read/problems.ts";
import { given, headerOf, type QuotedCell } from "./cells.ts";
import { dataSignsOf } from "./data-signs.ts";
import { GENERAL_PROFILE, isCompanion, isTool, storeIn, suggestsData } from "./databases.ts";
import type { ServiceRow } from "./rows.ts";
import { isGeneralKind, technologyOf } from "./technologies.ts";

export interface RowKind {
  /** It is "" for a stateless row. */
  readonly profile: string;
  /** What the profile is guessed from, unless the row has its own. */
  readonly guessedFrom: "name" | "rpo" | undefined;
  /** True if the row is taken as stateless, although it may be a store. */
  readonly mayBeStore: boolean;
  /** The number of things that a stateless row has in common with a store. */
  readonly storeSigns: number;
  /** True if only the user can say whether the row's RPO is about its own data. */
  readonly hasUnsettledRpo: boolean;
  /** The cell which says that a row holds data, although it is taken as stateless. */
  readonly dataSign: QuotedCell | undefined;
}

interface Context {
  readonly isCalled: boolean;
  readonly isCaller: boolean;
  /** The result of {@link isRpoSelective} for the whole table. */
  readonly isRpoEvidence: boolean;
  /** The rows of the same file. */
  readonly peers: readonly CsvRow[];
}

/** It can have a version or a number. */
const ONE_WORD = /^[a-z]+[\s\d.-]*$/i;

export function kindOf(row: ServiceRow, { isCalled, isCaller, isRpoEvidence, peers }: Context): RowKind {
  const { cells, profile } = row;
  const text = given(cells, "profile");
  const technology = technologyOf(text);
  const asWritten = {
    profile,
    guessedFrom: undefined,
    mayBeStore: false,
    storeSigns: 0,
    hasUnsettledRpo: false,
    dataSign: undefined,
  };
  if (profile !== "" || technology?.profile === "stateless") return asWritten;
  const names = [given(cells, "name"), row.label];
  const hasRuntime = technology?.profile === "";
  const mayHoldData = !isCaller && !hasRuntime;
  const guesses = names.flatMap((name) => storeIn(name) ?? []);
  const store = guesses.find(({ isVague }) => mayHoldData || !isVague);
  // An application has a fixed number of members, so a row with a range of replicas is none.
  const isFixed = row.autoscaler === undefined;
  // "db-batch" in Python is an application, but "kafka" in Java is still Kafka.
  const isOutweighed = hasRuntime && !isGeneralKind(text) && !ONE_WORD.test(given(cells, "name"));
  if (isFixed && store !== undefined && !isOutweighed)
    return { ...asWritten, profile: store.profile, guessedFrom: "name" };
  const isPlacedLikeStore =
    isFixed && mayHoldData && isCalled && hasRpo(row) && ![...names, text].some(isCompanion);
  if (isPlacedLikeStore && isRpoEvidence)
    return { ...asWritten, profile: GENERAL_PROFILE, guessedFrom: "rpo" };
  const isNamedLikeStore = Boolean(store ?? technology?.profile) || (guesses.length > 0 && !hasRuntime);
  // A store can call another row, as a database calls its directory or its storage.
  const isUnknown = !hasRuntime && (isCalled || (isFixed && !isCaller && text !== ""));
  const signs = [
    isNamedLikeStore,
    names.some(suggestsData),
    !isCaller,
    hasRpo(row),
    isFixed,
    !names.some(isTool),
  ];
  return {
    ...asWritten,
    mayBeStore: isNamedLikeStore || isUnknown,
    storeSigns: signs.filter(Boolean).length,
    hasUnsettledRpo: isPlacedLikeStore,
    dataSign: isFixed ? dataSignsOf(cells, peers, mayHoldData && !names.some(isTool))[0] : undefined,
  };
}

/** Where a form asks every row for an RPO, a mail relay has one too, so it says nothing about data. */
export function isRpoSelective(rows: readonly ServiceRow[]): boolean {
  return rows.filter(hasRpo).length <= Math.ceil(rows.length / 2);
}

function hasRpo({ objectives }: ServiceRow): boolean {
  return objectives.rpo !== undefined || objectives.localRpo !== undefined;
}

/** The column in which the user says what a row is. A new column "profile" would replace that of technologies. */
export function profileColumnText(rows: readonly Pick<ServiceRow, "cells">[]): string {
  const header = rows.map(({ cells }) => headerOf(cells, "profile")).find(Boolean);
  return header === undefined ? 'a column "profile"' : `the column ${JSON.stringify(header)}`;
}

export function warnOfStoresByRpo(
  rows: readonly (Pick<ServiceRow, "cells" | "label"> & RowKind)[],
  problems: Problems,
): void {
  for (const row of rows.filter(({ guessedFrom }) => guessedFrom === "rpo")) {
    const message = `${row.label} is taken for a database, because it has an RPO, is called and calls nothing; if it holds no data, write "stateless" in ${profileColumnText([row])}`;
    const { file, line } = row.cells;
    problems.add({
      file,
      line,
      path: "",
      message,
      inEditor: "",
      severity: "warning",
      warning: "otherCommand",
    });
  }
}

export function warnOfUnknownTechnologies(
  rows: readonly Pick<ServiceRow, "cells" | "label" | "profile">[],
  problems: Problems,
): void {
  const unknown = rows.filter(({ cells, profile }) => {
    const text = given(cells, "profile");
    return cells.ok && profile === "" && text !== "" && technologyOf(text) === undefined;
  });
  for (const [text, alike] of Map.groupBy(unknown, ({ cells }) => given(cells, "profile"))) {
    const cells = alike[0]?.cells;
    if (cells === undefined) continue;
    const subject = `${listText(alike.map(({ label }) => label))} ${alike.length === 1 ? "is" : "are"}`;
    const message = `"${text}" in "${headerOf(cells, "profile")}" is no known store or runtime, so ${subject} taken as stateless; write "database" or a profile for a store, and "stateless" for any other`;
    const { file, line } = cells;
    problems.add({
      file,
      line,
      path: "",
      message,
      inEditor: "",
      severity: "warning",
      warning: "otherCommand",
    });
  }
}
