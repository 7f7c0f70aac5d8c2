/** Runs PreScore, Score and NormalizeScore for one profile, and applies the plugin weights. */
import type { BaseView } from "./cache.ts";
import { normalize } from "./normalize.ts";
import { MAX_NODE_SCORE, type Plugin } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";

export interface ScorePlugin {
  readonly plugin: Plugin;
  readonly weight: number;
}

/** One plugin's scores in one attempt. `raw[i]` and `normalized[i]` belong to `nodes[i]`. */
export interface PluginScores {
  readonly plugin: string;
  readonly weight: number;
  readonly raw: Float64Array;
  readonly normalized: Float64Array;
}

export class ScoreRunner {
  readonly #plugins: readonly ScorePlugin[];
  /** Buffers that every attempt overwrites. */
  #scores = new Float64Array(0);
  #totals = new Float64Array(0);

  constructor(plugins: readonly ScorePlugin[]) {
    this.#plugins = plugins;
  }

  get hasScoring(): boolean {
    return this.#plugins.length > 0;
  }

  /**
   * Returns the weighted totals, where entry i belongs to `nodes[i]`. They are valid until the next call. A
   * plugin that PreScore skips adds 0. If `details` is given, each plugin's scores are appended to it.
   */
  run(view: BaseView, pod: PodInfo, nodes: Int32Array, details?: PluginScores[]): Float64Array {
    const totals = this.totalsFor(nodes);
    for (const scorer of this.#plugins) this.add(scorer, view, pod, nodes, details);
    return totals;
  }

  /** Returns a total of 0 for each node, valid until the next call. */
  totalsFor(nodes: Int32Array): Float64Array {
    this.#reserve(nodes.length);
    return this.#totals.fill(0, 0, nodes.length);
  }

  /** Runs one plugin on each node and adds its weighted scores to the totals. */
  add(
    { plugin, weight }: ScorePlugin,
    view: BaseView,
    pod: PodInfo,
    nodes: Int32Array,
    details?: PluginScores[],
  ): void {
    const state = plugin.preScore?.(view, pod, nodes);
    if (state?.kind === "skip") return;
    this.#score(plugin, view, pod, nodes, state?.state);
    const raw = details === undefined ? undefined : this.#scores.slice(0, nodes.length);
    if (plugin.normalizeScore !== undefined) {
      const scores = this.#scores.subarray(0, nodes.length);
      plugin.normalizeScore(view, pod, nodes, scores, state?.state);
    } else {
      normalize(plugin.normalizer ?? "none", this.#scores, nodes.length);
    }
    this.#addWeighted(plugin, weight, view, nodes);
    if (details !== undefined && raw !== undefined) {
      const normalized = this.#scores.slice(0, nodes.length);
      details.push({ plugin: plugin.name, weight, raw, normalized });
    }
  }

  #score(plugin: Plugin, view: BaseView, pod: PodInfo, nodes: Int32Array, state: unknown): void {
    const scores = this.#scores;
    for (let i = 0; i < nodes.length; i++) {
      scores[i] = plugin.score?.(view, pod, nodes[i] as number, state) ?? 0;
    }
  }

  #addWeighted(plugin: Plugin, weight: number, view: BaseView, nodes: Int32Array): void {
    const scores = this.#scores;
    const totals = this.#totals;
    for (let i = 0; i < nodes.length; i++) {
      const score = scores[i] as number;
      if (!(score >= 0 && score <= MAX_NODE_SCORE && Math.floor(score) === score)) {
        const error = new InvalidScoreError(plugin.name, view.node(nodes[i] as number).name, score);
        throw plugin.locateScoreError?.(error) ?? error;
      }
      totals[i] = (totals[i] as number) + score * weight;
    }
  }

  #reserve(count: number): void {
    if (this.#scores.length >= count) return;
    this.#scores = new Float64Array(2 * count);
    this.#totals = new Float64Array(2 * count);
  }
}

/** A plugin returned a score outside the allowed range. This is a bug in the plugin. */
export class InvalidScoreError extends Error {
  override readonly name = "InvalidScoreError";
  readonly score: number;

  constructor(plugin: string, node: string, score: number) {
    super(
      `policy ${plugin} gave node ${node} the score ${score} after normalisation; expected an integer 0..${MAX_NODE_SCORE}` +
        " (round the score, or declare a normalizer)",
    );
    this.score = score;
  }
}
