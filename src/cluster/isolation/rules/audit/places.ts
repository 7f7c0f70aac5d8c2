/** Where nodes stand, and which of them count for whom. */
import type { Labels, PodSpec, ResourceList, Taint } from "../../../../kube/api/objects.js";
import { labelOf } from "../../../../kube/api/selectors.js";
import { isTolerated } from "../../../../kube/api/tolerations.js";
import { compileRequiredNodeAffinity } from "../../../../policies/framework/node-selector.js";
import type { NodeInfo } from "../../../../policies/framework/types.js";

/** What the audit is told of a node. */
export interface AuditedNode {
  readonly name: string;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly allocatable: ResourceList;
  /** Its Node object is there. */
  readonly exists: boolean;
  /** It runs and is reached. */
  readonly up: boolean;
}

/** The domains of one topology key: each node's as a number, -1 for a node without the label. */
export interface DomainColumn {
  readonly of: Int32Array;
  readonly names: readonly string[];
}

export class Places {
  readonly nodes: readonly NodeInfo[];
  readonly exists: boolean[];
  readonly #columns = new Map<string, DomainColumn>();
  readonly #countings = new Map<string, Counting>();

  constructor(nodes: readonly AuditedNode[]) {
    this.nodes = nodes.map(({ name, labels, taints }, id) => {
      return { id, name, labels, taints, unschedulable: false, images: [] };
    });
    this.exists = nodes.map(({ exists }) => exists);
  }

  column(key: string): DomainColumn {
    let column = this.#columns.get(key);
    if (column === undefined) {
      column = columnOf(key, this.nodes);
      this.#columns.set(key, column);
    }
    return column;
  }

  /** The nodes that count for a spread constraint of pods with this spec; equal questions share the answer. */
  counting(key: string, spec: PodSpec, honours: Honours): Counting {
    const { nodeSelector, affinity, tolerations } = spec;
    const asked = honours.affinity ? [nodeSelector, affinity?.nodeAffinity?.required] : [];
    const name = JSON.stringify([key, insistentKeys(spec), asked, honours.taints ? tolerations : null]);
    let counting = this.#countings.get(name);
    if (counting === undefined) {
      counting = new Counting(this, this.column(key), spec, honours);
      this.#countings.set(name, counting);
    }
    return counting;
  }

  /** Those whose answer may change. */
  get countings(): Iterable<Counting> {
    return this.#countings.values();
  }
}

/** nodeAffinityPolicy and nodeTaintsPolicy: Honor. */
export interface Honours {
  readonly affinity: boolean;
  readonly taints: boolean;
}

/** Which nodes take part in counting, and in how many domains there is one. */
export class Counting {
  readonly column: DomainColumn;
  readonly #allows: (node: NodeInfo) => boolean;
  /** Labels that a node must have to count: those of all constraints that insist. */
  readonly #keys: readonly string[];
  readonly #tolerations: PodSpec["tolerations"] | undefined;
  readonly #counts: Uint8Array;
  readonly #nodesIn: Int32Array;
  /** Domains in which a node takes part. */
  domains = 0;

  constructor(places: Places, column: DomainColumn, spec: PodSpec, honours: Honours) {
    this.column = column;
    const affinity = spec.affinity?.nodeAffinity;
    const allows = honours.affinity ? compileRequiredNodeAffinity(spec.nodeSelector, affinity) : undefined;
    this.#allows = allows ?? (() => true);
    this.#keys = insistentKeys(spec);
    this.#tolerations = honours.taints ? spec.tolerations : undefined;
    this.#counts = new Uint8Array(places.nodes.length);
    this.#nodesIn = new Int32Array(column.names.length);
    for (const node of places.nodes) this.update(node, places.exists[node.id] === true, node.taints);
  }

  counts(node: number): boolean {
    return this.#counts[node] === 1;
  }

  /** Whether that has changed by what is told. */
  update(node: NodeInfo, exists: boolean, taints: readonly Taint[]): boolean {
    const domain = this.column.of[node.id] as number;
    const hasKeys = this.#keys.every((key) => labelOf(node.labels, key) !== undefined);
    const counts = exists && domain >= 0 && hasKeys && this.#allows(node) && this.#tolerates(taints);
    if (counts === this.counts(node.id)) return false;
    this.#counts[node.id] = counts ? 1 : 0;
    const before = this.#nodesIn[domain] as number;
    this.#nodesIn[domain] = before + (counts ? 1 : -1);
    if (counts && before === 0) this.domains++;
    if (!counts && before === 1) this.domains--;
    return true;
  }

  #tolerates(taints: readonly Taint[]): boolean {
    const tolerations = this.#tolerations;
    if (tolerations === undefined) return true;
    return taints.every((taint) => taint.effect === "PreferNoSchedule" || isTolerated(tolerations, taint));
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

function insistentKeys({ topologySpreadConstraints }: PodSpec): string[] {
  return topologySpreadConstraints
    .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
    .map(({ topologyKey }) => topologyKey);
}
