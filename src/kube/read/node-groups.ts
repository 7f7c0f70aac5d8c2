/**
 * Reads the node groups that an eksctl ClusterConfig or Cluster API objects describe. The defaults are those of
 * eksctl (pkg/apis/eksctl.io/v1alpha5), and the annotations those of the Cluster Autoscaler's Cluster API provider.
 */

import { formatQuantity } from "../../base/units/quantity.ts";
import type { Labels } from "../api/metadata.ts";
import type { Taint } from "../api/tolerations.ts";
import { NODE_TEMPLATE_TAG } from "../api/well-known.ts";
import { allocatableOf } from "../machines/allocatable.ts";
import { machineType } from "../machines/catalogue.ts";
import { PROVIDERS, type ProviderName } from "../providers/table.ts";
import { groupOf } from "./api-groups.ts";
import type { Field } from "./field.ts";
import { nodeLimitText, SIMULATION_LIMITS, type SizeLimits } from "./size-limits.ts";

export interface NodeGroup {
  readonly name: string;
  readonly region: string | undefined;
  /** The zones over which the nodes are spread. It is empty if the file does not name them. */
  readonly zones: readonly string[];
  readonly count: number;
  /** A type of the catalogue. */
  readonly instanceType?: string;
  /** Without a type, these are all resources. With one, they override the type's. */
  readonly allocatable: Readonly<Record<string, string>>;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  /** Set if the Cluster Autoscaler may resize the group. */
  readonly sizes?: { readonly min: number; readonly max: number } | undefined;
  /** The node-template tags that a self-managed group on AWS lacks, as `label/KEY` or `taint/KEY`. */
  readonly missingTags?: readonly string[];
  /** The `updateConfig` of a managed group: a number of nodes, or a percentage such as "50%". */
  readonly drainsAtOnce?: number | string | undefined;
}

/** A node group that the Cluster Autoscaler may resize. */
export interface AutoscaledGroup {
  readonly name: string;
  readonly minSize: number;
  readonly maxSize: number;
  /** The target size, if the object has the current one. */
  readonly count?: number;
  /** Undefined if the size of the nodes is unknown. */
  readonly description?: NodeGroup | undefined;
}

/** Collects the objects first, because a MachineDeployment may precede its machine template. */
export class NodeGroupReader {
  readonly #configs: Field[] = [];
  readonly #deployments: Field[] = [];
  /** The machine types of the infrastructure templates, by `Kind/name`. */
  readonly #templates = new Map<string, string | undefined>();

  readonly #limits: SizeLimits;

  constructor(limits = SIMULATION_LIMITS) {
    this.#limits = limits;
  }

  /** Returns true if the object describes node groups. */
  add(object: Field, kind: string): boolean {
    const group = groupOf(object.at("apiVersion").value);
    if (group === "eksctl.io" && kind === "ClusterConfig") this.#configs.push(object);
    else if (group === "cluster.x-k8s.io" && kind === "MachineDeployment") this.#deployments.push(object);
    else if (group === "infrastructure.cluster.x-k8s.io" && kind.endsWith("MachineTemplate")) {
      const spec = object.in("spec", "template", "spec");
      const type = spec.at("instanceType").optionalString() ?? spec.at("vmSize").optionalString();
      this.#templates.set(`${kind}/${object.in("metadata", "name").string()}`, type);
    } else return false;
    return true;
  }

  /** Returns the MachineDeployments with size annotations, and the eksctl groups whose size can vary. */
  autoscaled(): AutoscaledGroup[] {
    const deployments = this.#deployments.flatMap((object): AutoscaledGroup[] => {
      const [minSize, maxSize] = ["min", "max"].map((bound) => sizeAnnotation(object, bound));
      if (minSize === undefined || maxSize === undefined) return [];
      const [description] = machineDeployment(object, this.#templates, () => []);
      const count = object.in("spec", "replicas").integerOr(0, COUNT);
      return [{ name: object.in("metadata", "name").string(), minSize, maxSize, count, description }];
    });
    return [...this.#configs.slice(0, 1).flatMap(autoscaledEksctlGroups), ...deployments];
  }

  /** The provider of the nodes that an eksctl file has outside its groups. With groups, a warning says that they are left out. */
  provider(): ProviderName | undefined {
    const [config] = this.#configs;
    if (config === undefined) return undefined;
    const [auto, profiles] = [config.in("autoModeConfig", "enabled"), config.at("fargateProfiles")];
    const isAuto = auto.booleanOr(false);
    if (!isAuto && profiles.list().length === 0) return "eks";
    const name = isAuto ? "eks-auto-mode" : "fargate";
    if (config.at("nodeGroups").list().length + config.at("managedNodeGroups").list().length === 0)
      return name;
    const message = `the nodes of ${PROVIDERS[name].title} are left out, so all pods run in the node groups; a snapshot has both`;
    (isAuto ? auto : profiles).problem(message, { warning: "otherCommand", hideValue: true });
    return "eks";
  }

