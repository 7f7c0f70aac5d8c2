/** The words that a scenario file uses for its failure domains. Text for people repeats them; CSV and JSON do not. */
export interface TopologyTerms {
  readonly centre: "centre" | "center" | "zone";
  readonly site: "site" | "region";
}

/** The user's word for a kind of place, such as `centre`; other kinds (`rack`, `node`) are returned unchanged. */
export function termFor(kind: string, terms: TopologyTerms | undefined): string {
  return kind === "centre" || kind === "site" ? (terms?.[kind] ?? kind) : kind;
}
