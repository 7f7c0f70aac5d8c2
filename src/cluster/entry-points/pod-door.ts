/** Proxies that run as pods: the rules of a centre's nodes lead to them, and they die with theirs. */
import { assert } from "../../base/assert.js";
import type { Answers } from "../traffic/answers.js";
import type { BelievedEndpoints, ServingPods } from "../traffic/endpoints.js";
import { type Door, type DoorContext, type EntryShare, sharesOf } from "./door.js";
import type { IngressDoor } from "./rules/model.js";

export class ThroughPods implements Door {
  readonly #context: DoorContext;
  readonly #answers: Answers;
  readonly #service: number;

  constructor(
    model: IngressDoor,
    context: DoorContext,
    answers: Answers,
    serving: ServingPods,
    proxies: BelievedEndpoints,
  ) {
    this.#context = context;
    this.#answers = answers;
    const { store, sim } = context.core;
    const service = store.services.find(
      ({ namespace, name }) => namespace === model.namespace && name === model.service,
    );
    assert(service !== undefined, `door ${model.name} stands behind a Service that exists`);
    this.#service = service.id;
    const tell = (): void => context.changed({ sinceUs: sim.now, milestones: [], service: service.id });
    proxies.onChange((changed) => {
      if (changed === service.id) tell();
    });
    serving.onServing((pod) => {
      if (pod.services.includes(service.id)) tell();
    });
  }

  takes(): boolean {
    return true;
  }

  from(centre: number): readonly EntryShare[] {
    const { store, network, model } = this.#context.core;
    if (!network.isCentrePowered(centre)) return [];
    const pods = this.#answers.endpointsFor(this.#service, centre, true).map((id) => store.pod(id));
    const there = pods.filter((pod) => this.#answers.reaches(centre, pod));
    return sharesOf(
      there.map(({ node }) => model.topology.nodes[node]?.centre ?? -1),
      pods.length,
    );
  }

  look(): void {
    // Its pods are looked at whenever somebody asks.
  }

  get words(): string {
    return `${this.#context.core.store.service(this.#service).endpoints.length} proxies`;
  }
}
