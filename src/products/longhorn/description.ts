import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Longhorn",
  category: "storage system",
  summary:
    "Volumes with replicas on the workers, their release from a lost node, and the NFS servers of shared volumes",
  names: /longhorn/i,
  details: [
    'A volume can be attached in every zone, unless its class has `numberOfReplicas: "1"`. That one replica is on the node of the pod. This is certain with `dataLocality: strict-local`, and otherwise the worst case.',
    "A class with `replicaZoneSoftAntiAffinity: disabled` has its `numberOfReplicas` [replicas](../reference/built-in-models.md#replicated-storage) in different zones. A volume needs one of them, and a pod needs to reach only one. It pauses for 8 s when it loses a replica.",
    "The settings come from [`spec.longhorn`](../reference/scenario-data.md#speclonghorn), or else from a Setting, the ConfigMap `longhorn-default-setting`, a HelmChart or a HelmRelease.",
    "With `node-down-pod-deletion-policy`, a terminating pod on a lost node is deleted up to 30 s after its grace period, and its volume is detached.",
    "A ReadWriteMany volume has one NFS server. Its loss blocks all pods until the node is NotReady, and for another 105 s. With `rwx-volume-fast-failover`, it blocks them for 52 s. Each failure of a node that can run that server counts as its loss. A drain does not.",
  ],
  sources: [
    "https://github.com/longhorn/longhorn-manager: handlePodDeletionIfNodeDown, share_manager_controller.go",
    "https://longhorn.io/docs: Customizing Default Settings, ReadWriteMany (RWX) Volume",
  ],
};
