/** Builds a scheduling framework over a few nodes and pods from short fixtures. */

import { parseQuantity } from "../../src/base/units/quantity.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import type { Affinity } from "../../src/kube/api/affinity.ts";
import type { Container, ContainerPort } from "../../src/kube/api/containers.ts";
import type { Labels, ResourceList } from "../../src/kube/api/metadata.ts";
import type { ContainerImage } from "../../src/kube/api/nodes.ts";
import type { PodSpec } from "../../src/kube/api/pods.ts";
import type { Taint, Toleration } from "../../src/kube/api/tolerations.ts";
import { SchedulerCache } from "../../src/policies/framework/cache.ts";
import type { Rejection } from "../../src/policies/framework/decision.ts";
import { SchedulingFramework } from "../../src/policies/framework/framework.ts";
import { compileNode } from "../../src/policies/framework/node.ts";
import { Nominator } from "../../src/policies/framework/nominator.ts";
import { normalize } from "../../src/policies/framework/normalize.ts";
import type { Plugin, PluginFactory } from "../../src/policies/framework/plugin.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import type { ProfileSpec } from "../../src/policies/framework/profile-spec.ts";
import { ResourceTable } from "../../src/policies/framework/resources.ts";
import { compileShape } from "../../src/policies/framework/shape.ts";
import type { SchedulerView } from "../../src/policies/framework/view.ts";
import { defaultProfile, withPolicy } from "../../src/policies/profiles.ts";
import { registryWith } from "../../src/policies/registry.ts";

/** Quantity strings by resource name. */
export type Amounts = Readonly<Record<string, string>>;

export interface NodeFixture {
  readonly allocatable?: Amounts;
  readonly labels?: Labels;
  readonly taints?: readonly Taint[];
  readonly unschedulable?: boolean;
  readonly images?: readonly ContainerImage[];
}

export interface ContainerFixture {
  readonly requests?: Amounts;
  readonly sidecar?: boolean;
  readonly image?: string;
  readonly hostPorts?: readonly Partial<ContainerPort>[];
}

export interface PodFixture {
  readonly name?: string;
  readonly namespace?: string;
  readonly labels?: Labels;
  /** Shorthand for one container with this CPU request. `containers` takes precedence. */
  readonly cpu?: string;
  readonly containers?: readonly ContainerFixture[];
  readonly init?: readonly ContainerFixture[];
  readonly overhead?: Amounts;
  readonly podLevel?: Amounts;
  readonly priority?: number;
  readonly nodeName?: string;
  readonly nodeSelector?: Labels;
  readonly affinity?: Affinity;
  readonly tolerations?: readonly Toleration[];
  readonly gates?: readonly string[];
}

export interface FrameworkFixture {
  /** The name of the only plugin that scores nodes. If it is not set, the default profile is used. */
  readonly only?: string;
  readonly own?: readonly PluginFactory[];
  readonly seed?: string;
  readonly profile?: Partial<ProfileSpec>;
}

export class SmallFramework {
  readonly resources = new ResourceTable();
  readonly cache = new SchedulerCache(this.resources);
  readonly nominator = new Nominator();
  #pods = 0;

  /** Takes the nodes by name, in order. A string stands for a node with that much CPU. */
  constructor(nodes: Readonly<Record<string, string | NodeFixture>> = {}) {
    for (const [name, fixture] of Object.entries(nodes)) this.node(name, fixture);
  }

  node(name: string, fixture: string | NodeFixture, id = this.cache.nodeIdsEnd): number {
    const {
      allocatable = {},
      labels = {},
      taints = [],
      unschedulable = false,
      images = [],
    } = typeof fixture === "string" ? { allocatable: { cpu: fixture } } : fixture;
    const facts = {
      name,
      labels,
      taints,
      unschedulable,
      images,
      allocatable: amounts({ memory: "100Gi", pods: "110", ...allocatable }),
    };
    this.cache.addNode(compileNode(facts, id, this.resources));
    return id;
  }

  pod(fixture: PodFixture = {}): PodInfo {
    const id = this.#pods++;
    const { namespace = "default", labels = {} } = fixture;
    return {
      id,
      name: fixture.name ?? `pod-${id}`,
      shape: compileShape({ namespace, labels, spec: podSpec(fixture) }, this.resources, id),
      startTimeUs: 0,
      terminating: false,
      terminatingByPreemption: false,
      nominatedNode: -1,
    };
  }

