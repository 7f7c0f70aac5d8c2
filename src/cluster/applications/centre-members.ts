/** The members of a store that are centres instead of pods. Each runs while its centre has power. */
import type { Micros } from "../../base/units/time.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import { Heartbeats } from "./heartbeats.ts";
import type { Replica, Replicas } from "./replicas.ts";
import type { CentreStoreModel } from "./rules/model.ts";
import { majorityOf } from "./rules/quorum.ts";

export interface CentreMember extends Replica {
  readonly centre: number;
  readonly lagUs: Micros;
}

export class CentreMembers implements Replicas<CentreMember> {
  /** The member that the scenario names as the primary. */
  readonly source: CentreMember;
  readonly all: readonly CentreMember[];
  readonly primary: { readonly quorum: number };
  running: readonly CentreMember[];
  readonly heartbeats: Heartbeats;
  readonly #core: ClusterCore;

  constructor(core: ClusterCore, model: CentreStoreModel) {
    const state = { votes: true, holdsData: true, positionUs: 0, syncedUs: -1, needsRebuild: false };
    const memberIn = (centre: number, lagUs: Micros): CentreMember => {
      return {
        ...state,
        centre,
        lagUs,
        cluster: clusterOfCentre(core.model.topology, centre),
        standing: "active",
      };
    };
    this.#core = core;
    this.heartbeats = new Heartbeats(core, model.name);
    this.source = memberIn(model.centre, 0);
    this.all = [this.source, ...model.replication.map(({ centre, lagUs }) => memberIn(centre, lagUs))];
    this.primary = { quorum: majorityOf(this.all.length) };
    this.running = this.all;
  }

  get started(): readonly CentreMember[] {
    return this.running;
  }

  refresh(): void {
    this.running = this.all.filter((one) => this.isOnNetwork(one));
  }

  reaches(a: CentreMember, b: CentreMember): boolean {
    return this.#core.network.connected(a.centre, b.centre) && !this.heartbeats.isSilent(a.centre, b.centre);
  }

  homeOf({ centre }: CentreMember): number {
    return centre;
  }

  isStandby(): boolean {
    return false;
  }

  lagOf({ lagUs }: CentreMember): Micros {
    return lagUs;
  }

  /** The loss of one of several clusters takes its data, although its centres keep their power. */
  isOnNetwork({ centre, cluster }: CentreMember): boolean {
    const { model, network } = this.#core;
    if (!network.isCentrePowered(centre)) return false;
    if (model.clusters === undefined) return true;
    const { topology } = model;
    return topology.nodes.some(
      (node) => clusterOfCentre(topology, node.centre) === cluster && network.isNodePowered(node.id),
    );
  }
}
