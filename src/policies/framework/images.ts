import type { NodeInfo } from "./view.ts";

interface ImageState {
  /** The size that the first node reported. */
  readonly sizeBytes: number;
  nodes: number;
}

/**
 * The container images on the cluster's nodes, by name. An image keeps the size that the first node reported
 * for as long as any node has it.
 */
export class ImageStates {
  /** Incremented when an image first appears on a node or disappears from its last node. */
  version = 0;
  readonly #states = new Map<string, ImageState>();

  get(name: string): { readonly sizeBytes: number; readonly nodes: number } | undefined {
    return this.#states.get(name);
  }

  add(info: NodeInfo): void {
    for (const [name, sizeBytes] of namesOf(info)) {
      const state = this.#states.get(name);
      if (state === undefined) {
        this.#states.set(name, { sizeBytes, nodes: 1 });
        this.version++;
      } else state.nodes++;
    }
  }

  remove(info: NodeInfo): void {
    for (const name of namesOf(info).keys()) {
      const state = this.#states.get(name);
      if (state === undefined) continue;
      state.nodes--;
      if (state.nodes > 0) continue;
      this.#states.delete(name);
      this.version++;
    }
  }
}

/** Returns the sizes of the node's images by name. A repeated name counts once, with its first size. */
function namesOf(info: NodeInfo): Map<string, number> {
  const sizes = new Map<string, number>();
  for (const image of info.images) {
    for (const name of image.names) if (!sizes.has(name)) sizes.set(name, image.sizeBytes);
  }
  return sizes;
}
