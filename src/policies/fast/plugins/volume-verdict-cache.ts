/**
 * Caches VolumeBinding's filter result per node, for pods whose unbound claims have equal specs. Few nodes
 * change between two such pods, so most results can be reused.
 */

import type { Rejection } from "../../framework/decision.ts";
import type { VolumesView } from "../../framework/volumes.ts";
import { classOf, type PodClaims, SELECTED_NODE } from "../../kubernetes/volume-claims.ts";
import type { VolumeNodes } from "./volume-nodes.ts";

/** Returns a filter's result for one node. */
export type NodeFilter = (node: number) => Rejection | undefined;

/** The cache is cleared when it holds more distinct claim specs than this. */
const MAX_CLAIM_SPECS = 64;

/**
 * Two arrays indexed by node id: the cached filter result, and the node's version (`VolumeNodes.versions`)
 * when it was computed. The result is valid while the node has that version.
 */
interface CachedVerdicts {
  readonly verdicts: (Rejection | undefined)[];
  readonly versions: number[];
}

/**
 * The cached filter results of one VolumeBinding plugin. An instance must be used with only one scheduler
 * cache.
 */
export class VolumeVerdictCache {
  readonly #bySpecs = new Map<string, CachedVerdicts>();
  /**
   * For each storage class, how many of the changes to its unclaimed volumes have been applied to this cache.
   */
  readonly #changesApplied = new Map<string, number>();
  #volumes: VolumesView | undefined;
  #provisioningVersion = 0;

  /**
   * Adds caching to VolumeBinding's filter for one scheduling attempt. Results are not cached if a claim is
   * bound, pre-bound or has a selected node.
   */
  memoize(
    nodes: VolumeNodes,
    volumes: VolumesView,
    { bound, delayed, preBound }: PodClaims,
    runFilter: NodeFilter,
  ): NodeFilter {
    if (bound.length > 0 || [...preBound.values()].some(({ length }) => length > 0)) return runFilter;
    if (delayed.some(({ metadata }) => metadata.annotations[SELECTED_NODE] !== undefined)) return runFilter;
    this.#invalidateChanged(nodes, volumes, delayed.map(classOf));
    const specsKey = JSON.stringify(delayed.map(({ spec }) => ({ ...spec, storage: String(spec.storage) })));
    const cached = this.#bySpecs.getOrInsertComputed(specsKey, () => ({ verdicts: [], versions: [] }));
    const { verdicts, versions } = cached;
    while (versions.length < nodes.versions.length) {
      versions.push(0);
      verdicts.push(undefined);
    }
    return (node) => {
      const version = nodes.versions[node] as number;
      if (versions[node] !== version) verdicts[node] = runFilter(node);
      versions[node] = version;
      return verdicts[node];
    };
  }

  #invalidateChanged(nodes: VolumeNodes, volumes: VolumesView, classNames: readonly string[]): void {
    if (volumes !== this.#volumes) this.#changesApplied.clear();
    const isSame = volumes === this.#volumes && volumes.provisioningVersion === this.#provisioningVersion;
    if (!isSame || this.#bySpecs.size > MAX_CLAIM_SPECS) this.#bySpecs.clear();
    this.#volumes = volumes;
    this.#provisioningVersion = volumes.provisioningVersion;
    for (const className of classNames) {
      const changes = volumes.changesOfUnclaimed(className);
      const fresh = changes.slice(this.#changesApplied.get(className) ?? 0);
      this.#changesApplied.set(className, changes.length);
      // An undefined entry is a changed volume that is not tied to specific node labels. It may be accessible
      // from any node, so all cached results are dropped.
      if (fresh.includes(undefined)) this.#bySpecs.clear();
      else nodes.invalidate(fresh.flatMap((pins) => pins ?? []));
    }
  }
}
