import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "etcd",
  category: "database",
  summary: "An etcd that runs as a workload, and not as the store of the control plane",
  names: /etcdctl|etcdutl/i,
};
