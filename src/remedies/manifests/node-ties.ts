/** What suggests that a pod needs the very node to which it is pinned. The simulation would run it on any other. */
import { valueAt } from "../../base/units/plain-data.ts";
import { hostPathsOf } from "./replication.ts";
import type { FixTarget } from "./targets.ts";

/** Every node has these files. They include the sockets of the container runtime and of the usual monitoring agents. */
const ON_EVERY_NODE = [
  /^\/(proc|tmp|lib\/modules|sys\/fs|usr\/share\/(zoneinfo|ca-certificates)|var\/(log|lib\/(docker|kubelet)))(\/|$)/,
  /^\/etc\/(localtime|timezone|machine-id|os-release|ssl\/certs|pki\/ca-trust|ca-certificates)(\/|$)/,
  /^(\/var)?\/run\/(docker\.sock|containerd|crio|datadog)(\/|$)/,
  /^\/dev\/(shm|log|null|u?random)\/?$/,
];

/** Returns a sentence, which quotes no text of the manifest. */
export function tieToNode(target: FixTarget): string | undefined {
  const { source, paths, workload } = target;
  const mounted = hostPathsOf(target).filter((path) => !ON_EVERY_NODE.some((pattern) => pattern.test(path)));
  if (mounted.some((path) => /^\/dev(\/|$)/.test(path))) return "It mounts a device of its node.";
  if (mounted.length > 0) return "It mounts files of its node (hostPath).";
  const pod = paths.pod && valueAt(source?.manifest, paths.pod);
  const { containers } = workload.template.spec;
  const hasHostPort = containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort));
  if (hasHostPort || valueAt(pod, ["hostNetwork"]) === true)
    return "It listens on the address of its node, which its clients may name.";
  const isPrivileged = containers.some(
    (_, index) => valueAt(pod, ["containers", index, "securityContext", "privileged"]) === true,
  );
  return isPrivileged ? "It is privileged, so it may use the devices of its node." : undefined;
}