  /** Creates a pod and adds it to the node. */
  on(node: number, fixture: PodFixture = {}): PodInfo {
    const pod = this.pod(fixture);
    this.cache.addPod(pod, node);
    return pod;
  }

  plugin(factory: PluginFactory, args?: unknown): Plugin {
    const { resources, cache } = this;
    return factory.create(args, { streams: new RandomStreams("test"), resources, cache, now: () => 0 });
  }

  framework(fixture: FrameworkFixture = {}): SchedulingFramework {
    const profile =
      fixture.only === undefined ? defaultProfile() : withPolicy(defaultProfile(), fixture.only);
    return new SchedulingFramework({ ...profile, ...fixture.profile }, registryWith(fixture.own), {
      cache: this.cache,
      nominator: this.nominator,
      streams: new RandomStreams(fixture.seed ?? "test"),
      podDisruptionBudgets: () => [],
    });
  }
}

export function podSpec(fixture: PodFixture): PodSpec {
  const { cpu } = fixture;
  const containers = fixture.containers ?? [cpu === undefined ? {} : { requests: { cpu } }];
  return {
    nodeSelector: fixture.nodeSelector ?? {},
    tolerations: fixture.tolerations ?? [],
    containers: containers.map(container),
    initContainers: (fixture.init ?? []).map(container),
    overhead: amounts(fixture.overhead ?? {}),
    preemptionPolicy: "PreemptLowerPriority",
    schedulerName: "default-scheduler",
    schedulingGates: fixture.gates ?? [],
    topologySpreadConstraints: [],
    hostNetwork: false,
    restartPolicy: "Always",
    terminationGracePeriodSeconds: 30,
    volumes: [],
    ...(fixture.nodeName !== undefined && { nodeName: fixture.nodeName }),
    ...(fixture.affinity !== undefined && { affinity: fixture.affinity }),
    ...(fixture.priority !== undefined && { priority: fixture.priority }),
    ...(fixture.podLevel !== undefined && { resources: { requests: amounts(fixture.podLevel), limits: {} } }),
  };
}

export function amounts(fixture: Amounts): ResourceList {
  return Object.fromEntries(
    Object.entries(fixture).map(([name, text]) => {
      const quantity = parseQuantity(text);
      if (quantity === undefined) throw new Error(`${text} is not a quantity`);
      return [name, quantity];
    }),
  );
}

function container(fixture: ContainerFixture, index: number): Container {
  const port = { containerPort: 80, hostPort: 0, hostIP: "", protocol: "TCP", name: "" };
  return {
    name: `c${index}`,
    image: fixture.image ?? "app",
    resources: { requests: amounts(fixture.requests ?? {}), limits: {} },
    ports: (fixture.hostPorts ?? []).map((given) => ({ ...port, ...given })),
    ...(fixture.sidecar === true && { restartPolicy: "Always" as const }),
  };
}

/**
 * Returns a plugin's filter result for each node, in node order. A result is "ok", or a status code followed
 * by the reasons. The code is U for Unschedulable or UaU for UnschedulableAndUnresolvable.
 */
export function verdicts(plugin: Plugin, view: SchedulerView, pod: PodInfo): string[] {
  const before = plugin.preFilter?.(view, pod);
  if (before?.kind === "reject") return Array.from(view.nodeOrder, () => verdict(before.rejection));
  const state = before?.kind === "state" ? before.state : undefined;
  return Array.from(view.nodeOrder, (node) =>
    before?.kind === "skip" ? "ok" : verdict(plugin.filter?.(view, pod, node, state)),
  );
}

/** Returns a plugin's raw and normalised scores for the nodes, or undefined if it skips the pod. */
export function scoresOf(plugin: Plugin, view: SchedulerView, pod: PodInfo, nodes: Int32Array) {
  const before = plugin.preScore?.(view, pod, nodes);
  if (before?.kind === "skip") return undefined;
  const scores = Float64Array.from(nodes, (node) => plugin.score?.(view, pod, node, before?.state) ?? 0);
  const raw = [...scores];
  if (plugin.normalizeScore === undefined) normalize(plugin.normalizer ?? "none", scores, scores.length);
  else plugin.normalizeScore(view, pod, nodes, scores, before?.state);
  return { raw, normalized: [...scores] };
}

function verdict(rejection: Rejection | undefined): string {
  if (rejection === undefined) return "ok";
  return `${rejection.code === "Unschedulable" ? "U" : "UaU"} ${rejection.reasons.join(", ")}`;
}