  /** A group whose nodes have an unknown size is left out, with a warning. */
  finish(): NodeGroup[] {
    const [config, second] = this.#configs;
    second
      ?.at("kind")
      .problem("only the first ClusterConfig is used", { warning: "otherCommand", hideValue: true });
    const groups = [
      ...(config === undefined ? [] : eksctlGroups(config)),
      ...this.#deployments.flatMap((object) => machineDeployment(object, this.#templates)),
    ];
    const total = groups.reduce((sum, { count }) => sum + count, 0);
    if (total <= this.#limits.nodes) return groups;
    const largest = groups.reduce((a, b) => (b.count > a.count ? b : a));
    const source =
      this.#deployments.find((one) => one.in("metadata", "name").value === largest.name) ?? config;
    const message = `${nodeLimitText(this.#limits)}, got ${total}; the largest group is ${largest.name}, with ${largest.count}`;
    source?.problem(message, { hideValue: true });
    return [];
  }
}

const EKSCTL_DEFAULTS = { instanceType: "m5.large", count: 2, volumeGiB: 80 };
const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;
const COUNT = { min: 0 };

function eksctlGroups(config: Field): NodeGroup[] {
  const region = config.in("metadata", "region").optionalString();
  const clusterZones = config.at("availabilityZones").strings();
  return ["nodeGroups", "managedNodeGroups"].flatMap((list) =>
    config
      .at(list)
      .list()
      .flatMap((group): NodeGroup[] => {
        const name = group.at("name").string();
        const [alternative] = [
          ...group.at("instanceTypes").strings(),
          ...group.in("instancesDistribution", "instanceTypes").strings(),
        ];
        const fallback = group.at("instanceSelector").present ? "" : EKSCTL_DEFAULTS.instanceType;
        const type = machineType(alternative ?? group.at("instanceType").stringOr(fallback));
        if (type === undefined) return unknownSize(group.at("name"), "an instanceType that Seatrial knows");
        const maxPods = group.at("maxPodsPerNode").optionalInteger({ min: 0 }) || undefined;
        const diskGiB = group.at("volumeSize").integerOr(EKSCTL_DEFAULTS.volumeGiB, { min: 1 });
        const storage = allocatableOf(type, { diskGiB })["ephemeral-storage"] ?? "0";
        const zones = group.at("availabilityZones").strings();
        const capacityType = group.at("spot").booleanOr(false) ? "SPOT" : "ON_DEMAND";
        const managed = {
          "eks.amazonaws.com/nodegroup": name,
          "eks.amazonaws.com/capacityType": capacityType,
        };
        const minSize = group.at("minSize").integerOr(EKSCTL_DEFAULTS.count, COUNT);
        const described: NodeGroup = {
          name,
          region,
          zones: zones.length > 0 ? zones : clusterZones,
          count: group.at("desiredCapacity").integerOr(minSize, COUNT),
          instanceType: type.name,
          allocatable: { "ephemeral-storage": storage, ...(maxPods && { pods: String(maxPods) }) },
          labels: {
            "alpha.eksctl.io/nodegroup-name": name,
            ...(list === "managedNodeGroups" && managed),
            ...(hasOnlySpot(group.at("instancesDistribution")) && { "node-lifecycle": "spot" }),
            ...Object.fromEntries(
              group
                .at("labels")
                .entries()
                .map(([key, { value }]) => [key, String(value ?? "")]),
            ),
          },
          taints: eksctlTaints(group.at("taints")),
          sizes: eksctlSizes(group),
          drainsAtOnce: maxUnavailableOf(group.at("updateConfig")),
        };
        // The autoscaler asks EKS for the labels and taints of a managed group (DescribeNodegroup).
        return [
          list === "nodeGroups" ? { ...described, missingTags: missingTagsOf(group, described) } : described,
        ];
      }),
  );
}

function maxUnavailableOf(update: Field): NodeGroup["drainsAtOnce"] {
  const percent = update.at("maxUnavailablePercentage").optionalInteger({ min: 1, max: 100 });
  return percent === undefined ? update.at("maxUnavailable").optionalInteger({ min: 1 }) : `${percent}%`;
}

/** By default, a group has no base capacity, and only on-demand instances above it. */
function hasOnlySpot(distribution: Field): boolean {
  return (
    distribution.at("onDemandBaseCapacity").integerOr(0, COUNT) === 0 &&
    distribution.at("onDemandPercentageAboveBaseCapacity").integerOr(100, COUNT) === 0
  );
}

function autoscaledEksctlGroups(config: Field): AutoscaledGroup[] {
  const described = eksctlGroups(config);
  return [...config.at("nodeGroups").list(), ...config.at("managedNodeGroups").list()].flatMap((group) => {
    const name = group.at("name").stringOr("");
    const sizes = eksctlSizes(group);
    const description = described.find((one) => one.name === name);
    return sizes === undefined ? [] : [{ name, minSize: sizes.min, maxSize: sizes.max, description }];
  });
}

function eksctlSizes(group: Field): NodeGroup["sizes"] {
  const desired = group.at("desiredCapacity");
  const min = group.at("minSize").integerOr(desired.integerOr(EKSCTL_DEFAULTS.count), COUNT);
  const max = group.at("maxSize").integerOr(min, COUNT);
  return max > min ? { min, max } : undefined;
}

/** With `propagateASGTags`, eksctl writes a tag for each label and taint (Eksctl User Guide, "Scaling up from 0"). */
function missingTagsOf(group: Field, { labels, taints }: NodeGroup): string[] {
  if (group.at("propagateASGTags").booleanOr(false)) return [];
  const needed = [
    ...Object.keys(labels).map((key) => `label/${key}`),
    ...taints.map(({ key }) => `taint/${key}`),
  ];
  return needed.filter((tag) => !group.in("tags", NODE_TEMPLATE_TAG + tag).present);
}

function sizeAnnotation(object: Field, bound: string): number | undefined {
  const field = object.in(
    "metadata",
    "annotations",
    `cluster.x-k8s.io/cluster-api-autoscaler-node-group-${bound}-size`,
  );
  const text = field.optionalString();
  if (text === undefined || /^[0-9]{1,6}$/.test(text)) return text === undefined ? undefined : Number(text);
  field.problem("expected a number of nodes");
  return undefined;
}

/** eksctl accepts a list of taints, or a mapping from keys to `value:effect`. */
function eksctlTaints(taints: Field): Taint[] {
  if (!Array.isArray(taints.value))
    return taints.entries().flatMap(([key, field]) => parseTaint(`${key}=${field.string()}`, field));
  return taints.list().map((taint) => ({
    key: taint.at("key").string(),
    value: String(taint.at("value").value ?? ""),
    effect: taint.at("effect").oneOf(EFFECTS),
  }));
}

function parseTaint(text: string, field: Field): Taint[] {
  const [, key = "", value = "", last] = /^([^=:]+)(?:=([^:]*))?:?(\w*)$/.exec(text) ?? [];
  const effect = EFFECTS.find((one) => one === (last || value));
  if (effect === undefined) field.problem("expected a taint such as key=value:NoSchedule");
  return effect === undefined ? [] : [{ key, value: last === "" ? "" : value, effect }];
}

/** The suffixes of the annotations `capacity.cluster-autoscaler.kubernetes.io/*`, and their resources. */
const CAPACITIES = { cpu: "cpu", memory: "memory", "ephemeral-disk": "ephemeral-storage", maxPods: "pods" };

function machineDeployment(
  object: Field,
  templates: ReadonlyMap<string, string | undefined>,
  onUnknownSize = unknownSize,
): NodeGroup[] {
  const annotations = object.in("metadata", "annotations");
  const capacity = (name: string): Field =>
    annotations.at(`capacity.cluster-autoscaler.kubernetes.io/${name}`);
  const items = (name: string): string[] =>
    capacity(name)
      .stringOr("")
      .split(",")
      .map((item) => item.trim())
      .filter((item) => item !== "");
  const resources = { ...CAPACITIES, "gpu-count": capacity("gpu-type").stringOr("nvidia.com/gpu") };
  const allocatable: Record<string, string> = {};
  for (const [suffix, resource] of Object.entries(resources)) {
    const amount = capacity(suffix).present ? capacity(suffix).quantity() : undefined;
    if (amount !== undefined) allocatable[resource] = formatQuantity(amount);
  }
  const spec = object.in("spec", "template", "spec");
  const reference = ["kind", "name"].map((key) => spec.in("infrastructureRef", key).stringOr("")).join("/");
  const type = machineType(templates.get(reference) ?? "");
  const name = object.in("metadata", "name");
  if (type === undefined && (allocatable.cpu === undefined || allocatable.memory === undefined))
    return onUnknownSize(
      name,
      "a machine template with a known type, or the capacity annotations for cpu and memory",
    );
  const zone = spec.at("failureDomain").optionalString();
  const minSize = Number(
    annotations.at("cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size").value ?? 1,
  );
  const [min, max] = ["min", "max"].map((bound) => sizeAnnotation(object, bound));
  return [
    {
      name: name.string(),
      sizes: min !== undefined && max !== undefined && max > min ? { min, max } : undefined,
      region: undefined,
      zones: zone === undefined ? [] : [zone],
      count: object.in("spec", "replicas").integerOr(Number.isInteger(minSize) ? minSize : 1, COUNT),
      ...(type && { instanceType: type.name }),
      // The pod limits of the catalogue are those of the managed services, and not the kubelet's default.
      allocatable: { pods: "110", ...allocatable },
      labels: Object.fromEntries(
        items("labels").map((item) => [item.split("=")[0], item.split("=")[1] ?? ""]),
      ),
      taints: items("taints").flatMap((item) => parseTaint(item, capacity("taints"))),
    },
  ];
}

function unknownSize(name: Field, expected: string): [] {
  name.problem(`this node group is left out: expected ${expected}`, { warning: "otherCommand" });
  return [];
}
