/** Writes a node upgrade as the steps of an actor, pool by pool, as each provider runs it. */
import { formatDuration, HOUR, MINUTE, type Micros } from "../../base/units/time.ts";
import { drainLimitOf, drainsAtOnce, expires, type ProviderPool } from "../../kube/providers/pools.ts";
import { PROVIDERS } from "../../kube/providers/table.ts";
import type { StepInput } from "../../scenario/schema/actors.ts";
import type { TrialSetup } from "./setup.ts";

/** The size of a pool whose nodes are not known. It is the smallest round number of which 10% are two nodes. */
export const ASSUMED_POOL_SIZE = 20;
/** An estimate. Expiry has no limit, but a snapshot does not show which nodes will be launched together. */
export const EXPIRING_AT_ONCE = 2;
/** How long a node is off in an upgrade in place. It then needs time to boot. */
const REBOOT_US = MINUTE;
/** A drain that is still blocked at the end of a shorter trial would also reach a longer limit. */
const SIMULATED_LIMIT_MAX_US = HOUR;

/** How closely the drains of a pool can follow each other. */
export interface Pace {
  readonly atOnce: number;
  readonly gapUs: Micros;
}

/** Without a provider that upgrades the node, this is the pace of a script that does not reboot it. */
export function paceOf({ managedPools, job }: TrialSetup, node: string): Pace {
  const pool = managedPools.get(node);
  if (pool === undefined) return { atOnce: 1, gapUs: PROVIDERS["self-managed"].upgrade.gap.us };
  const atOnce = drainsAtOnce(pool, job.poolSizes[pool.key] ?? ASSUMED_POOL_SIZE);
  return { atOnce, gapUs: pool.provider.upgrade.gap.us };
}

/** The same, except that nodes which expire together drain together. */
export function fastestPaceOf(setup: TrialSetup, node: string): Pace {
  const [pace, pool] = [paceOf(setup, node), setup.managedPools.get(node)];
  return pool && expires(pool) ? { ...pace, atOnce: Math.max(pace.atOnce, EXPIRING_AT_ONCE) } : pace;
}

/** With `timeoutUs`, which gives the time for the drains of some nodes, a drain that takes longer is skipped. */
export function upgradeSteps(
  setup: TrialSetup,
  nodes: readonly string[],
  timeoutUs?: (nodes: readonly string[]) => Micros,
): StepInput[] {
  const skipping = (own: readonly string[]) => timeoutUs && { drainTimeout: formatDuration(timeoutUs(own)) };
  return byPool(setup, nodes).flatMap(([pool, own]): StepInput[] => {
    if (pool === undefined) {
      const duration = formatDuration(REBOOT_US);
      return own.map((node) => ({ upgrade: { nodes: { node }, duration, ...skipping([node]) } }));
    }
    // A trial may have fewer nodes than the cluster, so the step states the number that follows from the real pool.
    const maxSurge = paceOf(setup, own[0] ?? "").atOnce;
    return [{ upgrade: { nodes: own.map((node) => ({ node })), maxSurge, ...skipping(own) } }];
  });
}

/** The same at the fastest `Pace`. Nodes without a provider are not rebooted. */
export function fastUpgradeSteps(setup: TrialSetup, nodes: readonly string[]): StepInput[] {
  return byPool(setup, nodes).flatMap(([pool, own]): StepInput[] =>
    pool !== undefined
      ? [
          {
            upgrade: {
              nodes: own.map((node) => ({ node })),
              maxSurge: fastestPaceOf(setup, own[0] ?? "").atOnce,
            },
          },
        ]
      : own.flatMap((node) => [
          { drain: { node } },
          { uncordon: { node } },
          { wait: formatDuration(paceOf(setup, node).gapUs) },
        ]),
  );
}

/** The time that the providers add to the drains of these nodes, if one of them reaches its limit. */
export function providerWaitUs({ managedPools }: TrialSetup, nodes: readonly string[]): Micros {
  const pools = nodes.flatMap((node) => managedPools.get(node) ?? []);
  const limitsUs = pools
    .map((pool) => drainLimitOf(pool)?.us ?? 0)
    .filter((us) => us <= SIMULATED_LIMIT_MAX_US);
  const gapsUs = pools.reduce((sum, { provider }) => sum + provider.upgrade.gap.us, 0);
  return gapsUs + Math.max(0, ...new Set(limitsUs));
}

function byPool(
  { managedPools }: TrialSetup,
  nodes: readonly string[],
): [ProviderPool | undefined, string[]][] {
  const pools = Map.groupBy(nodes, (node) => managedPools.get(node)?.key);
  return [...pools.values()].map((own) => [managedPools.get(own[0] ?? ""), own]);
}
