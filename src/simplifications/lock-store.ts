import type { Evidence } from "../base/evidence.ts";
import { hasTrait } from "../base/failures/failure-kinds.ts";
import { nameText } from "../base/words.ts";
import { isScalable, subjectOf } from "../kube/rules/workload-kinds.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { Simplification } from "./shared/definition.ts";
import { runsImage } from "./shared/facts.ts";
import { SERVING } from "./shared/metrics.ts";
import { failuresOf, lostPodsAt } from "./shared/run-queries.ts";

const ETCD_IMAGE = /etcd(:|@|$)/;

/** A store whose lock the model keeps in the control plane's etcd. Its id is the application. */
export interface EtcdLock extends Evidence {
  /** The workloads that run an etcd of their own, in which the lock may be instead. */
  readonly otherEtcds: readonly { readonly of: string; readonly replicas: number }[];
}

export const SIMPLIFICATION: Simplification<EtcdLock> = {
  name: "lockStore",
  rank: 160,
  help: {
    description:
      "With `lockInEtcd`, Patroni's lock is in the control plane's etcd, even if a workload runs another.",
    when: "Such a workload lost half of its pods, or the network was partitioned.",
  },
  metrics: SERVING,
  detectInModel({ applications = [], objects }) {
    const locked = applications.filter(({ lock }) => lock?.isInEtcd);
    if (locked.length === 0) return [];
    const otherEtcds = objects
      .filter(isScalable)
      .filter((workload) => runsImage(workload, ETCD_IMAGE))
      .map((workload) => ({ of: subjectOf(workload), replicas: workload.replicas }));
    return otherEtcds.length === 0 ? [] : locked.map(({ name }) => ({ id: name, otherEtcds }));
  },
  reliedOn: (run, { evidence }) =>
    evidence.flatMap(({ id: of, otherEtcds }) => {
      const etcd = otherEtcds.find((other) => mayHaveLostQuorum(other.of, other.replicas, run));
      if (etcd === undefined) return [];
      const text = `the lock of ${nameText(of)} does not depend on ${nameText(etcd.of)}`;
      return { id: `${of} ${etcd.of}`, of, text };
    }),
};

function mayHaveLostQuorum(workload: string, replicas: number, run: OutageRun): boolean {
  const rows = run.failures.filter((row) => row.workload === workload);
  return failuresOf(run).some(
    ({ kind, atUs }) => hasTrait(kind, "partitionsNetwork") || 2 * lostPodsAt(rows, atUs) >= replicas,
  );
}
