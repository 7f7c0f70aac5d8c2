import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Portworx",
  category: "storage system",
  summary: "Volumes with replicas on the workers, which need a quorum of the storage nodes",
  // The in-tree volume source, and the driver to which it migrates, are part of the Kubernetes API.
  names: /(?<!pxd\.)portworx(?!-?volume)/i,
  details: [
    'A volume can be attached in every zone, unless its class has `repl: "1"`.',
    "A class with `zones` spreads its `repl` [replicas](../reference/built-in-models.md#replicated-storage) evenly over them. A volume needs a majority of the workers, because each is assumed to be a storage node. With three replicas, it needs two of them.",
    "A Direct Access volume, whose `backend` begins with `pure_`, is on an array and has no replicas on the workers.",
  ],
  sources: ["https://github.com/libopenstorage/gossip: proto/state/quorum.go"],
};
