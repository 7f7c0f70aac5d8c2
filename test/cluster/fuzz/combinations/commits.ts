/** A store whose writes wait for replicas, its callers and grey failures, for the table in features.ts. */
import { type Draft, type Mapping, WEB } from "./draft.ts";

export const JOURNAL = "statefulset/shop/journal";
/** Every request to these Services writes to the store. */
export const WRITERS = ["journal", "till"];

const RULES: readonly Mapping[] = [
  ...["zookeeper", "galera", "mongodb", "cockroachdb", "kafka"].map((profile) => ({ profile })),
  ...["sync", "semiSync"].flatMap((mode) => [
    { profile: "patroni", replication: { mode } },
    { serves: "primary", election: "operator", replication: { mode } },
  ]),
];

function addJournal(d: Draft): void {
  const { pod, selector: labelSelector, spec } = d.addWorkload("StatefulSet", "journal", 3);
  const topologyKey = "topology.kubernetes.io/zone";
  spec.podManagementPolicy = "Parallel";
  pod.topologySpreadConstraints = [
    { maxSkew: 1, topologyKey, whenUnsatisfiable: "ScheduleAnyway", labelSelector },
  ];
  const copies = d.centres
    .slice(1)
    .map((to) => ({ from: "east", to, mode: d.pick(["sync", "semiSync", "async"]) }));
  const hasCopies = copies.length > 0 && d.chance(0.35);
  if (!hasCopies) d.add("applications.rules", { of: JOURNAL, ...d.pick(RULES) });
  d.add("data", { of: JOURNAL, writes: "20/s", ...(hasCopies && { copies }) });
  const { subject: from } = d.addWorkload("Deployment", "till", 3);
  const timeout = d.sometimes({ timeout: d.pick(["300ms", "3s"]) });
  d.add("workload.calls", {
    from,
    to: "shop/journal",
    times: d.integer(1, 3),
    ...d.sometimes({ retries: 1 }),
  });
  for (const name of WRITERS)
    d.add("workload.traffic", { service: `shop/${name}`, from: { metro: "10/s" }, ...timeout });
  if (d.chance(0.4)) d.add("workload.load", { of: JOURNAL, cpu: "1ms", ...d.sometimes({ concurrency: 20 }) });
}

function disturbJournal(d: Draft): void {
  const scope = { centre: d.pick(d.centres) };
  const slow = { kind: "slow", ...d.pick<Mapping>([{ loss: d.pick([0.1, 0.4, 0.9]) }, { latency: 400 }]) };
  const link = d.centres.length > 1 ? [{ kind: "linkDown" }, slow] : [];
  d.addFailure(
    d.pick<Mapping>([
      { kind: "power", scope },
      { ...slow, scope },
      ...link.map((one) => ({ ...one, scope: { between: ["east", "west"] } })),
    ]),
  );
}

export const COMMIT_FEATURES = {
  // It makes a scenario several times as dear, and the law on a store's figures always adds it.
  journal: { chance: 0.02, apply: addJournal },
  journalReads: {
    chance: 0.5,
    needs: ["journal"],
    apply: (d: Draft) =>
      d.add("workload.calls", { from: WEB, to: "shop/journal", reads: d.pick([0.8, 1]), times: 4 }),
  },
  journalFailure: { chance: 0.9, needs: ["journal"], apply: disturbJournal },
};
