/**
 * Nothing acts across a cut. The city is cut off until the end of the run, which is simulated with and without a runbook
 * in the remote site. Only a fence can stop the writes that the city accepts without that runbook, and none of them can
 * get out. So they are all lost once the remote site has the primary.
 *
 * The combinations have no lasting cut with a known side for each member, so these scenarios have their own generator.
 */

import { present } from "../../src/base/assert.ts";
import { runModel } from "../../src/cluster/simulate.ts";
import {
  cityCutOff,
  cityLost,
  type Disaster,
  inZone,
  RELAX,
  specOf,
} from "../cluster/applications/disasters.ts";
import { DB, scenarioText, service, withVolumes, workload } from "../cluster/applications/harness.ts";
import { Draft, type Mapping } from "../cluster/fuzz/combinations/draft.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { testLaw } from "./law.ts";

const CUT_SECONDS = 180;
const END_SECONDS = 720;
/** The two runs take different samples for the timers of a failover. */
const SPREAD_SECONDS = 10;

testLaw("a runbook neither stops nor saves the writes of a site that it cannot reach", {
  // With seed 99, the successor is lost during its promotion.
  seeds: [99, ...Array.from({ length: 24 }, (_, index) => 9601 + index)],
  decidedFractionMin: 0.5,
  check(seed) {
    const d = new Draft(seed);
    const layout = d.pick(["stretched", "stretched", "managed", "clusters"]);
    const { rule, recovery } = storeOf(d, layout);
    const data = { size: "10MB", backup: { every: "10s", in: "c", restore: "10s" } };
    const powerLoss = cityLost({ at: `${d.integer(220, 330)}s`, for: d.pick(["20s", "150s"]) });
    const failures = [...cityCutOff({ at: `${CUT_SECONDS}s` }), ...(d.chance(0.5) ? [powerLoss] : [])];
    const more = { seed, horizon: `${END_SECONDS}s`, ...controlPlaneOf(layout) };
    const objects = objectsOf(layout !== "clusters", d.chance(0.5));
    const steps = stepsOf(d, layout, recovery, rule);
    const runbooks = { [`${d.integer(200, 360)}s`]: steps };
    const alone = outcomeOf({ rule, data, failures, more }, objects);
    const acted = outcomeOf({ rule, data, failures, more, runbooks }, objects);
    const accepted = alone.hasMoved ? alone.lost : END_SECONDS - CUT_SECONDS - alone.stopped;
    const { lost } = acted;
    const isDecided = acted.hasMoved && accepted > 2 * SPREAD_SECONDS;
    const isBroken = isDecided && lost < accepted - SPREAD_SECONDS;
    return { isDecided, violations: isBroken ? [{ accepted, lost, layout, rule, runbooks }] : [] };
  },
});

testLaw("the restore of damaged data neither takes a copy from beyond a cut nor cures a member there", {
  seeds: [1, 2, 3, 4, 5, 6],
  decidedFractionMin: 0.3,
  check(seed) {
    const d = new Draft(seed);
    const layout = d.pick(["managed", "clusters"]);
    const { rule } = storeOf(d, layout);
    const [restoring, other] = d.pick([
      ["c", "a"],
      ["a", "c"],
    ] as const);
    // The copy beyond the cut is the newer one.
    const backup = { every: "1h", in: d.chance(0.8) ? restoring : other, restore: "10s" };
    const data = { size: "10MB", backup, delayedReplica: { in: other, delay: "1h", restore: "10s" } };
    const damage = { kind: "dataDamage", scope: { data: DB }, at: `${d.integer(130, 250)}s` };
    const input = {
      rule,
      data,
      failures: [...cityCutOff({ at: `${CUT_SECONDS}s` }), damage],
      runbooks: { "5m": [inZone("restoreData", restoring)] },
      more: { seed, horizon: `${END_SECONDS}s`, ...controlPlaneOf(layout) },
    };
    const { model, policies } = compiledOf(
      scenarioText(objectsOf(layout !== "clusters", true), specOf(input)),
    );
    const simulated = runModel(model, present(policies[0], "a scenario has a policy"), 0);
    const {
      damage: left,
      serving,
      members,
    } = present(simulated.applications?.all[0], "the scenario has a store");
    const isAcross = (name: string | undefined) => (name === "c") !== (restoring === "c");
    const servesAcross = members.all.some(
      (member) =>
        serving.has(member.pod) && isAcross(model.topology.centres[members.centreOf(member.pod)]?.name),
    );
    const row = simulated.applications?.all[0]?.results().conditions.find(({ facts }) => facts?.damage);
    const isRestored = left === undefined;
    const isBroken = servesAcross || (isRestored && isAcross(row?.detail));
    return {
      isDecided: isRestored,
      violations: isBroken ? [{ servesAcross, copyIn: row?.detail, layout, input }] : [],
    };
  },
});

