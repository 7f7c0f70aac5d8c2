/** What a write waits for, in terms of centres. A store decides this, and the network decides how long it takes. */
import type { PartitionFacts } from "../../../base/metrics/cause-facts.ts";
import type { CauseName } from "../../../base/metrics/conditions.ts";
import type { StorageFault } from "../../../base/metrics/storage-faults.ts";
import type { Transport } from "../../network/rules/transport.ts";

/** A wait for the fastest `count` of some members. `to` has the centre of each. */
export interface Wait {
  readonly from: number;
  readonly to: readonly number[];
  readonly count: number;
  /** Set if a read waits for this too. */
  readonly isForReads?: true;
  /** Default: `stream`. */
  readonly transport?: Transport;
}

/** The stages follow each other, and the waits of one stage run side by side. */
export type Stages = readonly (readonly Wait[])[];

/** What becomes of a fraction of the writes. A `stalled` write gets no answer, and a `refused` one gets an error. */
export type WritePart = { readonly fraction: number } & (
  | { readonly kind: "confirmed"; readonly stages: Stages }
  | {
      readonly kind: "stalled" | "refused";
      readonly readPath?: readonly Wait[];
      readonly cause: CauseName;
      readonly partitions?: PartitionFacts;
      /** Set if a volume hangs, which stalls the reads too. */
      readonly storage?: StorageFault;
    }
);

/** The fractions sum to 1. */
export type WritePlan = readonly WritePart[];

/** Returns undefined if the write waits for nothing. */
export function confirmedAfter(...all: Stages): WritePlan | undefined {
  const stages = all
    .map((waits) => waits.filter(({ count }) => count > 0))
    .filter(({ length }) => length > 0);
  return stages.length === 0 ? undefined : [{ kind: "confirmed", fraction: 1, stages }];
}

/** A write must pass both plans. Their last stages run side by side. */
export function alongside(first: WritePlan, second: WritePlan): WritePlan {
  return joined(first, second, (a, b) => [
    ...a.slice(0, -1),
    ...b.slice(0, -1),
    [a, b].flatMap((stages) => stages.at(-1) ?? []),
  ]);
}

/** A write must pass one plan after the other. */
export function inSequence(
  first: WritePlan | undefined,
  second: WritePlan | undefined,
): WritePlan | undefined {
  return first && second ? joined(first, second, (a, b) => [...a, ...b]) : (first ?? second);
}

function joined(first: WritePlan, second: WritePlan, join: (a: Stages, b: Stages) => Stages): WritePlan {
  return first.flatMap((a) =>
    second.map((b): WritePart => {
      const fraction = a.fraction * b.fraction;
      if (a.kind !== "confirmed") return { ...a, fraction };
      if (b.kind !== "confirmed") return { ...b, fraction };
      return { ...a, fraction, stages: join(a.stages, b.stages) };
    }),
  );
}

/** Stalls the writes beyond the fraction that the replication streams can carry. */
export function throttled(plan: WritePlan, carried: number): WritePlan {
  if (carried === 1) return plan;
  return plan.flatMap((part): WritePart[] => {
    if (part.kind !== "confirmed") return [part];
    const { fraction, stages } = part;
    return [
      { ...part, fraction: fraction * carried },
      {
        kind: "stalled",
        fraction: fraction * (1 - carried),
        cause: "writesOutrunLink",
        readPath: stages.flat(),
      },
    ];
  });
}

/** `readPath` leads to the member that stalls the writes, and still answers reads. */
export function stalledBy(cause: CauseName, readPath: readonly Wait[] = []): WritePlan {
  return [{ kind: "stalled", fraction: 1, cause, readPath }];
}

/** A read needs no commit, but must get to the primary, a quorum or its partition's leader. It may need no plan at all. */
export function readPlanOf(plan: WritePlan): WritePlan | undefined {
  if (plan.some((part) => part.kind === "stalled" && part.storage)) return plan;
  const offline = plan.find((part) => part.kind === "refused" && part.cause === "partitionOffline");
  if (offline) return [offline, { kind: "confirmed", fraction: 1 - offline.fraction, stages: [] }];
  const parts = plan.map((part) => {
    const waits = part.kind === "confirmed" ? part.stages.flat() : (part.readPath ?? []);
    const stages = waits.flatMap((wait) => (wait.isForReads ? [[wait]] : []));
    return { kind: "confirmed", fraction: part.fraction, stages } as const;
  });
  return parts.some(({ stages }) => stages.length > 0) ? parts : undefined;
}

/** The path from a pod without the data to the primary. */
export function toPrimary(from: number, to: number): Wait {
  return { ...allOf(from, [to]), isForReads: true };
}

export function allOf(from: number, to: readonly number[]): Wait {
  return { from, to, count: to.length };
}
