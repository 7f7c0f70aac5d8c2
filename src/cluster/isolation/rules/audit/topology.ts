/** Maps nodes to topology domains, and tracks which nodes are eligible for each spread constraint. */
import type { Labels, ResourceList } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { labelOf } from "../../../../kube/api/selectors.ts";
import { type Taint, toleratesAll } from "../../../../kube/api/tolerations.ts";
import { compileRequiredNodeAffinity } from "../../../../policies/framework/node-selector.ts";
import type { NodeInfo } from "../../../../policies/framework/view.ts";

/** The node fields that the audit needs. */
export interface AuditedNode {
  readonly name: string;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly allocatable: ResourceList;
  /** Whether the Node object exists. */
  readonly exists: boolean;
  /** Whether the node is running and reachable. */
  readonly up: boolean;
}

/** The domains of one topology key. `of` holds each node's domain id, or -1 if the node lacks the label. */
export interface DomainColumn {
  readonly of: Int32Array;
  readonly names: readonly string[];
}

export class AuditTopology {
  readonly nodes: readonly NodeInfo[];
  readonly exists: boolean[];
  readonly #columns = new Map<string, DomainColumn>();
  readonly #eligibleNodes = new Map<string, EligibleNodes>();

  constructor(nodes: readonly AuditedNode[]) {
    this.nodes = nodes.map(({ name, labels, taints }, id) => {
      return { id, name, labels, taints, unschedulable: false, images: [] };
    });
    this.exists = nodes.map(({ exists }) => exists);
  }

  column(key: string): DomainColumn {
    return this.#columns.getOrInsertComputed(key, () => columnOf(key, this.nodes));
  }

  /**
   * Returns the eligible nodes for a spread constraint of pods with this spec. Equivalent constraints share
   * one instance.
   */
  eligibleNodes(key: string, spec: PodSpec, honours: InclusionPolicies): EligibleNodes {
    const { nodeSelector, affinity, tolerations } = spec;
    const nodeConstraints = honours.affinity ? [nodeSelector, affinity?.nodeAffinity?.required] : [];
    const name = JSON.stringify([
      key,
      requiredSpreadKeys(spec),
      nodeConstraints,
      honours.taints ? tolerations : null,
    ]);
    return this.#eligibleNodes.getOrInsertComputed(
      name,
      () => new EligibleNodes(this, this.column(key), spec, honours),
    );
  }

  /** All {@link EligibleNodes} instances created so far. The caller must update them when a node changes. */
  get allEligibleNodes(): Iterable<EligibleNodes> {
    return this.#eligibleNodes.values();
  }
}

/** Whether nodeAffinityPolicy and nodeTaintsPolicy are set to Honor. */
export interface InclusionPolicies {
  readonly affinity: boolean;
  readonly taints: boolean;
}

/** Tracks the nodes that are eligible for a spread constraint, and the number of domains that contain one. */
export class EligibleNodes {
  readonly column: DomainColumn;
  readonly #allows: (node: NodeInfo) => boolean;
  /** The labels that an eligible node must have: the topology keys of all DoNotSchedule constraints. */
  readonly #keys: readonly string[];
  readonly #tolerations: PodSpec["tolerations"] | undefined;
  readonly #eligible: Uint8Array;
  readonly #nodesIn: Int32Array;
  /** The number of domains with at least one eligible node. */
  domains = 0;

  constructor(topology: AuditTopology, column: DomainColumn, spec: PodSpec, honours: InclusionPolicies) {
    this.column = column;
    const affinity = spec.affinity?.nodeAffinity;
    const allows = honours.affinity ? compileRequiredNodeAffinity(spec.nodeSelector, affinity) : undefined;
    this.#allows = allows ?? (() => true);
    this.#keys = requiredSpreadKeys(spec);
    this.#tolerations = honours.taints ? spec.tolerations : undefined;
    this.#eligible = new Uint8Array(topology.nodes.length);
    this.#nodesIn = new Int32Array(column.names.length);
    for (const node of topology.nodes) this.update(node, topology.exists[node.id] === true, node.taints);
  }

  isEligible(node: number): boolean {
    return this.#eligible[node] === 1;
  }

  /** Updates the node's eligibility, and returns whether it changed. */
  update(node: NodeInfo, exists: boolean, taints: readonly Taint[]): boolean {
    const domain = this.column.of[node.id] as number;
    const hasKeys = this.#keys.every((key) => labelOf(node.labels, key) !== undefined);
    const isEligible = exists && domain >= 0 && hasKeys && this.#allows(node) && this.#tolerates(taints);
    if (isEligible === this.isEligible(node.id)) return false;
    this.#eligible[node.id] = isEligible ? 1 : 0;
    const before = this.#nodesIn[domain] as number;
    this.#nodesIn[domain] = before + (isEligible ? 1 : -1);
    if (isEligible && before === 0) this.domains++;
    if (!isEligible && before === 1) this.domains--;
    return true;
  }

  #tolerates(taints: readonly Taint[]): boolean {
    const tolerations = this.#tolerations;
    if (tolerations === undefined) return true;
    return toleratesAll(tolerations, taints);
  }
}

function columnOf(key: string, nodes: readonly NodeInfo[]): DomainColumn {
  const names: string[] = [];
  const ids = new Map<string, number>();
  const of = Int32Array.from(nodes, ({ labels }) => {
    const name = labelOf(labels, key);
    if (name === undefined) return -1;
    let id = ids.get(name);
    if (id === undefined) {
      id = names.length;
      names.push(name);
      ids.set(name, id);
    }
    return id;
  });
  return { of, names };
}

function requiredSpreadKeys({ topologySpreadConstraints }: PodSpec): string[] {
  return topologySpreadConstraints
    .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
    .map(({ topologyKey }) => topologyKey);
}