/** The lost writes are in seconds too. */
function outcomeOf(input: Disaster, objects: readonly object[]) {
  const { model, policies } = compiledOf(scenarioText(objects, specOf(input)));
  const simulated = runModel(model, present(policies[0], "a scenario has a policy"), 0);
  const store = present(simulated.applications?.all[0], "the scenario has a store");
  const { metrics } = store.results();
  const metric = (name: string) =>
    present(
      metrics.find((one) => one.metric === name),
      name,
    ).value;
  const centre = store.primary && model.topology.centres[store.members.centreOf(store.primary)];
  return {
    hasMoved: centre?.name === "c",
    lost: metric("writesLost") / 100,
    stopped: metric("writesStopped"),
  };
}

function storeOf(d: Draft, layout: string): { rule: Mapping; recovery: string } {
  const replication = { mode: d.pick(["async", "sync", "semiSync"]), lag: "2s" };
  const election = d.pick(["none", "lease", "operator"]);
  const promoted: Mapping[] = [
    { profile: "patroni", replication, ...d.sometimes({ failsafe: true }) },
    { profile: d.pick(["cloudnativepg", "repmgr", "postgresql-replication"]), replication },
    { profile: "redis-sentinel" },
    { serves: "primary", election, replication, stepDown: d.pick(["10s", "never"]) },
  ];
  const forced: Mapping[] = [
    { profile: d.pick(["mongodb", "galera"]) },
    { profile: d.pick(["etcd", "consul", "zookeeper"]) },
    { serves: "majority" },
  ];
  const rule = d.pick([...promoted, ...forced]);
  const usual = forced.includes(rule) && layout !== "clusters" ? "forceQuorum" : "promoteReplica";
  return { rule, recovery: d.chance(0.2) ? "restoreData" : usual };
}

function controlPlaneOf(layout: string): Mapping {
  if (layout === "stretched") return { controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } } } };
  if (layout === "managed") return {};
  const clusters = [
    { name: "main", centres: ["city"] },
    { name: "standby", centres: ["remote"] },
  ];
  return { controlPlane: { managed: true }, clusters };
}

/** With several clusters, each runs all three pods on whichever nodes it has. */
function objectsOf(isPinned: boolean, hasVolumes: boolean): object[] {
  const { spec, ...set } = workload("db", ["a", "b", "c"]);
  const template = isPinned
    ? spec.template
    : { ...spec.template, spec: { containers: spec.template.spec.containers } };
  const store = { ...set, spec: { ...spec, template } };
  return [...(hasVolumes ? withVolumes(store) : [store]), service("db", { app: "db" })];
}

function stepsOf(d: Draft, layout: string, recovery: string, rule: Mapping): object[] {
  const isSync = ((rule.replication as Mapping | undefined)?.mode ?? "async") !== "async";
  const deletion = layout !== "clusters" && d.chance(0.4) && { deletePods: { of: DB, force: true } };
  const deletesFirst = d.chance(0.5);
  return [
    layout === "stretched" && d.chance(0.85) && { forceNewCluster: "etcd-c-0" },
    deletesFirst && deletion,
    inZone(recovery, "c"),
    isSync && d.chance(0.7) && RELAX,
    !deletesFirst && deletion,
    d.chance(0.5) && inZone(d.pick(["rebuildReplica", "switchover"]), "city"),
  ].filter((one) => one !== false);
}
