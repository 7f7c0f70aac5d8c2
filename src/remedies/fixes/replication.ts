/** Fixes for who confirms a write. */

import { mappingAt } from "../../base/units/plain-data.ts";
import { nameText } from "../../base/words.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { setMembers } from "../workloads/remedy.ts";
import { synchronousCopies } from "./data.ts";
import { defineFixes, eachOf, type Proposal, RANK } from "./fix.ts";
import { editsPatroniBootstrap } from "./manual-steps.ts";
import { placedMode } from "./placed-stores.ts";
import {
  patroniEdits,
  patroniSteps,
  rewritten,
  rewrittenFields,
  values,
  withVariables,
} from "./setting-text.ts";
import { ofStore, resourceOf, type Store, type StoreChange } from "./store.ts";

type Mode = "sync" | "semiSync";
interface Replication {
  readonly mode: Mode;
  readonly replicas: number;
}

export const CLOUDNATIVEPG = "Cluster.postgresql.cnpg.io";

const COSTS: Readonly<Record<Mode, string>> = {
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

/** CloudNativePG keeps its instances on different nodes, but by default not in different zones. */
export const instancesOverZones: Proposal = ({ files, model, subject }) => {
  const { source } = files.manifests().target(subject) ?? {};
  const zones = new Set(model.topology.nodes.map(({ centre }) => centre));
  if (!source?.key.startsWith(`${CLOUDNATIVEPG}/`) || zones.size < 2) return undefined;
  const { topologyKey, podAntiAffinityType } = mappingAt(source.manifest, "spec", "affinity");
  if (topologyKey !== undefined || podAntiAffinityType === "required") return undefined;
  const edits = setMembers(source, ["spec", "affinity"], { topologyKey: LABEL_ZONE });
  return { of: nameText(subject), summary: "spread over zones", topic: "spread", edits, caveats: [] };
};

const QUORUM_COMMIT = eachOf(
  ofStore((store) =>
    resourceOf(store, "postgresql.acid.zalan.do")
      ? { obstacle: "The synchronous_mode of Zalando's resource is true or false, and cannot be quorum." }
      : {
          summary: "synchronous_mode: quorum",
          cost: "It needs Patroni 4, and a failover must then reach more standbys.",
          edits: patroniEdits(store, { synchronous_mode: "quorum" }),
          rule: { configuration: { quorumCommit: true } },
          setting: "Patroni's synchronous_mode",
          stepsAfter: patroniSteps(store, { synchronous_mode: "quorum" }),
        },
  ),
);

/** Corrects the store's own defaults, and each client that names one of its Services. */
const CONFIRMED_WRITES = eachOf(
  ofStore((store) => {
    const { application, targets } = store;
    const [first] = targets;
    const { profile = "" } = application;
    const [setting, pattern, weak, strong] = profile.startsWith("kafka")
      ? ["acks", "acks", /^[01]$/, "all"]
      : profile === "mongodb"
        ? ["w", "(?<=[?&;])w|write_concern(?:\\W+w)?|mongo(?:db)?_w", /^[01]$/, "majority"]
        : ["synchronous_commit", "synchronous_commit(?:_mode)?", /^(off|local|false|no|0)$/i, "on"];
    if (first === undefined) return undefined;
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
      stepsAfter: edits.some(editsPatroniBootstrap)
        ? patroniSteps(store, { [`postgresql.parameters.${setting}`]: strong })
        : [],
    };
  }),
);

export const FIXES = defineFixes({
  syncReplication: { rank: RANK.setting, alternatives: SYNC_REPLICATION },
  fewerConfirmations: {
    rank: RANK.setting,
    alternatives: [
      [
        replication(
          ({ mode, replicas }) => ({ mode, replicas: replicas - 1 }),
          "A write is then on fewer replicas when it is acknowledged.",
        ),
      ],
    ],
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
    const { note = "", promoteAsync, ...own } = inProduct(store, { mode, replicas }) ?? {};
    if (!("summary" in own)) return undefined;
    return {
      ...own,
      ...(old.mode === "sync" &&
        old.replicas > 0 &&
        mode === "semiSync" && { summary: `${own.summary}, no longer strict` }),
      topic: "replication",
      cost: (cost ?? COSTS[mode]) + note,
      rule: { replication: { mode, replicas, promoteAsync, ...(mode === "sync" && { timeout: undefined }) } },
    };
  });
}

