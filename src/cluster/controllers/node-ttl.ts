/**
 * The TTL controller (pkg/controller/ttl), which annotates each new Node with how long kubelets may cache
 * Secrets. Nothing in the model reads the annotation. The controller is modelled because its write conflicts
 * with the node lifecycle controller's patch of the new Node, which then has to be retried. As measured on a
 * real cluster, most new nodes therefore lose their not-ready taint only after 0.1 to 0.3 s.
 */
import type { ApiClient, ClusterCore, Controller } from "../core.ts";
import type { ApiChange } from "../store/writes.ts";

export class NodeTtlController implements Controller {
  readonly name = "ttl-controller";
  readonly #client: ApiClient;
  #centre = -1;

  constructor(core: ClusterCore) {
    const { clientQps, clientBurst } = core.model.controlPlane.controllerManager;
    this.#client = core.api.client(this.name, () => this.#centre, clientQps, clientBurst);
  }

  start(centre: number): void {
    this.#centre = centre;
  }

  stop(): void {
    this.#centre = -1;
    this.#client.reset();
  }

  onChange(change: ApiChange): void {
    if (change.type === "nodeAdded") this.#client.submit({ type: "touchNode", node: change.node });
  }
}
