/**
 * Reads how kube-vip announces the addresses of Services and of the API.
 *
 * With ARP, the holder of a Lease has the address. It gives the address up when it cannot renew the Lease, so a Service
 * is down without the API although its pods run. With BGP, every node announces the address and needs no Lease, unless
 * `svc_election` elects one node for each Service. For example, a DaemonSet with `vip_arp` and `svc_enable` gives a virtual
 * IP on its nodes, and the same with `bgp_enable` gives an anycast address.
 *
 * Sources in github.com/kube-vip/kube-vip: pkg/manager/worker (the modes) and pkg/services/watch_services.go (the classes).
 */
import { type Micros, SECOND, YEAR } from "../../base/units/time.ts";
import { subjectText } from "../../base/words.ts";
import { daemonNodes } from "../../cluster/model/daemon-nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Service } from "../../kube/api/services.ts";
import { flagValue } from "../../kube/read/command-flags.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { AddressLease, Announcement } from "../../scenario/balancers/announcer.ts";
import type { WrittenObjects } from "../../scenario/compile/objects.ts";
import { timerUs } from "../../scenario/evidence/manifests.ts";
import type { Timer } from "../../scenario/evidence/timers.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import { isKubeVipImage, KUBE_VIP_FLAGS } from "./settings.ts";

type Variable = keyof typeof KUBE_VIP_FLAGS;
type Manifests = Pick<WrittenObjects, "objects" | "configuration">;

/** A workload or static pod that runs kube-vip. */
interface KubeVip {
  readonly object: KubernetesObject;
  readonly image: string;
  text(name: Variable): string;
  isOn(name: Variable): boolean;
}

const CONTROL_PLANE_ROLE = "node-role.kubernetes.io/control-plane";
const DEFAULT_CLASS = "kube-vip.io/kube-vip-class";
const DEFAULT_HOLD_US = 30 * SECOND;

/**
 * Returns the announcements of the Service, or of any without `service`. A static pod that names no node runs on
 * `controlPlaneNodes`.
 */
export function kubeVipAnnouncements(
  service: Service | undefined,
  written: Manifests,
  nodes: readonly TopologyNode[],
  controlPlaneNodes: readonly string[],
): Announcement[] {
  const serving = kubeVipsIn(written).filter(
    (instance) => instance.isOn("svc_enable") && (service === undefined || serves(instance, service)),
  );
  // A snapshot also has the pods of the DaemonSet.
  const workloads = serving.filter(({ object }) => object.kind !== "Pod");
  const instances = workloads.length > 0 ? workloads : serving;
  const [first] = instances;
  if (first === undefined) return [];
  // Its usual DaemonSet selects the control plane's role, which the node pools of a scenario need not have as a label.
  const withRoles = nodes.map((node) =>
    controlPlaneNodes.includes(node.name)
      ? { ...node, labels: { [CONTROL_PLANE_ROLE]: "", ...node.labels } }
      : node,
  );
  const running = new Set(
    instances.flatMap(({ object }) => {
      if (object.kind === "DaemonSet") return daemonNodes(object.template, withRoles).map(({ name }) => name);
      if (object.kind !== "Pod") return [];
      return object.spec.nodeName ?? controlPlaneNodes;
    }),
  );
  const lease = serviceLeaseOf(first);
  return [
    {
      kind: lease === undefined ? "bgp" : "vrrp",
      source: subjectText(subjectOf(first.object)),
      nodes: nodes.filter(({ name }) => running.has(name)),
      ...(lease && { lease }),
      ...(first.isOn("bgp_enable") && { holdUs: holdUsOf(first) }),
    },
  ];
}

/** Returns the Leases with which the addresses of Services are held. */
export function kubeVipLeases(written: Manifests): AddressLease[] {
  return kubeVipsIn(written).flatMap(
    (instance) => (instance.isOn("svc_enable") && serviceLeaseOf(instance)) || [],
  );
}

/** Returns how long the address of the API stays with a lost node. */
export function kubeVipApiTimers(written: Manifests): Timer[] {
  return kubeVipsIn(written)
    .filter((instance) => instance.isOn("cp_enable"))
    .map((instance) => {
      const { durationUs, source } = leaseOf(instance);
      return instance.isOn("bgp_enable") && !instance.isOn("vip_leaderelection")
        ? { us: holdUsOf(instance), source: settingText("bgp_hold_time", instance) }
        : { us: durationUs, source };
    });
}

function kubeVipsIn({ objects, configuration }: Manifests): KubeVip[] {
  return objects.flatMap((object) => {
    const container = podSpecOf(object)?.containers.find(({ image }) => isKubeVipImage(image));
    if (container === undefined) return [];
    const settings = configuration.settingsOf(object);
    const words = settings.flatMap(({ name, field }) =>
      name === "args" || name === "command" ? String(field.value) : [],
    );
    // A variable overrides its flag.
    const text = (variable: Variable): string =>
      settings.findLast(({ name }) => name === variable)?.text ||
      (flagValue(words, KUBE_VIP_FLAGS[variable]) ?? "");
    return {
      object,
      image: container.image,
      text,
      isOn: (variable) => /^(?:true|t|1)$/i.test(text(variable)),
    };
  });
}

function serves(instance: KubeVip, { metadata, loadBalancerClass }: Service): boolean {
  if (metadata.annotations["kube-vip.io/ignore"] === "true") return false;
  if (loadBalancerClass === undefined) return !instance.isOn("lb_class_only");
  return loadBalancerClass === (instance.text("lb_class_name") || DEFAULT_CLASS);
}

function serviceLeaseOf(instance: KubeVip): AddressLease | undefined {
  if (instance.isOn("svc_election")) return leaseOf(instance);
  if (instance.isOn("bgp_enable")) return undefined;
  if (instance.isOn("vip_routingtable") && !instance.isOn("vip_leaderelection")) return undefined;
  // One node holds the addresses of all Services, wherever their pods are.
  return { ...leaseOf(instance), ignoresEndpoints: true };
}

/** The defaults are those of the flags, which rose after v1.0. */
function leaseOf(instance: KubeVip): AddressLease {
  const [durationSeconds, renewSeconds] = /:v?(?:0|1\.0)\./.test(instance.image) ? [5, 3] : [15, 10];
  const durationUs = timerUs(instance.text("vip_leaseduration")) || durationSeconds * SECOND;
  const isBgp = instance.isOn("bgp_enable");
  // The routers keep the route to a lost holder until the hold time ends.
  const outlastsLease = isBgp && holdUsOf(instance) > durationUs;
  return {
    durationUs: outlastsLease ? holdUsOf(instance) : durationUs,
    // With this setting, the holder keeps the address until another node has the Lease.
    renewDeadlineUs:
      instance.isOn("vip_preserve_on_leadership_loss") && !isBgp
        ? YEAR
        : timerUs(instance.text("vip_renewdeadline")) || renewSeconds * SECOND,
    source: settingText(outlastsLease ? "bgp_hold_time" : "vip_leaseduration", instance),
  };
}

function holdUsOf(instance: KubeVip): Micros {
  return timerUs(instance.text("bgp_hold_time")) || DEFAULT_HOLD_US;
}

function settingText(variable: Variable, { object }: KubeVip): string {
  return `the ${variable} of ${subjectText(subjectOf(object))}`;
}
