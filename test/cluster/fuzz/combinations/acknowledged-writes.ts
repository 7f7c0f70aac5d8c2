/**
 * Checks that every acknowledged write is on the final primary or counted as lost, without the code that counts.
 *
 * A write is identified by the time at which it was acknowledged, and each member keeps the intervals that it has. After
 * every event, this reference looks at which pod accepts writes and which pods reach it. Where it cannot tell what a
 * member has, such as which replica confirms writes, it assumes the most, so its loss is a lower bound. The sum of what it
 * has assumed gives an upper bound: a lag that was confirmed, a handover, and the age of a backup before the run.
 */
import type { Replication } from "../../../../src/base/metrics/replication.ts";
import { type Micros, SECOND } from "../../../../src/base/units/time.ts";
import type { Application } from "../../../../src/cluster/applications/application.ts";
import type { ApplicationModel } from "../../../../src/cluster/applications/rules/model.ts";
import type { Cluster } from "../../../../src/cluster/cluster.ts";
import { damagesOf } from "../../../../src/cluster/model/failures.ts";
import type { ScenarioModel } from "../../../../src/cluster/model/model.ts";
import type { PodRecord } from "../../../../src/cluster/store/records.ts";
import { unstartedCluster } from "../../scenarios.ts";

type Writes = readonly (readonly [fromUs: Micros, untilUs: Micros])[];

type Losses = Readonly<Record<"gone" | "atMost" | "counted", number>>;

const BACKUP = "backup";

/** Who wrote and who received from one event to the next. */
interface State {
  readonly primary: PodRecord;
  readonly isWriting: boolean;
  /** `speed` is how many µs of writes the receiver can fetch in one µs. */
  readonly receivers: readonly { readonly name: string; readonly lagUs: Micros; readonly speed: number }[];
}

/**
 * Simulates the scenario, and returns the applications with a size, a backup or a runbook that count too few or too many
 * lost writes. A run that ends without any copy reports only a lower bound, and is left out.
 */
export function miscountedWrites(compiled: ScenarioModel): object[] {
  const isFollowed = ({ recovery, writesPerSecond }: ApplicationModel): boolean =>
    recovery !== undefined && writesPerSecond !== undefined;
  if (!compiled.model.applications?.some(isFollowed)) return [];
  const cluster = unstartedCluster(compiled);
  cluster.start();
  const applications = (cluster.applications?.all ?? []).filter(({ model }) => isFollowed(model));
  const references = applications.map((application) => new AcknowledgedWrites(cluster, application));
  cluster.sim.observe(() => {
    for (const reference of references) reference.observe();
  });
  cluster.sim.run(compiled.model.horizonUs);
  const run = cluster.results(0);
  return references
    .map((one) => one.losses(run))
    .filter(({ gone, atMost, counted }) => counted < gone - 0.001 || counted > atMost + 0.001);
}

class AcknowledgedWrites {
  readonly #cluster: Cluster;
  readonly #application: Application;
  readonly #held = new Map<string, Writes>();
  readonly #nodes = new Map<string, number>();
  /** The members that have lost their data with their node, and those of them that are still catching up. */
  readonly #emptied = new Set<string>();
  readonly #copying = new Set<string>();
  #acknowledgedUs: Micros = 0;
  #state: State | undefined;
  #lastPrimary: PodRecord | undefined;
  /** What the last primary had when it left office. */
  #lastWrites: Writes = [];
  #observedUs: Micros = 0;
  /** The last time at which a primary was in office. */
  #ledUntilUs: Micros = 0;
  /** How much more than this reference the run may have lost. */
  #uncertainUs: Micros = 0;

  constructor(cluster: Cluster, application: Application) {
    this.#cluster = cluster;
    this.#application = application;
  }

