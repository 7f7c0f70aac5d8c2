/**
 * Runs the Permit extension point and the related hooks, for pods that have been assigned a node but may have
 * to wait before they are bound.
 */
import type { PermitResult, Plugin } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";

export class Permits {
  readonly #plugins: readonly Plugin[];

  constructor(plugins: Iterable<Plugin>) {
    this.#plugins = [...plugins].filter(({ permit, giveUp, forget }) => permit ?? giveUp ?? forget);
  }

  /**
   * Decides whether an assumed pod may be bound. The first plugin that makes it wait determines the result.
   */
  ask(pod: PodInfo): PermitResult {
    const others: PodInfo[] = [];
    for (const plugin of this.#plugins) {
      const result = plugin.permit?.(pod);
      if (result?.kind === "wait") return result;
      others.push(...(result?.others ?? []));
    }
    return { kind: "allow", others };
  }

  /**
   * Notifies the plugins that the pod found no node ("refused") or lost the node on which it was waiting in
   * Permit ("lost"). Returns the other waiting pods that must release their nodes too, such as the rest of
   * its PodGroup.
   */
  giveUp(pod: PodInfo, why: "refused" | "lost"): readonly PodInfo[] {
    return this.#plugins.flatMap((plugin) => plugin.giveUp?.(pod, why) ?? []);
  }

  /** Reports that the pod was deleted. */
  forget(pod: PodInfo): void {
    for (const plugin of this.#plugins) plugin.forget?.(pod);
  }
}
