/** What `kubectl get nodes,storageclasses -o yaml` prints. The fields follow published output of EKS and k3s; the values are ours. */
import { writeYaml } from "../../../src/kube/read/yaml.ts";

type Plain = Record<string, unknown>;

const TIME = "2026-10-17T10:40:12Z";

export function kubectlList(items: readonly Plain[]): string {
  return writeYaml({ apiVersion: "v1", items, kind: "List", metadata: { resourceVersion: "" } });
}

export function eksNode(index: number, zone: string, taints: readonly Plain[] = []): Plain {
  const name = `ip-10-0-${index}-17.eu-west-1.compute.internal`;
  const labels = {
    "eks.amazonaws.com/capacityType": "ON_DEMAND",
    "eks.amazonaws.com/nodegroup": taints.length === 0 ? "apps" : "batch",
    "eks.amazonaws.com/nodegroup-image": "ami-0123456789abcdef0",
    "failure-domain.beta.kubernetes.io/region": "eu-west-1",
    "failure-domain.beta.kubernetes.io/zone": zone,
    "node.kubernetes.io/instance-type": "m6i.2xlarge",
    "topology.ebs.csi.aws.com/zone": zone,
    "topology.kubernetes.io/region": "eu-west-1",
    "topology.kubernetes.io/zone": zone,
  };
  const annotations = {
    "alpha.kubernetes.io/provided-node-ip": `10.0.${index}.17`,
    "csi.volume.kubernetes.io/nodeid": `{"ebs.csi.aws.com":"i-0${index}"}`,
  };
  const spec = { providerID: `aws:///${zone}/i-0${index}`, ...(taints.length > 0 && { taints }) };
  return node(name, { labels, annotations }, spec, "v1.34.1-eks-113cf36");
}

/** The first node is the server. None has a zone. */
export function k3sNode(index: number): Plain {
  const name = `k3s-${index}`;
  const roles = { "node-role.kubernetes.io/control-plane": "true", "node-role.kubernetes.io/master": "true" };
  const metadata = {
    labels: { "node.kubernetes.io/instance-type": "k3s", ...(index === 0 && roles) },
    annotations: {
      "flannel.alpha.coreos.com/backend-type": "vxlan",
      "k3s.io/node-args": index === 0 ? '["server"]' : '["agent"]',
      "k3s.io/node-env": '{"K3S_TOKEN":"********"}',
    },
    finalizers: ["wrangler.cattle.io/node"],
  };
  const podCIDR = `10.42.${index}.0/24`;
  return node(name, metadata, { podCIDR, podCIDRs: [podCIDR], providerID: `k3s://${name}` }, "v1.34.1+k3s1");
}

export function storageClass(name: string, provisioner: string, isDefault = false): Plain {
  const annotations = { "storageclass.kubernetes.io/is-default-class": String(isDefault) };
  return {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { annotations, creationTimestamp: TIME, name, resourceVersion: "274", uid: `uid-${name}` },
    provisioner,
    reclaimPolicy: "Delete",
    volumeBindingMode: "WaitForFirstConsumer",
  };
}

function node(
  name: string,
  { labels, annotations, ...metadata }: { labels: Plain; annotations: Plain },
  spec: Plain,
  kubeletVersion: string,
): Plain {
  const condition = (type: string, status: string, reason: string): Plain => ({
    lastHeartbeatTime: TIME,
    lastTransitionTime: TIME,
    reason,
    status,
    type,
  });
  const resources = {
    "ephemeral-storage": "76224326324",
    "hugepages-1Gi": "0",
    "hugepages-2Mi": "0",
    pods: "58",
  };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      ...metadata,
      annotations: {
        ...annotations,
        "node.alpha.kubernetes.io/ttl": "0",
        "volumes.kubernetes.io/controller-managed-attach-detach": "true",
      },
      creationTimestamp: TIME,
      labels: {
        ...labels,
        "beta.kubernetes.io/arch": "amd64",
        "beta.kubernetes.io/os": "linux",
        "kubernetes.io/arch": "amd64",
        "kubernetes.io/hostname": name,
        "kubernetes.io/os": "linux",
      },
      name,
      resourceVersion: "119751",
      uid: `uid-${name}`,
    },
    spec,
    status: {
      addresses: [{ address: name, type: "Hostname" }],
      allocatable: { ...resources, cpu: "7910m", memory: "31304452Ki" },
      capacity: { ...resources, cpu: "8", memory: "32321284Ki" },
      conditions: [
        condition("MemoryPressure", "False", "KubeletHasSufficientMemory"),
        condition("DiskPressure", "False", "KubeletHasNoDiskPressure"),
        condition("PIDPressure", "False", "KubeletHasSufficientPID"),
        condition("Ready", "True", "KubeletReady"),
      ],
      daemonEndpoints: { kubeletEndpoint: { Port: 10250 } },
      images: [{ names: ["registry.example/pause:3.10"], sizeBytes: 301463 }],
      nodeInfo: { architecture: "amd64", kubeletVersion, operatingSystem: "linux", osImage: "Linux" },
      runtimeHandlers: [{ features: { recursiveReadOnlyMounts: true, userNamespaces: true }, name: "runc" }],
    },
  };
}
