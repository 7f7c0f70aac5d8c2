/**
 * Finds out why the pods of a workload were all on the nodes that failed.
 *
 * A field is named only if it makes a difference. Each rule of the pod spec is tested by itself against every node
 * outside the failure. If such a node passes all rules, none of them is the reason. Otherwise the reason is the smallest
 * set of rules that one of these nodes fails, because removing exactly those opens that node.
 */
import type { Domain, NodeRule, Placement } from "../../base/metrics/cause-facts.js";
import { groupedBy } from "../../base/units/lists.js";
import type { PodAffinityTerm } from "../../kube/api/affinity.js";
import type { Labels } from "../../kube/api/metadata.js";
import type { PodSpec } from "../../kube/api/pods.js";
import { isTolerated } from "../../kube/api/tolerations.js";
import { isWorkload } from "../../kube/rules/workload-kinds.js";
import { compileRequiredNodeAffinity } from "../../policies/framework/node-selector.js";
import { compileAffinityTerm } from "../../policies/framework/pod-terms.js";
import type { TopologyNode } from "../../topology/topology.js";
import type { Quorum } from "../applications/rules/model.js";
import type { Model } from "../model/model.js";

export interface PlacedPod {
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
    this.#objects = groupedBy(model.objects, ({ kind }) => kind);
    this.#nodes = model.topology.nodes.filter(({ id, replaces }) => !down.has(id) && replaces === undefined);
  }

  /** Returns the ReadWriteOnce claim that all these pods mount, which keeps them on one node. */
  sharedClaim([first, ...others]: readonly PlacedPod[]): Placement | undefined {
    if (first === undefined || others.length === 0) return undefined;
    const volume = first.spec.volumes.find(
      ({ claimName, volumeClaimTemplate }) =>
        volumeClaimTemplate === undefined &&
        this.#claim(first.namespace, claimName)?.spec.accessModes.every((one) =>
          one.startsWith("ReadWriteOnce"),
        ) &&
        others.every(({ spec }) => spec.volumes.some((one) => one.claimName === claimName)),
    );
    return (
      volume && { kind: "sharedClaim", claim: `persistentvolumeclaim/${first.namespace}/${volume.claimName}` }
    );
  }

  /** Returns the nodes whose labels and taints admit the pod. */
  eligibleNodes(pod: PlacedPod): TopologyNode[] {
    const tests = this.#rulesOf(pod).map(([, test]) => test);
    return this.#nodes.filter((node) => tests.every((accepts) => accepts(node)));
  }

  explain(pod: PlacedPod, hasFailed: NodeTest): Placement {
    const rules = this.#rulesOf(pod);
    // The sets of rules are bit masks. Of two sets of the same size, the one with the earlier rules has the lower value.
    let best: { readonly rules: NodeRule[]; readonly mask: number } | undefined;
    for (const node of this.#nodes) {
      if (hasFailed(node)) continue;
      const failed = rules.flatMap(([rule, accepts], index) => (accepts(node) ? [] : [{ rule, index }]));
      if (failed.length === 0) return this.#whyNotApart(pod, this.#nodes.filter(hasFailed));
      const mask = failed.reduce((sum, { index }) => sum + 2 ** index, 0);
      if (best === undefined || (failed.length - best.rules.length || mask - best.mask) < 0)
        best = { rules: failed.map(({ rule }) => rule), mask };
    }
    if (best === undefined) return { kind: "nowhereElse" };
    const [node, other] = this.eligibleNodes(pod);
    return { kind: "pinned", rules: best.rules, ...(node && other === undefined && { node: node.name }) };
  }

  /** Explains the loss of a quorum. `pod` stands for all voting members. */
  explainQuorum(pod: PlacedPod, hasFailed: NodeTest, { members, quorum }: Quorum): Placement {
    if (members - 1 < quorum) return { kind: "tooFewMembers", members, quorum };
    const placement = this.explain(pod, hasFailed);
    if (placement.kind === "pinned" || placement.kind === "nowhereElse") return placement;
    const failed = this.#nodes.filter(hasFailed);
    const domain = this.#domainOf(failed);
    const countOf = (nodes: readonly TopologyNode[]): number =>
      new Set(nodes.map(({ id, centre }) => (domain === "zone" ? centre : id))).size;
    const count = countOf(this.eligibleNodes(pod));
    const isUnavoidable = countOf(failed) === 1 && members - Math.ceil(members / count) < quorum;
    return isUnavoidable ? { kind: "tooFewMembers", members, quorum, over: { domain, count } } : placement;
  }

  /** A toleration comes last, because a taint usually reserves its nodes for other pods. */
  #rulesOf(pod: PlacedPod): [NodeRule, NodeTest][] {
    const { nodeName, nodeSelector, affinity, tolerations } = pod.spec;
    const always = (): boolean => true;
    return [
      ["nodeName", ({ name }) => nodeName === undefined || nodeName === name],
      ["nodeSelector", compileRequiredNodeAffinity(nodeSelector, undefined) ?? always],
      ["nodeAffinity", compileRequiredNodeAffinity({}, affinity?.nodeAffinity) ?? always],
      ["volumes", this.#storageTest(pod)],
      [
        "tolerations",
        ({ taints }) =>
          taints.every((taint) => taint.effect === "PreferNoSchedule" || isTolerated(tolerations, taint)),
      ],
    ];
  }

  /** Tests the `allowedTopologies` of the StorageClasses of the pod's claims. */
  #storageTest({ namespace, spec }: PlacedPod): NodeTest {
    const allowed = spec.volumes.flatMap(({ claimName, volumeClaimTemplate }) => {
      const claim = volumeClaimTemplate ?? this.#claim(namespace, claimName);
      if (claim === undefined) return [];
      const { storageClassName } = claim.spec;
      const storageClass = this.#objects
        .get("StorageClass")
        ?.filter((one) => one.kind === "StorageClass")
        .find((one) =>
          storageClassName === undefined ? one.isDefault : one.metadata.name === storageClassName,
        );
      return storageClass?.allowedTopologies.length ? [storageClass.allowedTopologies] : [];
    });
    return ({ labels }) =>
      allowed.every((terms) =>
        terms.some((term) => term.every(({ key, values }) => values.includes(labels[key] ?? ""))),
      );
  }

  #claim(namespace: string, name: string | undefined) {
    return this.#objects
      .get("PersistentVolumeClaim")
      ?.filter((one) => one.kind === "PersistentVolumeClaim")
      .find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  }

  #whyNotApart(pod: PlacedPod, failed: readonly TopologyNode[]): Placement {
    const { affinity, topologySpreadConstraints } = pod.spec;
    const { podAffinity, podAntiAffinity } = affinity ?? {};
    /** Whether pods in different domains of this label cannot all be on the failed nodes. */
    const separates = ({ topologyKey }: { readonly topologyKey: string }): boolean =>
      new Set(failed.map(({ labels }) => labels[topologyKey])).size === 1;
    const attracts = (term: PodAffinityTerm): boolean =>
      this.#selectsAny(term, pod) && this.#confines(term, failed);
    if (podAffinity?.required.some(attracts)) return { kind: "drawnTogether" };
    const antiAffinity = [
      ...(podAntiAffinity?.required ?? []),
      ...(podAntiAffinity?.preferred ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
    ].filter((term) => this.#selects(term, pod, pod));
    const rules = [
      ...topologySpreadConstraints.map((term) => ({ rule: "topologySpreadConstraints", term }) as const),
      ...antiAffinity.map((term) => ({ rule: "podAntiAffinity", term }) as const),
    ];
    const separating = rules.find(({ term }) => separates(term));
    if (separating !== undefined) {
      // A preference is the reason only if it outweighed a rule that would have kept the pods apart.
      const isOutweighed = podAffinity?.preferred.some(({ podAffinityTerm }) => attracts(podAffinityTerm));
      return isOutweighed ? { kind: "drawnTogether" } : { kind: "notKeptApart", rule: separating.rule };
    }
    const [other] = rules;
    if (other !== undefined)
      return { kind: "notKeptApart", rule: other.rule, topologyKey: other.term.topologyKey };
    return { kind: "noRule", domain: this.#domainOf(failed) };
  }

  #domainOf(failed: readonly TopologyNode[]): Domain {
    return this.#model.topology.centres.length > 1 && this.#confines(undefined, failed) ? "zone" : "node";
  }

  /** Whether the failure took whole domains of the term's label, or without a term whole zones. */
  #confines(term: PodAffinityTerm | undefined, failed: readonly TopologyNode[]): boolean {
    const domainOf = ({ labels, centre }: TopologyNode): unknown =>
      term ? labels[term.topologyKey] : centre;
    const domains = new Set(failed.map(domainOf));
    return this.#nodes.filter((node) => domains.has(domainOf(node))).length === failed.length;
  }

  #selectsAny(term: PodAffinityTerm, owner: PlacedPod): boolean {
    return this.#model.objects.some((object) => {
      const labels = isWorkload(object)
        ? object.template.labels
        : object.kind === "Pod" && object.metadata.labels;
      return labels && this.#selects(term, owner, { namespace: object.metadata.namespace, labels });
    });
  }

  #selects(term: PodAffinityTerm, owner: PlacedPod, pod: Omit<PlacedPod, "spec">): boolean {
    const namespace = this.#objects.get("Namespace")?.find(({ metadata }) => metadata.name === pod.namespace);
    return compileAffinityTerm(term, 1, owner).matches(pod, namespace?.metadata.labels ?? {});
  }
}
