/**
 * Nothing but a fence acts on etcd across a cut. The centre `far` is cut off from the city, and recovers etcd.
 *
 * - Whether the city has a quorum does not depend on the steps in `far`.
 * - What those steps achieve does not depend on the city's failures, writes and backups since the cut.
 */
import { isDeepStrictEqual } from "node:util";
import { present } from "../../src/base/assert.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { runModel } from "../../src/cluster/simulate.ts";
import { Draft } from "../cluster/fuzz/combinations/draft.ts";
import { stretchedEtcd } from "../cluster/manual-actions/stretched-etcd.ts";
import { clusterOf } from "../cluster/scenarios.ts";
import { testLaw } from "./law.ts";

const CITY = [0, 1];
const FAR = 2;
const CUT = { name: "cut", kind: "isolate", scope: { centre: "far" }, at: "50s", for: "260s" };
/** Events are at multiples of 40 s, and each sample leaves 35 s for starts and elections. */
const SAMPLES_S = [115, 155, 195, 235, 275];

interface Events {
  readonly failures?: readonly object[];
  readonly actors: readonly object[];
}

testLaw("no step on etcd acts across a cut, or depends on the other side", {
  seeds: [2, 1, 3, 4],
  decidedFractionMin: 0.4,
  check(seed) {
    const draft = new Draft(seed);
    draft.useStream("etcd-cut");
    const members = { a: draft.integer(1, 2), b: 2, far: draft.integer(1, 2) };
    const [common, city, far] = [commonEvents(draft), cityEvents(draft), farEvents(draft)];
    const scenario = (...sides: Events[]) => {
      const failures = [common, ...sides].flatMap((one) => one.failures ?? []);
      const actors = [common, ...sides].flatMap((one) => one.actors);
      return stretchedEtcd({ seed: String(seed), horizon: "8m", failures, actors }, members);
    };
    const whole = scenario(city, far);
    // This run includes the repair.
    runModel(whole.model, present(whole.policies[0], "a policy"), 0, { checkInvariants: true });
    const both = observe(whole);
    const pairs = [
      [both.city, observe(scenario(city)).city],
      [both.far, observe(scenario(far)).far],
    ];
    return {
      isDecided: both.far.some((one, nth) => one.recoveries > 0 && both.city[nth]?.includes(true)),
      violations: pairs.filter(([one, other]) => !isDeepStrictEqual(one, other)),
    };
  },
});

function commonEvents(draft: Draft): Events {
  const backup = { name: "early", at: "40s", do: [{ backup: draft.pick(["etcd-a-0", "etcd-far-0"]) }] };
  const fence = {
    name: "fence",
    at: timeOf(draft),
    do: [{ fence: { of: "etcd", in: draft.pick(["a", "city"]) } }],
  };
  return {
    failures: [CUT],
    actors: [...(draft.chance(0.8) ? [backup] : []), ...(draft.chance(0.25) ? [fence] : [])],
  };
}

function cityEvents(draft: Draft): Events {
  const failures = Array.from({ length: draft.integer(0, 2) }, (_, nth) => ({
    name: `failure-${nth}`,
    ...draft.pick([
      { kind: "power", scope: { site: "city" } },
      { kind: "power", scope: { centre: "a" } },
      { kind: "crash", scope: { etcdMember: "etcd-b-0" } },
      { kind: "linkDown", scope: { between: ["a", "b"] } },
    ]),
    at: timeOf(draft),
    for: draft.pick(["40s", "80s"]),
  }));
  const steps = [{ scale: { of: "deployment/default/web", replicas: 4 } }, { backup: "etcd-a-0" }];
  return { failures, actors: [{ name: "city", at: "60s", do: steps }] };
}

function farEvents(draft: Draft): Events {
  const recoveries = [{ forceNewCluster: "etcd-far-0" }, { restore: ["etcd-far-0"] }];
  const others = [
    { addMember: "etcd-a-0" },
    { removeMember: "etcd-b-0" },
    { restore: ["etcd-far-0", "etcd-b-0"] },
    { backup: "etcd-far-0" },
  ];
  const later = [1, 2].flatMap(() => [{ wait: "40s" }, draft.pick([...recoveries, ...others])]);
  return { actors: [{ name: "far", at: timeOf(draft), do: [draft.pick(recoveries), ...later] }] };
}

function timeOf(draft: Draft): string {
  return `${40 * draft.integer(2, 4)}s`;
}

function observe(scenario: ReturnType<typeof stretchedEtcd>) {
  const { sim, etcd, api, network, store } = clusterOf(scenario, 0, false).cluster;
  const hasQuorum = (centre: number): boolean =>
    api.hasFormerQuorum(centre) ||
    etcd.voters().some((one) => network.connected(centre, etcd.memberCentre(one)) && etcd.writableAt(one));
  const samples = SAMPLES_S.map((atS) => {
    sim.run(atS * SECOND);
    const replicas = hasQuorum(FAR) ? store.deployments[0]?.replicas : undefined;
    return { city: CITY.map(hasQuorum), far: { recoveries: etcd.recoveries, replicas } };
  });
  return { city: samples.map(({ city }) => city), far: samples.map(({ far }) => far) };
}
