/**
 * What VolumeBinding has said of each node to claims that ask for the same. With volumes on the nodes' own disks no node stands for
 * another, but few have changed since the last such pod.
 */

import type { MemoizeFilter } from "../fast/plugins/volume-rule.js";
import type { Rejection } from "../framework/types.js";
import type { VolumesView } from "../framework/volumes.js";
import { classOf, type PodClaims, SELECTED_NODE } from "./volume-claims.js";
import type { VolumeNodes } from "./volume-nodes.js";

/** Where claims are of more kinds than this, all is forgotten now and then. */
const MOST_KINDS = 64;

/** By node id: a verdict, and the node's stamp at its time. It holds while the node has that stamp. */
interface KnownVerdicts {
  readonly verdicts: (Rejection | undefined)[];
  readonly stamps: number[];
}

/** Of one plugin, which serves one cache. */
export class VerdictsByClaims {
  readonly #byKind = new Map<string, KnownVerdicts>();
  /** By class: how many of its changes have stamped their nodes. */
  readonly #heard = new Map<string, number>();
  #volumes: VolumesView | undefined;
  #provisioningVersion = 0;

  /** For one attempt. undefined where a claim has a volume or a node of its own. */
  recallFor(
    nodes: VolumeNodes,
    volumes: VolumesView,
    { bound, delayed, kept }: PodClaims,
  ): MemoizeFilter | undefined {
    if (bound.length > 0 || [...kept.values()].some(({ length }) => length > 0)) return undefined;
    if (delayed.some(({ metadata }) => metadata.annotations[SELECTED_NODE] !== undefined)) return undefined;
    this.#forgetChanged(nodes, volumes, delayed.map(classOf));
    const kind = JSON.stringify(delayed.map(({ spec }) => ({ ...spec, storage: String(spec.storage) })));
    const known = this.#byKind.get(kind) ?? { verdicts: [], stamps: [] };
    this.#byKind.set(kind, known);
    const { verdicts, stamps } = known;
    while (stamps.length < nodes.stamps.length) {
      stamps.push(0);
      verdicts.push(undefined);
    }
    return (ask) => (node) => {
      const stamp = nodes.stamps[node] as number;
      if (stamps[node] !== stamp) verdicts[node] = ask(node);
      stamps[node] = stamp;
      return verdicts[node];
    };
  }

  #forgetChanged(nodes: VolumeNodes, volumes: VolumesView, classNames: readonly string[]): void {
    if (volumes !== this.#volumes) this.#heard.clear();
    const isSame = volumes === this.#volumes && volumes.provisioningVersion === this.#provisioningVersion;
    if (!isSame || this.#byKind.size > MOST_KINDS) this.#byKind.clear();
    this.#volumes = volumes;
    this.#provisioningVersion = volumes.provisioningVersion;
    for (const className of classNames) {
      const changes = volumes.changesOfUnclaimed(className);
      const fresh = changes.slice(this.#heard.get(className) ?? 0);
      this.#heard.set(className, changes.length);
      // A volume without pins may reach any node.
      if (fresh.includes(undefined)) this.#byKind.clear();
      else nodes.stamp(fresh.flatMap((pins) => pins ?? []));
    }
  }
}
