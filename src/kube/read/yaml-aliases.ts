/**
 * Limits how much of a document may come from expanding aliases. The limits are those of go-yaml (decode.go,
 * added for CVE-2019-11253).
 */

const ALIAS_NODES_FREE = 100;
const NODES_FREE = 1_000;
const RATIO_LOW_NODES = 400_000;
const RATIO_HIGH_NODES = 4_000_000;

export class AliasBudget {
  #nodes = 0;
  #aliasNodes = 0;

  /**
   * Counts one node, which is either written in the document or expanded from an alias. Returns false if the
   * limit is exceeded.
   */
  allows(isExpanded: boolean): boolean {
    this.#nodes += 1;
    if (isExpanded) this.#aliasNodes += 1;
    if (this.#aliasNodes <= ALIAS_NODES_FREE || this.#nodes <= NODES_FREE) return true;
    return this.#aliasNodes / this.#nodes <= allowedAliasRatio(this.#nodes);
  }
}

function allowedAliasRatio(nodes: number): number {
  if (nodes <= RATIO_LOW_NODES) return 0.99;
  if (nodes >= RATIO_HIGH_NODES) return 0.1;
  return 0.99 - 0.89 * ((nodes - RATIO_LOW_NODES) / (RATIO_HIGH_NODES - RATIO_LOW_NODES));
}
