/** Records the centres, the links between them and the nodes. */
import type { LinkState, NodeState, RecordedLink, States } from "../../base/playback/recording.ts";
import { MILLISECOND } from "../../base/units/time.ts";
import { mean } from "../../engine/variates.ts";
import type { ClusterCore } from "../core.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import type { NetworkState } from "../network/network.ts";
import { detourText } from "../network/reroutings.ts";
import { ChangeWriter, type RecordingClock, rounded } from "./change-writer.ts";

const HEALTHY_NODE: NodeState = { machine: "up", ready: "True", isCordoned: false, isEvicting: false };
const ABSENT_NODE: NodeState = { ...HEALTHY_NODE, machine: "down", ready: "absent" };

export type NodeKubelets = Pick<Kubelets, "isRunning" | "reachesApi">;

export class InfrastructureChanges {
  readonly pairs: readonly RecordedLink[];
  readonly centres: ChangeWriter<States["centres"]>;
  readonly links: ChangeWriter<LinkState>;
  readonly nodes: ChangeWriter<NodeState>;
  readonly #core: ClusterCore;
  readonly #network: NetworkState;
  readonly #kubelets: NodeKubelets;
  /** The state of each machine as last recorded. */
  readonly #machines: NodeState["machine"][] = [];

  constructor(clock: RecordingClock, core: ClusterCore, network: NetworkState, kubelets: NodeKubelets) {
    this.#core = core;
    this.#network = network;
    this.#kubelets = kubelets;
    this.pairs = core.model.topology.links.flatMap(({ from, to }) => (from < to ? [{ a: from, b: to }] : []));
    this.centres = new ChangeWriter<States["centres"]>(clock, { isPowered: true });
    this.links = new ChangeWriter<LinkState>(clock, { cut: "none", roundTripMs: 0, loss: 0 });
    this.nodes = new ChangeWriter(clock, HEALTHY_NODE);
    core.store.listen((change) => {
      if ("node" in change) this.recordNode(change.node);
    });
  }

  /** Records everything that a failure or a repair can change. */
  refresh(): void {
    const { centres, nodes } = this.#core.model.topology;
    for (const { id } of centres) this.centres.set(id, { isPowered: this.#network.isCentrePowered(id) });
    for (const [index, pair] of this.pairs.entries()) this.links.set(index, this.#linkState(pair));
    for (const { id } of nodes) if (this.#machineOf(id) !== this.#machines[id]) this.recordNode(id);
  }

  recordNode(node: number): void {
    const { exists, ready, unschedulable, taints, ownTaints } = this.#core.store.node(node);
    const machine = this.#machineOf(node);
    this.#machines[node] = machine;
    const isEvicting = taints.some(
      ({ key, effect }) => effect === "NoExecute" && !ownTaints.some((own) => own.key === key),
    );
    this.nodes.set(node, exists ? { machine, ready, isCordoned: unschedulable, isEvicting } : ABSENT_NODE);
  }

  #machineOf(node: number): NodeState["machine"] {
    if (!this.#kubelets.isRunning(node)) return "down";
    if (!this.#network.nodeOnNetwork(node)) return "isolated";
    return this.#kubelets.reachesApi(node) ? "up" : "noApi";
  }

  #linkState({ a, b }: RecordedLink): LinkState {
    const network = this.#network;
    const [there, back] = [network.path(a, b), network.path(b, a)];
    const [fromA, fromB] = [network.isCut(a, b), network.isCut(b, a)];
    const via = fromA || fromB ? undefined : detourText(this.#core.model.topology, network, a, b);
    return {
      cut: fromA && fromB ? "both" : fromA ? "fromA" : fromB ? "fromB" : "none",
      ...(via !== undefined && { via }),
      roundTripMs: rounded((mean(there.oneWayUs) + mean(back.oneWayUs)) / MILLISECOND, 2),
      loss: rounded(Math.max(there.loss, back.loss), 2),
    };
  }
}
