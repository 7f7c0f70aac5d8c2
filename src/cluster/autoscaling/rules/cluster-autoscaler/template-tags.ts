/**
 * Scale-up from zero on AWS (buildNodeFromTemplate in cloudprovider/aws). Without a node to copy, the Cluster Autoscaler
 * knows the labels and taints of a self-managed group only from the tags of its Auto Scaling group. A missing tag is
 * given by the end of its key: `label/KEY` or `taint/KEY`.
 */
import { listText } from "../../../../base/words.ts";
import type { Labels } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import type { Taint } from "../../../../kube/api/tolerations.ts";
import { NODE_TEMPLATE_TAG } from "../../../../kube/api/well-known.ts";

interface Template {
  readonly labels: Labels;
  readonly taints: readonly Taint[];
}

/** Returns the labels and taints that the autoscaler knows of. */
export function taggedOnly({ labels, taints }: Template, missingTags: readonly string[]): Template {
  return {
    labels: Object.fromEntries(
      Object.entries(labels).filter(([key]) => !missingTags.includes(`label/${key}`)),
    ),
    taints: taints.filter(({ key }) => !missingTags.includes(`taint/${key}`)),
  };
}

/** Returns the reason why an empty group gets no node for the pod, if the pod requires a label that has no tag. */
export function missingTagsText(
  { nodeSelector, affinity }: PodSpec,
  group: string,
  missingTags: readonly string[],
): string | undefined {
  const required = (affinity?.nodeAffinity?.required ?? [])
    .flatMap(({ matchExpressions }) => matchExpressions)
    .filter(({ operator }) => operator !== "NotIn" && operator !== "DoesNotExist");
  const keys = [...Object.keys(nodeSelector), ...required.map(({ key }) => key)];
  const tags = missingTags.filter((tag) => keys.some((key) => tag === `label/${key}`));
  if (tags.length === 0) return undefined;
  const names = listText(tags.map((tag) => NODE_TEMPLATE_TAG + tag));
  return `node group ${group} has no node, so its labels are known only from its tags, which lack ${names} (add that, or set propagateASGTags: true)`;
}
