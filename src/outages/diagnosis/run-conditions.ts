/** Finds the conditions of a run by their subject and period. */
import { ownerOf } from "../../base/metrics/bad-states.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { databaseChain } from "./diagnose.ts";
import type { Root } from "./types.ts";

export type ClusterSpan = Pick<ConditionRow, "cluster" | "fromUs" | "untilUs">;

export class RunConditions {
  readonly #byOwner: ReadonlyMap<string, readonly ConditionRow[]>;
  readonly #ofNodes: readonly ConditionRow[];

  constructor(rows: readonly ConditionRow[]) {
    this.#byOwner = Map.groupBy(rows, ownerOf);
    this.#ofNodes = rows.filter(
      ({ condition, facts }) => condition === "noNewNode" || facts?.provider || facts?.blockedBy,
    );
  }

  of(owner: string): readonly ConditionRow[] {
    return this.#byOwner.get(owner) ?? [];
  }

  during(span: ClusterSpan, owner: string): ConditionRow[] {
    return this.of(owner).filter((row) => holdsDuring(row, span));
  }

  /** The row of a Service belongs to no cluster, so that the rows of every cluster count. */
  overlapping(span: ClusterSpan, owner: string): ConditionRow[] {
    return this.of(owner).filter(
      (row) => row.cluster === (span.cluster ?? row.cluster) && overlaps(row, span),
    );
  }

  /** Returns the conditions that keep pods from nodes, whatever their workload. */
  ofNodes(span: ClusterSpan): ConditionRow[] {
    return this.#ofNodes.filter((row) => holdsDuring(row, span));
  }

  /** A full database comes first, because it takes the leases of the other components. */
  controlPlaneChain(during: ClusterSpan & Partial<ConditionRow>, components: readonly string[]): Root[] {
    const rows = components.flatMap((of) => this.during(during, of));
    const full = databaseChain(rows);
    if (full.length > 0 && during.cause !== "quorumLost") return full;
    const leaderless = [...rows.toReversed(), during].filter(({ condition }) => condition === "noLeader");
    const { of, cause } = (during.of === "etcd" ? during : leaderless[0]) ?? {};
    return of && cause ? [{ kind: "leaderless", of, cause }] : [];
  }
}

/** Only a condition that lasts can explain a state that lasts. */
function holdsDuring(row: ConditionRow, span: ClusterSpan): boolean {
  return row.cluster === span.cluster && (span.untilUs === null ? row.untilUs === null : overlaps(row, span));
}

function overlaps(a: ClusterSpan, b: ClusterSpan): boolean {
  return (
    a.fromUs <= (b.untilUs ?? Number.POSITIVE_INFINITY) && b.fromUs <= (a.untilUs ?? Number.POSITIVE_INFINITY)
  );
}
