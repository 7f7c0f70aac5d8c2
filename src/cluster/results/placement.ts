/**
 * Finds out why the pods of a workload were all on the nodes that failed.
 *
 * A field is named only if it makes a difference. Each rule of the pod spec is tested by itself against every node
 * outside the failure. If such a node passes all rules, none of them is the reason. Otherwise the reason is the smallest
 * set of rules that one of these nodes fails, because removing exactly those opens that node.
 */

import type { Domain, NodeRule, PlacementCause } from "../../base/metrics/cause-facts.ts";
import type { PodAffinityTerm } from "../../kube/api/affinity.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { volumeScopeOf } from "../../kube/api/provisioners.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import type { ClaimSpec, StorageClass } from "../../kube/api/storage.ts";
import { untoleratedTaints } from "../../kube/api/tolerations.ts";
import { CONTROL_PLANE_TAINTS } from "../../kube/api/well-known.ts";
import { isScalable, isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import {
  compileNodeSelectorTerms,
  compileRequiredNodeAffinity,
} from "../../policies/framework/node-selector.ts";
import { isLocationKey, selectorsOf } from "../../policies/framework/obstacles.ts";
import { podRequestsOf } from "../../policies/framework/pod-requests.ts";
import { compileAffinityTerm } from "../../policies/framework/pod-terms.ts";
import { LABEL_REGION, LABEL_ZONE, type TopologyNode } from "../../topology/topology.ts";
import type { Quorum } from "../applications/rules/model.ts";
import type { Model } from "../model/model.ts";
import { isForeign } from "../network/rules/locations.ts";

export interface ConstrainedPod {
  readonly namespace: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
}

type NodeTest = (node: TopologyNode) => boolean;

export class Placements {
  readonly #model: Model;
  readonly #objects: ReadonlyMap<string, Model["objects"]>;
  /** The nodes that are up, or that an autoscaler can add. */
  readonly #nodes: readonly TopologyNode[];

  constructor(model: Model) {
    const down = new Set(model.downNodes);
    this.#model = model;
    this.#objects = Map.groupBy(model.objects, ({ kind }) => kind);
    this.#nodes = model.topology.nodes.filter(({ id, replaces }) => !down.has(id) && replaces === undefined);
  }

  /** Returns a claim that all these pods mount, if its access mode or its class keeps them on the nodes that failed. */
  sharedClaim(
    [first, ...others]: readonly ConstrainedPod[],
    hasFailed: NodeTest,
  ): PlacementCause | undefined {
    if (first === undefined || others.length === 0) return undefined;
    const shared = first.spec.volumes
      .filter(({ volumeClaimTemplate }) => volumeClaimTemplate === undefined)
      .filter(({ claimName }) =>
        others.every(({ spec }) => spec.volumes.some((volume) => volume.claimName === claimName)),
      )
      .flatMap(({ claimName }) => this.#claim(first.namespace, claimName) ?? []);
    const exclusive = shared.find(({ spec }) =>
      spec.accessModes.every((mode) => mode.startsWith("ReadWriteOnce")),
    );
    if (exclusive !== undefined) return { kind: "sharedClaim", claim: subjectOf(exclusive) };
    for (const claim of shared) {
      const storageClass = this.#classOf(claim.spec);
      const domain = storageClass && volumeScopeOf(storageClass, claim.spec);
      if (storageClass === undefined || domain === undefined) continue;
      // A zonal disk does not keep the pods on one node.
      if (domain === "node" || this.#domainOf(this.#nodes.filter(hasFailed)) === "zone")
        return {
          kind: "sharedDisk",
          claim: subjectOf(claim),
          storageClass: storageClass.metadata.name,
          domain,
        };
    }
    return undefined;
  }

  /** Returns the nodes that pass all of the pod's rules, whatever else runs on them. */
  eligibleNodes(pod: ConstrainedPod): TopologyNode[] {
    return this.#nodes.filter(this.nodeTest(pod));
  }

  nodeTest(pod: ConstrainedPod): NodeTest {
    const tests = this.#rulesOf(pod).map(([, test]) => test);
    return (node) => tests.every((accepts) => accepts(node));
  }

  explain(pod: ConstrainedPod, hasFailed: NodeTest): PlacementCause {
    const rules = this.#rulesOf(pod);
    // The sets of rules are bit masks. Of two sets of the same size, the one with the earlier rules has the lower value.
    let best: { readonly rules: NodeRule[]; readonly mask: number } | undefined;
    for (const node of this.#nodes) {
      if (hasFailed(node) || isReservedForControlPlane(node, pod)) continue;
      const failed = rules.flatMap(([rule, accepts], index) => (accepts(node) ? [] : [{ rule, index }]));
      if (failed.length === 0) return this.#whyNotApart(pod, this.#nodes.filter(hasFailed));
      const mask = failed.reduce((sum, { index }) => sum + 2 ** index, 0);
      if (best === undefined || (failed.length - best.rules.length || mask - best.mask) < 0)
        best = { rules: failed.map(({ rule }) => rule), mask };
    }
    if (best === undefined) return { kind: "nowhereElse" };
    const [node, other] = this.eligibleNodes(pod);
    const blamed = best.rules;
    const isByLocation =
      blamed.includes("nodeName") ||
      selectorsOf(pod.spec).some(({ rule, keys }) => blamed.includes(rule) && keys.some(isLocationKey));
    return {
      kind: "pinned",
      rules: blamed,
      ...(node && other === undefined && { node: node.name }),
      ...(isByLocation && { isByLocation }),
    };
  }

  /** Explains the loss of a quorum. `pod` stands for all voting members. */
  explainQuorum(pod: ConstrainedPod, hasFailed: NodeTest, { members, quorum }: Quorum): PlacementCause {
    if (members - 1 < quorum) return { kind: "tooFewMembers", members, quorum };
    const placement = this.explain(pod, hasFailed);
    if (placement.kind === "pinned" || placement.kind === "nowhereElse") return placement;
    const failed = this.#nodes.filter(hasFailed);
    const { centres } = this.#model.topology;
    const isAcrossZones = failed.some(({ centre }) => centre !== failed[0]?.centre);
    const domain = isAcrossZones && this.#confines(undefined, failed) ? "site" : this.#domainOf(failed);
    const countOf = (nodes: readonly TopologyNode[]): number =>
      new Set(
        nodes.map(({ id, centre }) => ({ node: id, zone: centre, site: centres[centre]?.site })[domain]),
      ).size;
    const count = countOf(this.eligibleNodes(pod));
    const isUnavoidable = countOf(failed) === 1 && members - Math.ceil(members / count) < quorum;
    return isUnavoidable ? { kind: "tooFewMembers", members, quorum, over: { domain, count } } : placement;
  }

  /** Adds a workload among `others` that no spread constraint or anti-affinity of the pod selects. */
  withOtherMember(
    cause: PlacementCause,
    pod: ConstrainedPod,
    others: ReadonlyMap<string, ConstrainedPod>,
  ): PlacementCause {
    if (cause.kind !== "notKeptApart" && cause.kind !== "noRule") return cause;
    const { required = [], preferred = [] } = pod.spec.affinity?.podAntiAffinity ?? {};
    const rules = [
      ...pod.spec.topologySpreadConstraints,
      ...required,
      ...preferred.map((one) => one.podAffinityTerm),
    ];
    const [otherMember] =
      [...others].find(
        ([, { labels }]) => !rules.some((one) => compileLabelSelector(one.labelSelector)(labels)),
      ) ?? [];
    return otherMember === undefined ? cause : { ...cause, otherMember };
  }

  /** A toleration comes last, because a taint usually reserves its nodes for other pods. */
  #rulesOf(pod: ConstrainedPod): [NodeRule, NodeTest][] {
    const { nodeName, nodeSelector, affinity, tolerations } = pod.spec;
    const always = (): boolean => true;
    return [
      ["nodeName", ({ name }) => nodeName === undefined || nodeName === name],
      ["nodeSelector", compileRequiredNodeAffinity(nodeSelector, undefined) ?? always],
      ["nodeAffinity", compileRequiredNodeAffinity({}, affinity?.nodeAffinity) ?? always],
      ["volumes", this.#storageTest(pod)],
      ["resources.requests", this.#sizeTest(pod)],
      ["tolerations", ({ taints }) => untoleratedTaints(tolerations, taints).length === 0],
    ];
  }

  /** Tests whether an empty node could hold the pod. The scheduler may ignore a resource that no node has. */
  #sizeTest({ spec }: ConstrainedPod): NodeTest {
    const requests = [...podRequestsOf(spec).effective].filter(([name]) =>
      this.#nodes.some(({ allocatable }) => allocatable[name] !== undefined),
    );
    return ({ allocatable }) => requests.every(([name, amount]) => amount <= (allocatable[name] ?? 0n));
  }

  /** Tests where the pod's claims can get a volume. */
  #storageTest({ namespace, spec }: ConstrainedPod): NodeTest {
    const tests = spec.volumes.flatMap(({ claimName, volumeClaimTemplate }) => {
      const claim = volumeClaimTemplate ?? this.#claim(namespace, claimName);
      return claim === undefined ? [] : this.#claimTest(claim.spec);
    });
    return (node) => tests.every((accepts) => accepts(node));
  }

  /** A provisioner is limited by `allowedTopologies`. Without one, the claim needs a PersistentVolume that exists. */
  #claimTest(claim: ClaimSpec): NodeTest {
    const { storageClassName, volumeName } = claim;
    const storageClass = this.#classOf(claim);
    if (storageClassName === "" || storageClass?.provisioner === "kubernetes.io/no-provisioner") {
      const volumes = (this.#objects.get("PersistentVolume") ?? [])
        .filter((one) => one.kind === "PersistentVolume")
        .filter((one) =>
          volumeName
            ? one.metadata.name === volumeName
            : one.storageClassName === (storageClass?.metadata.name ?? ""),
        )
        .map(({ nodeAffinity }) => nodeAffinity && compileNodeSelectorTerms(nodeAffinity));
      return (node) => volumes.length === 0 || volumes.some((accepts) => accepts?.(node) ?? true);
    }
    const terms = storageClass?.allowedTopologies ?? [];
    return ({ labels }) =>
      terms.length === 0 ||
      terms.some((term) => term.every(({ key, values }) => values.includes(labels[key] ?? "")));
  }

  #classOf({ storageClassName }: ClaimSpec): StorageClass | undefined {
    return this.#objects
      .get("StorageClass")
      ?.filter((object) => object.kind === "StorageClass")
      .find(({ isDefault, metadata }) =>
        storageClassName === undefined ? isDefault : metadata.name === storageClassName,
      );
  }

  #claim(namespace: string, name: string | undefined) {
    return this.#objects
      .get("PersistentVolumeClaim")
      ?.filter((one) => one.kind === "PersistentVolumeClaim")
      .find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  }

  #whyNotApart(pod: ConstrainedPod, failed: readonly TopologyNode[]): PlacementCause {
    const { affinity, topologySpreadConstraints } = pod.spec;
    const { podAffinity, podAntiAffinity } = affinity ?? {};
    /** Whether pods in different domains of this label cannot all be on the failed nodes. */
    const separates = ({ topologyKey }: { readonly topologyKey: string }): boolean =>
      new Set(failed.map(({ labels }) => labels[topologyKey])).size === 1;
    const attracts = (term: PodAffinityTerm): boolean =>
      this.#confines(term, failed) && this.#selectsOnePlace(term, pod, failed);
    if (podAffinity?.required.some(attracts)) return { kind: "drawnTogether" };
    const antiAffinity = [
      ...(podAntiAffinity?.required ?? []),
      ...(podAntiAffinity?.preferred ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
    ].filter((term) => this.#selects(term, pod, pod));
    const constraints = topologySpreadConstraints.map((term) => {
      const isStrict = term.whenUnsatisfiable === "DoNotSchedule" && term.maxSkew === 1;
      const isOwn = compileLabelSelector(term.labelSelector)(pod.labels);
      const state = isOwn ? isStrict && ("strict" as const) : ("selectsOthers" as const);
      return { rule: "topologySpreadConstraints", term, ...(state && { state }) } as const;
    });
    const rules = [
      ...constraints,
      ...antiAffinity.map((term) => ({ rule: "podAntiAffinity", term }) as const),
    ];
    const separating = rules.find(({ term }) => separates(term));
    if (separating !== undefined) {
      // A preference is the reason only if it outweighed a rule that would have kept the pods apart.
      const isOutweighed = podAffinity?.preferred.some(({ podAffinityTerm }) => attracts(podAffinityTerm));
      const { term, ...rule } = separating;
      return isOutweighed ? { kind: "drawnTogether" } : { kind: "notKeptApart", ...rule };
    }
    const [other] = rules;
    if (other === undefined) return { kind: "noRule", domain: this.#domainOf(failed) };
    const needsRegions =
      !separates({ topologyKey: LABEL_ZONE }) &&
      separates({ topologyKey: LABEL_REGION }) &&
      new Set(this.#nodes.map(({ labels }) => labels[LABEL_REGION])).size > 1;
    const { rule, term } = other;
    return {
      kind: "notKeptApart",
      rule,
      topologyKey: term.topologyKey,
      ...(needsRegions && { needsRegions }),
    };
  }

  #domainOf(failed: readonly TopologyNode[]): Domain {
    const centres = this.#model.topology.centres.filter(({ id }) => !isForeign(this.#model, id));
    return centres.length > 1 && this.#confines(undefined, failed) ? "zone" : "node";
  }

  /** Whether the failure took whole domains of the term's label, or without a term whole zones. */
  #confines(term: PodAffinityTerm | undefined, failed: readonly TopologyNode[]): boolean {
    const domainOf = ({ labels, centre }: TopologyNode): unknown =>
      term ? labels[term.topologyKey] : centre;
    const domains = new Set(failed.map(domainOf));
    return this.#nodes.filter((node) => domains.has(domainOf(node))).length === failed.length;
  }

  /** Whether the term selects the pod's own replicas, a single pod, or pods that can run only on the failed nodes. */
  #selectsOnePlace(term: PodAffinityTerm, owner: ConstrainedPod, failed: readonly TopologyNode[]): boolean {
    if (this.#selects(term, owner, owner)) return true;
    const selected = this.#model.objects.flatMap((object) => {
      const { namespace, labels } = object.metadata;
      const template = isWorkload(object)
        ? object.template
        : object.kind === "Pod" && { labels, spec: object.spec };
      const pod = template && { namespace, ...template };
      return pod && this.#selects(term, owner, pod) ? { object, pod } : [];
    });
    const [only] = selected;
    if (
      selected.length === 1 &&
      (only?.object.kind === "Pod" || (only && isScalable(only.object) && only.object.replicas === 1))
    )
      return true;
    return (
      selected.length > 0 &&
      selected.every(({ pod }) => this.eligibleNodes(pod).every((node) => failed.includes(node)))
    );
  }

  #selects(term: PodAffinityTerm, owner: ConstrainedPod, pod: Omit<ConstrainedPod, "spec">): boolean {
    const namespace = this.#objects.get("Namespace")?.find(({ metadata }) => metadata.name === pod.namespace);
    return compileAffinityTerm(term, 1, owner).matches(pod, namespace?.metadata.labels ?? {});
  }
}

/** Such a node is no place to which an application should be moved. */
function isReservedForControlPlane({ taints }: TopologyNode, { spec }: ConstrainedPod): boolean {
  return untoleratedTaints(spec.tolerations, taints).some(({ key }) => CONTROL_PLANE_TAINTS.includes(key));
}
