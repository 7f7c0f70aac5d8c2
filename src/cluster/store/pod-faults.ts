/** Remembers which pods of a snapshot are broken, and which new pods inherit their fault. */
import type { PodFault } from "../../kube/api/pod-faults.ts";
import type { PodPhase } from "../../kube/api/pods.ts";
import type { PodRecord } from "./records.ts";

/** A fault, and the phase in which it keeps its pods. The phase decides whether an eviction needs a budget's consent. */
export interface HeldFault extends PodFault {
  readonly phase: PodPhase;
}

export class PodFaults {
  /** By the pod's id. A pod that was Ready in the snapshot has the value undefined, whatever its siblings do. */
  readonly #own = new Map<number, HeldFault | undefined>();
  /** By `WORKLOAD/REVISION`, and by `WORKLOAD/REVISION/NAME`. */
  readonly #inherited = new Map<string, HeldFault>();

  /** Records a pod of the snapshot that is Ready or has a fault. */
  adopt({ id, workload, revision, name }: PodRecord, fault: HeldFault | undefined): void {
    this.#own.set(id, fault);
    if (fault?.recursIn === "template") this.#inherited.set(`${workload}/${revision}`, fault);
    if (fault?.recursIn === "name") this.#inherited.set(`${workload}/${revision}/${name}`, fault);
  }

  of(pod: PodRecord): HeldFault | undefined {
    if (this.#own.has(pod.id) || this.#inherited.size === 0) return this.#own.get(pod.id);
    const template = `${pod.workload}/${pod.revision}`;
    return this.#inherited.get(`${template}/${pod.name}`) ?? this.#inherited.get(template);
  }
}
