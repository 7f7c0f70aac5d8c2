/** The clusters of a set, and which of them a centre, node or pod belongs to. */
import { present } from "../../base/assert.ts";
import { clusterOfCentre, type Topology } from "../../topology/topology.ts";
import { clustersOf } from "../model/clusters.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterSet } from "./cluster-set.ts";
import { Member, type RunSettings } from "./member.ts";

export class Members {
  readonly all: readonly Member[];
  /** Whether all clusters have started. The set's own components start after them. */
  hasStarted = false;
  readonly #topology: Topology;
  readonly #byNode: readonly Member[];

  constructor(set: ClusterSet, settings: RunSettings) {
    const { model } = set.core;
    this.#topology = model.topology;
    this.all = clustersOf(model).map((cluster, index) => new Member(set, cluster, index, settings));
    this.#byNode = model.topology.nodes.map(({ centre }) => this.at(centre));
  }

  at(centre: number): Member {
    return present(this.all[clusterOfCentre(this.#topology, centre)], "every centre is in a cluster");
  }

  /** Returns undefined for -1, the node of a Pending pod. */
  ofNode(node: number): Member | undefined {
    return this.#byNode[node];
  }

  /** `pod` is a copy in the set's store. */
  ofPod(pod: PodRecord): Member {
    return present(this.all[pod.cluster ?? -1], "the pod is a copy in the set's store");
  }
}
