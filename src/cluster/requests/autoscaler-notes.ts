/** Adds to the causes of an overload what the workload's HorizontalPodAutoscaler did meanwhile. */
import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { durationText } from "../../base/units/duration-text.ts";
import type { Micros } from "../../base/units/time.ts";
import type { AutoscalerState, HorizontalController } from "../autoscaling/horizontal.ts";

const OVERLOADS: ReadonlySet<CauseKindName> = new Set([
  "overloaded",
  "hotZone",
  "livenessKill",
  "readinessFailed",
]);
/** A note lists this many steps, and then the last one. */
const STEPS_MAX = 3;
/** Rows with less than this fraction of a cause's failed requests do not count towards its period. */
const ROW_MIN_FRACTION = 0.01;

interface Scaling {
  readonly atUs: Micros;
  readonly from: number;
  readonly to: number;
}

interface Note {
  readonly text: string;
  /** Set if this limit kept the autoscaler from reacting at all. */
  readonly maxReplicas?: number;
}

export class AutoscalerNotes {
  readonly #controller: HorizontalController;
  readonly #scalings = new Map<AutoscalerState, Scaling[]>();
  readonly #cluster: string | undefined;

  /** `cluster` is the name of the controller's cluster, if there are several. */
  constructor(controller: HorizontalController, now: () => Micros, cluster?: string) {
    this.#cluster = cluster;
    this.#controller = controller;
    for (const scaled of controller.scaled) this.#scalings.set(scaled, []);
    controller.onScaling((scaled, from, to) => this.#scalings.get(scaled)?.push({ atUs: now(), from, to }));
  }

  annotate(rows: readonly CauseRow[]): CauseRow[] {
    const overloads = rows.filter(
      (row) =>
        row.cluster === this.#cluster &&
        row.note === undefined &&
        (row.effect === "overload" || OVERLOADS.has(row.kind)),
    );
    const notes = new Map<CauseRow, Note>();
    for (const group of Map.groupBy(overloads, ({ object, kind }) => `${kind}\n${object}`).values()) {
      const scaled = this.#controller.scaled.find(({ target }) => target.workload === group[0]?.object);
      if (scaled === undefined) continue;
      const note = this.#noteOn(scaled, group);
      for (const row of group) notes.set(row, note);
    }
    return rows.map((row) => {
      const { text, maxReplicas } = notes.get(row) ?? {};
      if (text === undefined) return row;
      return {
        ...row,
        note: text,
        ...(maxReplicas !== undefined && { facts: { ...row.facts, maxReplicas } }),
      };
    });
  }

  #noteOn(scaled: AutoscalerState, rows: readonly CauseRow[]): Note {
    const largest = rows.reduce((max, row) => Math.max(max, row.failedRequests), 0);
    const main = rows.filter(({ failedRequests }) => failedRequests >= ROW_MIN_FRACTION * largest);
    const fromUs = main.reduce((min, row) => Math.min(min, row.fromUs), Number.POSITIVE_INFINITY);
    const untilUs = main.reduce((max, row) => Math.max(max, row.untilUs), 0);
    const all = this.#scalings.get(scaled) ?? [];
    const { metadata, spec } = scaled.autoscaler;
    const name = `HorizontalPodAutoscaler ${metadata.namespace}/${metadata.name}`;
    const steps = all.filter(({ atUs, from, to }) => atUs >= fromUs && atUs <= untilUs && to > from);
    const [first] = steps;
    if (first !== undefined) {
      const shown = steps.filter((_, i) => i < STEPS_MAX || i === steps.length - 1);
      const texts = shown.map(({ atUs, to }) => `${to} at ${durationText(atUs)}`);
      const limit = steps.at(-1)?.to === spec.maxReplicas ? ", which is its maxReplicas" : "";
      return { text: `${name} raised the replicas from ${first.from} to ${texts.join(", then ")}${limit}` };
    }
    const next = all.find(({ atUs }) => atUs > untilUs);
    const replicas = next?.from ?? this.#controller.replicasOf(scaled);
    const { maxReplicas } = spec;
    if (replicas >= maxReplicas)
      return { text: `${name} was already at its maxReplicas of ${maxReplicas}`, maxReplicas };
    const until = next && next.to > next.from ? ` until ${durationText(next.atUs)}` : "";
    const isByMean = rows[0]?.kind === "hotZone" && scaled.status.conditions.ScalingActive?.status === true;
    return {
      text: `${name} added no replica to the ${replicas}${until}${isByMean ? ", because it looks at the mean of all pods" : ""}`,
    };
  }
}
