/** Fixes for who confirms a write. */
import { nameText } from "../../base/words.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { synchronousCopies } from "./data.ts";
import { defineFixes, eachOf, type Proposal, RANK } from "./fix.ts";
import { placedMode } from "./placed-stores.ts";
import type { Replication, ReplicationChange } from "./product-edits.ts";
import { editsOf, editsOfResource } from "./products.ts";
import { rewritten, rewrittenFields, values } from "./setting-text.ts";
import { ofStore } from "./stores/proposal.ts";

const COSTS: Readonly<Record<Replication["mode"], string>> = {
  sync: "Writes wait for a replica, so they are slower, and stop while too few are left.",
  semiSync:
    "Writes wait for a replica, so they are slower. A primary without one continues alone, and can then lose writes.",
};

/**
 * One more replica confirms each write. Then the primary stops writing alone, or else all replicas confirm, with a timeout.
 */
const SYNC_REPLICATION = eachOf(
  synchronousCopies(1),
  synchronousCopies(Number.POSITIVE_INFINITY),
  placedMode("async", "semiSync", COSTS.semiSync),
  placedMode("semiSync", "sync", COSTS.sync),
  replication(({ mode, replicas }) => ({ mode, replicas: replicas + 1 })),
  replication(({ replicas }) => ({ mode: "sync", replicas: Math.max(1, replicas) })),
  replication((_, all) => ({ mode: "semiSync", replicas: all })),
);

/** A replica that confirms each write is of little use in the zone of its primary. */
export const instancesOverZones: Proposal = ({ files, model, subject }) => {
  const { source } = files.manifests().target(subject) ?? {};
  const zones = new Set(model.topology.nodes.map(({ centre }) => centre));
  if (source === undefined || zones.size < 2) return undefined;
  const edits = editsOfResource(source.key).spreadOverZones?.(source);
  return (
    edits && { of: nameText(subject), summary: "spread over zones", topic: "spread", edits, caveats: [] }
  );
};

const QUORUM_COMMIT = eachOf(ofStore((store) => editsOf(store).quorumCommit?.(store)));

/** Corrects the store's own defaults, and each client that names one of its Services. */
const CONFIRMED_WRITES = eachOf(
  ofStore((store) => {
    const { application, targets } = store;
    const [first] = targets;
    const { acknowledgement } = editsOf(store);
    if (first === undefined || acknowledgement === undefined) return undefined;
    const { setting, pattern, weak, strong } = acknowledgement;
    const { manifests } = first;
    const { reader } = manifests.applications.workloads[0] ?? {};
    const clients = (
      reader?.connectionsTo(({ metadata }) =>
        application.services.some(
          ({ namespace, name }) => namespace === metadata.namespace && name === metadata.name,
        ),
      ) ?? []
    ).flatMap(({ from }) => manifests.target(subjectOf(from)) ?? []);
    const rewrite = values({ [pattern]: (old) => (weak.test(old) ? strong : old) });
    const ofResource = rewrittenFields(targets, setting, rewrite);
    const edits = [...ofResource, ...(rewritten([...targets, ...clients], rewrite) ?? [])];
    if (edits.length === 0) return undefined;
    return {
      summary: `${setting}=${strong}${edits.length > ofResource.length ? " for its clients" : ""}`,
      cost: COSTS.sync,
      edits,
      rule: {},
      setting,
      stepsAfter: acknowledgement.stepsAfter?.(store, edits) ?? [],
    };
  }),
);

export const FIXES = defineFixes({
  syncReplication: { rank: RANK.setting, alternatives: SYNC_REPLICATION },
  fewerConfirmations: {
    rank: RANK.setting,
    alternatives: eachOf(
      replication(
        ({ mode, replicas }) => ({ mode, replicas: replicas - 1 }),
        "A write is then on fewer replicas when it is acknowledged.",
      ),
    ),
  },
  quorumCommit: { rank: RANK.setting, alternatives: QUORUM_COMMIT },
  confirmedWrites: { rank: RANK.setting, alternatives: CONFIRMED_WRITES },
});

/** `next` gets the simulated replication, in which asynchronous is `sync` with 0 replicas, and the number of all replicas. */
function replication(next: (old: Replication, all: number) => Replication, cost?: string): Proposal {
  return ofStore((store) => {
    const {
      serves,
      isAsyncOnly,
      replication: { confirmations, timeoutUs },
    } = store.application;
    if (serves !== "primary" || isAsyncOnly || confirmations === "majority") return undefined;
    const old = { mode: Number.isFinite(timeoutUs) ? "semiSync" : "sync", replicas: confirmations } as const;
    const { mode, replicas } = next(old, store.holders - 1);
    if (replicas < 1 || replicas >= store.holders || (mode === old.mode && replicas === old.replicas))
      return undefined;
    const { replication: changeFor = replicationInScenario } = editsOf(store);
    const change = changeFor(store, { mode, replicas });
    if (change === undefined) return undefined;
    const general = `${mode} replication to ${replicas === 1 ? "1 replica" : `${replicas} replicas`}`;
    const { summary = general, caveat, promoteAsync, ...inManifests } = change;
    const isRelaxed = old.mode === "sync" && old.replicas > 0 && mode === "semiSync";
    return {
      ...inManifests,
      summary: isRelaxed ? `${summary}, no longer strict` : summary,
      topic: "replication",
      cost: `${cost ?? COSTS[mode]}${caveat === undefined ? "" : ` ${caveat}`}`,
      rule: { replication: { mode, replicas, promoteAsync, ...(mode === "sync" && { timeout: undefined }) } },
    };
  });
}

function replicationInScenario(): ReplicationChange {
  return { edits: undefined, setting: "the database's replication", promoteAsync: false };
}
