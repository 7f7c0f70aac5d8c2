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

/** For example `zone north`. A name such as `zone-a` already says what it is, and stands alone. */
export function placeText(term: string, name: string): string {
  return name === term || name.startsWith(`${term}-`) ? name : `${term} ${name}`;
}
