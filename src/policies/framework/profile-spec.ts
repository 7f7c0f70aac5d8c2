/** The configuration from which a scheduling framework is built. */
import type { KubernetesVersion } from "../../kube/api/version.ts";
import type { TypicalPod } from "../research/gpu-cards/fragmentation.ts";

/** A scheduler profile as plain data: the plugins that run, with their weights and arguments. */
export interface ProfileSpec {
  /** The release of kube-scheduler whose rules the plugins follow. The default is 1.34. */
  readonly kubernetesVersion?: KubernetesVersion;
  readonly schedulerName: string;
  /** The enabled plugins in MultiPoint order. A plugin runs at each extension point that it implements. */
  readonly plugins: readonly {
    readonly name: string;
    /** 0 disables the plugin's Score. */
    readonly scoreWeight: number;
    /** Whether its PreFilter and Filter run. */
    readonly filter: boolean;
    /** Whether its PostFilter runs. */
    readonly postFilter: boolean;
  }[];
  readonly args: Readonly<Record<string, unknown>>;
  /** See `PluginContext`. */
  readonly typicalPods?: readonly TypicalPod[];
  /** From 1 to 100, or 0 for kube-scheduler's adaptive percentage. */
  readonly percentageOfNodesToScore: number;
  /**
   * How to choose among nodes with the same total score: uniformly at random (kube-scheduler until v1.34), the
   * top of a heap of the feasible nodes (since v1.35), the first in node order, or the one with the lowest name.
   */
  readonly tieBreak: "random" | "heap" | "first" | "name";
  /**
   * Set for a policy file, of which only its created plugin shows whether it scores. If it does, these values replace
   * those of the profile, and a plugin without a weight here does not score.
   */
  readonly ifPolicyScores?: {
    readonly policy: string;
    readonly weights: Readonly<Record<string, number>>;
    readonly percentageOfNodesToScore: number;
  };
}
