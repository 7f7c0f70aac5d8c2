/**
 * The words that a scenario file uses for its failure domains, such as "zone" or "centre". Reports and
 * messages use the same words, whereas CSV and JSON output always uses fixed names.
 */
export interface TopologyTerms {
  readonly centre: "centre" | "center" | "zone";
  readonly site: "site" | "region";
}

/** The user's word for a kind of place, such as `centre`; other kinds (`rack`, `node`) are returned unchanged. */
export function termFor(kind: string, terms: TopologyTerms | undefined): string {
  return kind === "centre" || kind === "site" ? (terms?.[kind] ?? kind) : kind;
}
