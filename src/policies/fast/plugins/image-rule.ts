import type { Plugin } from "../../framework/plugin.ts";
import type { PodInfo } from "../../framework/pod-info.ts";
import type { SchedulerView } from "../../framework/view.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { FeasibleNodes } from "../feasible-nodes.ts";
import type { GroupedRule } from "../grouped-rule.ts";

/**
 * An optimised implementation of ImageLocality. If no node has any of the pod's images, all nodes score 0, so
 * it does not call the plugin.
 */
export class GroupedImageRule implements GroupedRule {
  readonly #plugin: Plugin;
  #view: SchedulerView | undefined;
  #pod: PodInfo | undefined;
  readonly #isPresent = (name: string): boolean => this.#view?.image(name) !== undefined;

  constructor(plugin: Plugin) {
    this.#plugin = plugin;
  }

  begin({ cache }: ClusterGroups, pod: PodInfo): boolean {
    this.#view = cache;
    this.#pod = pod;
    return true;
  }

  score({ nodes }: FeasibleNodes, totals: Float64Array, weight: number): void {
    const view = this.#view;
    const pod = this.#pod;
    if (view === undefined || pod === undefined || !this.#isAnyImagePresent()) return;
    for (let i = 0; i < nodes.length; i++) {
      const score = this.#plugin.score?.(view, pod, nodes[i] as number, undefined) ?? 0;
      totals[i] = (totals[i] as number) + weight * score;
    }
  }

  #isAnyImagePresent(): boolean {
    const shape = this.#pod?.shape;
    return (
      shape !== undefined && (shape.images.some(this.#isPresent) || shape.volumeImages.some(this.#isPresent))
    );
  }
}