  /** Call it after every event. */
  observe(): void {
    const { now } = this.#cluster.sim;
    const { primary, members } = this.#application;
    this.#pass(this.#observedUs, now);
    this.#observedUs = now;
    for (const { pod } of members.started) {
      const hasVolume = pod.template.spec.volumes.some((one) => one.claimName ?? one.volumeClaimTemplate);
      if (!hasVolume && (this.#nodes.get(pod.name) ?? pod.node) !== pod.node) {
        this.#held.delete(pod.name);
        this.#emptied.add(pod.name);
      }
      this.#nodes.set(pod.name, pod.node);
    }
    if (primary !== undefined && primary !== this.#state?.primary) this.#takeOffice(primary);
    this.#state = primary && this.#stateUnder(primary);
  }

  /** Returns the seconds of writes that are gone at least and at most, and those that the run has counted. */
  losses({ metrics, conditions = [] }: Replication): Losses {
    this.observe();
    const { model, members, stalledPod } = this.#application;
    const metric = (name: string) => metrics.find((one) => one.metric === name && one.of === model.name);
    const running = members.running.map(({ pod }) => pod.name);
    // A process whose volume hangs takes no part in its application, but has not lost its data.
    const started = members.all.flatMap(({ pod }) => (this.#cluster.kubelets.isServing(pod) ? pod.name : []));
    // A mirror without a quorum, or beyond the reach of the pods, lets none start, but it still has a copy of each volume.
    const isLockedOut = conditions.some(
      ({ of, untilUs, facts }) =>
        of === model.name &&
        untilUs === null &&
        ["noQuorum", "noAccess"].includes(facts?.storage?.reason ?? ""),
    );
    const intact = isLockedOut ? this.#held.keys() : started;
    const last = running.find((name) => name === this.#lastPrimary?.name && this.#held.has(name));
    const keptUs = Math.max(...(last ? [last] : [...intact, BACKUP]).map((name) => lengthOf(this.#of(name))));
    const isTotal = metric("writesLost")?.censored === true;
    const counted = (metric("writesLost")?.value ?? 0) - (metric("writesStranded")?.value ?? 0);
    if (conditions.some(({ of, condition }) => of === model.name && condition === "dataDamaged"))
      return this.#damageLosses(isTotal ? Infinity : counted / (model.writesPerSecond ?? 1));
    if (isTotal) return { gone: 0, atMost: Infinity, counted: 0 };
    const gone = (this.#acknowledgedUs - keptUs) / SECOND;
    return {
      gone,
      // Without a working primary at the end, the run reports a promotion that has not happened.
      atMost: last === undefined || stalledPod ? Infinity : gone + this.#uncertainUs / SECOND,
      counted: counted / (model.writesPerSecond ?? 1),
    };
  }

  /**
   * A damage takes writes from before the run, which no member here has, so the bounds follow from the scenario alone. The
   * restore loses at least what the newest copy that is clean at the notice lacks, and at most what the oldest lacks. Other
   * failures can destroy every copy, or lose the writes of the run in a failover and keep them from the backups too.
   */
  #damageLosses(counted: number): Losses {
    const { name, recovery: { backups = [], delayedReplica } = {} } = this.#application.model;
    const agesUs = damagesOf(name, this.#cluster.core.model.failures).flatMap(
      ({ unnoticedUs, destroysBackups }) => [
        ...backups.flatMap(({ everyUs, pointInTime, retentionUs = Infinity, isProtected = true }) => {
          const ageUs = unnoticedUs + (pointInTime ? 0 : everyUs);
          return ageUs > retentionUs || (destroysBackups && !isProtected) ? [] : ageUs;
        }),
        ...(delayedReplica && delayedReplica.delayUs > unnoticedUs && !destroysBackups ? [unnoticedUs] : []),
      ],
    );
    const unarchivedUs = Math.max(0, ...backups.map(({ pointInTime }) => pointInTime?.archiveEveryUs ?? 0));
    const atMostUs = Math.max(...agesUs) + unarchivedUs + 2 * this.#acknowledgedUs;
    return {
      gone: Math.min(...agesUs) / SECOND,
      atMost: counted === Infinity ? Infinity : atMostUs / SECOND,
      counted,
    };
  }

  #pass(fromUs: Micros, untilUs: Micros): void {
    if (this.#state === undefined) return;
    this.#ledUntilUs = untilUs;
    const { primary, isWriting, receivers } = this.#state;
    if (isWriting && untilUs > fromUs) {
      this.#acknowledgedUs += untilUs - fromUs;
      this.#held.set(primary.name, appended(this.#of(primary.name), fromUs, untilUs));
    }
    const all = this.#of(primary.name);
    this.#lastWrites = all;
    for (const { name, lagUs, speed } of receivers) {
      const sharedUs = sharedLength(this.#of(name), all);
      const fetchedUs = speed === Infinity ? Infinity : speed * (untilUs - fromUs);
      const lengthUs = Math.max(sharedUs, Math.min(sharedUs + fetchedUs, lengthOf(all) - lagUs));
      this.#held.set(name, firstOf(all, lengthUs));
    }
  }

  #takeOffice(primary: PodRecord): void {
    const { network } = this.#cluster;
    const { model, members, steps } = this.#application;
    const former = this.#lastPrimary;
    this.#lastPrimary = primary;
    // A restored member can have to wait for its lock.
    const isRestored = steps.rows.some(
      ({ detail, untilUs }) => detail === "restoreData" && untilUs !== null && untilUs >= this.#ledUntilUs,
    );
    const handsOver =
      former !== undefined &&
      (former.deletingUs >= 0 ||
        (members.running.some(({ pod }) => pod === former) &&
          network.nodesConnected(former.node, primary.node)));
    const lackedUs = lengthOf(this.#lastWrites) - lengthOf(this.#of(primary.name));
    if (isRestored) {
      this.#held.set(primary.name, this.#of(BACKUP));
      this.#uncertainUs += model.recovery?.backups?.[0]?.everyUs ?? 0;
      return;
    }
    // Writes that were lost at an earlier promotion stay counted, even if a former primary brings them back.
    const own = this.#of(primary.name);
    this.#uncertainUs += lengthOf(own) - sharedLength(own, this.#lastWrites);
    if (this.#copying.delete(primary.name)) this.#uncertainUs += lengthOf(this.#of(primary.name));
    if (former !== undefined && model.replication.confirmations !== 0)
      this.#uncertainUs += model.replication.lagUs;
    if (handsOver && lackedUs > 0) {
      this.#held.set(primary.name, this.#lastWrites);
      this.#uncertainUs += lackedUs;
    }
  }

  #stateUnder(primary: PodRecord): State {
    const { network, model: scenario } = this.#cluster.core;
    const { model, members, serving, withheld } = this.#application;
    const { replication, recovery = {}, writesPerSecond = 0 } = model;
    const { backups: [backup] = [], copyBytesPerSecond = Infinity, writeBytes = 0 } = recovery;
    const reached = members.running.filter(
      ({ pod }) => pod !== primary && network.nodesConnected(primary.node, pod.node),
    );
    // An empty member copies the whole store, which can take less time than fetching all the writes.
    for (const { pod } of reached) {
      if (this.#emptied.has(pod.name) && withheld.has(pod)) this.#copying.add(pod.name);
      else this.#copying.delete(pod.name);
    }
    const replicas = reached.map(({ pod }) => ({
      name: pod.name,
      lagUs: replication.confirmations === 0 ? replication.lagUs : 0,
      speed:
        withheld.has(pod) && !this.#copying.has(pod.name)
          ? copyBytesPerSecond / (writesPerSecond * writeBytes)
          : Infinity,
    }));
    const centre = scenario.topology.nodes[primary.node]?.centre ?? -1;
    const backups = backup?.centres.some((one) => network.connected(centre, one))
      ? [{ name: BACKUP, lagUs: backup.everyUs, speed: Infinity }]
      : [];
    return { primary, isWriting: serving.has(primary), receivers: [...replicas, ...backups] };
  }

  #of(name: string): Writes {
    return this.#held.get(name) ?? [];
  }
}

function lengthOf(writes: Writes): Micros {
  return writes.reduce((sum, [fromUs, untilUs]) => sum + untilUs - fromUs, 0);
}

function appended(writes: Writes, fromUs: Micros, untilUs: Micros): Writes {
  const last = writes.at(-1);
  return last?.[1] === fromUs ? [...writes.slice(0, -1), [last[0], untilUs]] : [...writes, [fromUs, untilUs]];
}

function firstOf(writes: Writes, lengthUs: Micros): Writes {
  let leftUs = lengthUs;
  return writes.flatMap(([fromUs, untilUs]) => {
    const takenUs = Math.min(leftUs, untilUs - fromUs);
    leftUs -= takenUs;
    return takenUs > 0 ? [[fromUs, fromUs + takenUs] as const] : [];
  });
}

function sharedLength(a: Writes, b: Writes): Micros {
  const overlapsUs = a.flatMap(([from, until]) => b.map(([x, y]) => Math.min(until, y) - Math.max(from, x)));
  return overlapsUs.reduce((sum, us) => sum + Math.max(0, us), 0);
}
