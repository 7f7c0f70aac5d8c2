import { isAtLeast } from "../../kube/api/version.ts";
import { GroupedImageRule } from "../fast/plugins/image-rule.ts";
import { MAX_NODE_SCORE, type Plugin, type PluginFactory } from "../framework/plugin.ts";
import type { NodeInfo } from "../framework/view.ts";

const MEBIBYTE = 1024 * 1024;
/** A total image size below this scores 0 (imagelocality.minThreshold). */
const MIN_BYTES = 23 * MEBIBYTE;
/**
 * A total image size above this amount per container adds nothing more (imagelocality.maxContainerThreshold).
 */
const MAX_BYTES_PER_CONTAINER = 1000 * MEBIBYTE;

/**
 * ImageLocality prefers nodes that already have the pod's images, weighted by image size and by the fraction
 * of nodes that have each image. Since v1.36, image volumes count too, but they do not raise the upper bound.
 */
export const imageLocality: PluginFactory = {
  name: "ImageLocality",
  description: "Prefers nodes that already have the pod's images, weighted by image size and spread.",
  origin: "kubernetes",
  create: (_args, { kubernetesVersion }) => {
    const countsVolumes = isAtLeast(kubernetesVersion, "1.36");
    const namesByNode = new WeakMap<NodeInfo, ReadonlySet<string>>();
    const namesOf = (info: NodeInfo) =>
      namesByNode.getOrInsertComputed(info, () => new Set(info.images.flatMap((image) => image.names)));
    const plugin: Plugin = {
      name: "ImageLocality",
      // The number of nodes that have an image affects every node's score.
      dependsOn: "cluster",
      score(view, pod, node) {
        const { images, volumeImages } = pod.shape;
        let bytes = 0;
        for (const name of countsVolumes && volumeImages.length > 0 ? [...images, ...volumeImages] : images) {
          const state = view.image(name);
          if (state === undefined || !namesOf(view.node(node)).has(name)) continue;
          bytes += Math.trunc(state.sizeBytes * (state.nodes / view.nodeOrder.length));
        }
        return scoreOf(bytes, images.length);
      },
      normalizer: "none",
    };
    return { ...plugin, grouped: new GroupedImageRule(plugin) };
  },
};

function scoreOf(bytes: number, containers: number): number {
  const max = MAX_BYTES_PER_CONTAINER * containers;
  const counted = bytes < MIN_BYTES ? MIN_BYTES : Math.min(bytes, max);
  return Math.trunc((MAX_NODE_SCORE * (counted - MIN_BYTES)) / (max - MIN_BYTES));
}