/** Returns undefined if the product has no such mode. */
function inProduct(
  store: Store,
  { mode, replicas }: Replication,
):
  | (Pick<StoreChange, "summary" | "edits" | "setting" | "stepsAfter"> & {
      note?: string;
      promoteAsync?: false;
    })
  | undefined {
  const general = `${mode} replication to ${replicas === 1 ? "1 replica" : `${replicas} replicas`}`;
  switch (store.application.profile) {
    case "cloudnativepg": {
      const cluster = resourceOf(store, CLOUDNATIVEPG);
      const dataDurability = mode === "sync" ? "required" : "preferred";
      const hasQuorum = !hasOldOperator(store);
      const synchronous = {
        method: "any",
        number: replicas,
        dataDurability,
        ...(hasQuorum && { failoverQuorum: true }),
      };
      return {
        summary: `postgresql.synchronous to any ${replicas}, ${dataDurability}`,
        setting: "postgresql.synchronous",
        edits: cluster && [
          ...setMembers(cluster, ["spec", "postgresql", "synchronous"], synchronous),
          // The operator refuses both forms together.
          ...setMembers(cluster, ["spec"], { minSyncReplicas: undefined, maxSyncReplicas: undefined }),
        ],
        ...(hasQuorum && { note: " Its failoverQuorum needs CloudNativePG 1.28.", promoteAsync: false }),
      };
    }
    case "patroni": {
      const { quorumCommit } = store.settings.configuration ?? {};
      const { mode: old, replicas: count = 1 } = store.settings.replication ?? {};
      const members = {
        synchronous_mode: quorumCommit ? "quorum" : true,
        ...((mode === "sync" || old === "sync") && { synchronous_mode_strict: mode === "sync" }),
        ...(replicas !== count && { synchronous_node_count: replicas }),
      };
      const name = mode === "sync" ? "synchronous_mode_strict" : "synchronous_mode";
      const summary = `${name} with ${replicas === 1 ? "1 standby" : `${replicas} standbys`}`;
      return {
        summary,
        setting: `Patroni's ${name}`,
        edits: patroniEdits(store, members),
        // It names all three settings, because it replaces the step of an earlier change of the replication.
        stepsAfter: patroniSteps(store, {
          synchronous_mode: members.synchronous_mode,
          synchronous_mode_strict: mode === "sync",
          synchronous_node_count: replicas,
        }),
        promoteAsync: false,
      };
    }
    // PostgreSQL itself has no timeout for a synchronous standby.
    case "postgresql-replication":
    case "repmgr": {
      if (mode === "semiSync") return undefined;
      const primary = store.targets.filter(({ workload }) => subjectOf(workload) === store.application.name);
      const edits = withVariables(primary, /bitnami.*postgresql/, {
        POSTGRESQL_SYNCHRONOUS_COMMIT_MODE: () => "on",
        POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS: () => String(replicas),
      });
      return { summary: general, setting: "synchronous_standby_names", edits };
    }
    case "mysql-replication":
      return {
        summary: general,
        edits: undefined,
        setting: `rpl_semi_sync_source_enabled${mode === "sync" ? " and an unlimited rpl_semi_sync_source_timeout" : ""}`,
      };
    // Its clients choose the write concern.
    case "mongodb":
      return undefined;
    default:
      return {
        summary: general,
        edits: undefined,
        setting: "the database's replication",
        promoteAsync: false,
      };
  }
}

/** CloudNativePG has the field `failoverQuorum` since 1.28. */
function hasOldOperator({ application, targets }: Store): boolean {
  return application.operators
    .flatMap((one) => targets[0]?.manifests.target(one)?.workload.template.spec.containers ?? [])
    .some(({ image }) => Number(/cloudnative-pg:v?1\.(\d+)/.exec(image)?.[1]) < 28);
}
