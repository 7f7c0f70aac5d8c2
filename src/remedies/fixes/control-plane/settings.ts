/** Fixes that change a flag of etcd or of another component of the control plane. */
import { API_SERVER_DEFAULTS, ETCD_DEFAULTS } from "../../../scenario/defaults.ts";
import { durationUs, quantityOf } from "../../../scenario/scalars.ts";
import { ETCD_QUOTA_DEFAULT } from "../../../scenario/schema/etcd-database.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import { clusterIn } from "../quorum/third-place.ts";

/** etcd warns of a larger quota at its start (`MaxQuotaBytes`). */
const QUOTA_MAX = "8Gi";
/** etcd's guide to tuning names this as enough for members all over the world. */
const ELECTION_TIMEOUT_MAX = "5s";

interface Flag {
  readonly component: "etcd" | "apiServer";
  readonly field: string;
  /** How the user sets it, such as "--election-timeout on every etcd member". */
  readonly flag: string;
  readonly byDefault: string | number;
  /** Returns undefined if the old value is enough. */
  readonly changed: (old: string) => string | number | undefined;
  readonly cost: string;
}

const LARGER_ETCD_QUOTA = eachOf(
  ofFlag({
    component: "etcd",
    field: "quota",
    flag: "--quota-backend-bytes on every etcd member",
    byDefault: ETCD_QUOTA_DEFAULT,
    changed: (old) => (quantityOf(old) < quantityOf(QUOTA_MAX) ? QUOTA_MAX : undefined),
    cost: "A larger database needs more memory, and takes longer to restore. Data that keeps growing fills it too.",
  }),
);

const ETCD_COMPACTION = eachOf(
  ofFlag({
    component: "etcd",
    field: "compactionInterval",
    flag: "--etcd-compaction-interval on every kube-apiserver",
    byDefault: ETCD_DEFAULTS.compactionInterval,
    changed: (old) =>
      durationUs(old) === 0 || durationUs(old) > durationUs(ETCD_DEFAULTS.compactionInterval)
        ? ETCD_DEFAULTS.compactionInterval
        : undefined,
    cost: "A watch that is further behind must then list its objects again.",
  }),
);

const LONGER_ELECTION_TIMEOUT = eachOf(
  ofFlag({
    component: "etcd",
    field: "electionTimeout",
    flag: "--election-timeout on every etcd member",
    byDefault: ETCD_DEFAULTS.electionTimeout,
    changed: (old) => (durationUs(old) < durationUs(ELECTION_TIMEOUT_MAX) ? ELECTION_TIMEOUT_MAX : undefined),
    cost: "etcd then takes longer to replace a lost leader.",
  }),
);

export const FIXES = defineFixes({
  etcdQuota: { rank: RANK.setting, alternatives: LARGER_ETCD_QUOTA },
  etcdCompaction: { rank: RANK.setting, alternatives: ETCD_COMPACTION },
  electionTimeout: { rank: RANK.setting, alternatives: LONGER_ELECTION_TIMEOUT },
  inFlightLimits: {
    rank: RANK.setting,
    alternatives: [
      [
        inFlightLimit("maxMutatingRequestsInflight", "--max-mutating-requests-inflight"),
        inFlightLimit("maxRequestsInflight", "--max-requests-inflight"),
      ],
    ],
  },
  moreInstances: { rank: RANK.setting, alternatives: [[moreInstances]] },
});

/** Runs the controller manager and the scheduler beside every API server, which is the default. */
function moreInstances(situation: Situation): ReturnType<Proposal> {
  const { files } = situation;
  const path = files.controlPlaneOf(clusterIn(situation).model.cluster ?? 0);
  return {
    summary: "a controller manager and a scheduler beside each API server",
    edits: ["controllerManager", "scheduler"].flatMap((name) =>
      files.set([...path, name], { instances: undefined }),
    ),
    caveats: ["The instances that do not lead use memory too."],
    manualSteps: [
      scenarioOnlyStep(
        "Run kube-controller-manager and kube-scheduler beside each API server, with --leader-elect",
      ),
    ],
  };
}

function inFlightLimit(field: "maxRequestsInflight" | "maxMutatingRequestsInflight", flag: string): Proposal {
  const byDefault = API_SERVER_DEFAULTS[field];
  return ofFlag({
    component: "apiServer",
    field,
    flag: `${flag} on every kube-apiserver`,
    byDefault,
    changed: (old) => Math.max(byDefault, 2 * Number(old)),
    cost: "The API servers and etcd then need more memory under load.",
  });
}

function ofFlag({ component, field, flag, byDefault, changed, cost }: Flag): Proposal {
  return (situation) => {
    const { model } = clusterIn(situation);
    if (model.controlPlane.isManaged)
      return { obstacle: `A managed control plane does not let you set ${flag}.` };
    const { files } = situation;
    const path = [...files.controlPlaneOf(model.cluster ?? 0), component];
    const { original } = files;
    const old = String(
      original.field([...path, field]) ?? original.field(["controlPlane", component, field]) ?? byDefault,
    );
    const value = changed(old);
    if (value === undefined) return undefined;
    return {
      summary: `${component}.${field} ${old} -> ${value}`,
      edits: files.set(path, { [field]: value }),
      caveats: [cost],
      manualSteps: [scenarioOnlyStep(`Set ${flag} to match ${value}`)],
    };
  };
}
