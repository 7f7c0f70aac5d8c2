/**
 * Law 12 for storage: writing into the scenario what Seatrial reads or assumes changes no result.
 *
 * Consecutive seeds take the facts in turn. An input decides something if another statement changes the run.
 */
import { present } from "../../src/base/assert.ts";
import { isDeepEqual } from "../../src/base/units/plain-data.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { DELETION_POLICIES } from "../../src/products/longhorn/settings.ts";
import { Draft } from "../cluster/fuzz/combinations/draft.ts";
import { app, company } from "../outages/company.ts";
import {
  claim,
  defaultSetting,
  helmChart,
  longhornClass,
  MOUNT,
  setting,
} from "../products/longhorn/objects.ts";
import { type Finding, testLaw } from "./law.ts";

interface Fact {
  readonly objects: readonly object[];
  /** The manifests that show the fact. */
  readonly showing: readonly object[];
  /** Those that take their place if the scenario states it. */
  readonly silent: readonly object[];
  readonly stated: object;
  readonly contrary: object;
  readonly of: string;
}

const FACTS: readonly ((d: Draft) => Fact)[] = [deletionPolicy, shareManager, poolDisk];

testLaw("stating what is read or assumed about storage changes no result", {
  seeds: Array.from({ length: 4 * FACTS.length }, (_, index) => index + 1),
  decidedFractionMin: 0.5,
  check,
});

function check(seed: number): Finding {
  const d = new Draft(seed);
  d.useStream("facts");
  const fact = present(FACTS[seed % FACTS.length], "every seed has a fact")(d);
  const failure = d.pick([
    { kind: "power", scope: { nodeOf: fact.of } },
    { kind: "power", scope: { nodeOf: fact.of }, for: "9m" },
    { kind: d.pick(["power", "isolate"]), scope: { centre: "a" } },
  ]);
  const resultOf = (manifests: readonly object[], spec: object) => {
    const whole = { seed: String(seed), horizon: "15m", failures: [{ ...failure, at: "3m" }], ...spec };
    const { model, policies } = company(2, [...fact.objects, ...manifests], whole);
    const run = simulate(model, present(policies[0], "a scenario has a policy"), 0);
    return [run.metrics, run.outages, run.causes];
  };
  const [detected, written] = [resultOf(fact.showing, {}), resultOf(fact.silent, fact.stated)];
  return {
    isDecided: !isDeepEqual(detected, resultOf(fact.showing, fact.contrary)),
    violations: isDeepEqual(detected, written) ? [] : [{ stated: fact.stated, detected, written }],
  };
}

function shown(d: Draft, name: string, key: string, value: string): object {
  const chart = helmChart({ set: { [`defaultSettings.${key}`]: value } });
  return d.pick([setting(name, value), defaultSetting(name, value), chart]);
}

function deletionPolicy(d: Draft): Fact {
  const kind = d.pick(["StatefulSet", "Deployment"]);
  const policy = d.pick(DELETION_POLICIES.filter((candidate) => candidate.includes(kind.toLowerCase())));
  return {
    objects: [longhornClass(), claim("ReadWriteOnce"), ...app("web", 1, { kind, pod: MOUNT })],
    showing: [shown(d, "node-down-pod-deletion-policy", "nodeDownPodDeletionPolicy", policy)],
    silent: [],
    stated: { longhorn: { nodeDownPodDeletionPolicy: policy } },
    contrary: { longhorn: { nodeDownPodDeletionPolicy: "do-nothing" } },
    of: `${kind.toLowerCase()}/default/web`,
  };
}

function shareManager(d: Draft): Fact {
  const isFast = d.chance(0.5);
  const selector = d.pick([{}, { "topology.kubernetes.io/zone": "a" }]);
  const shareManagerNodeSelector = Object.entries(selector).flat().join(":");
  return {
    objects: [claim("ReadWriteMany"), ...app("web", d.integer(2, 6), { pod: MOUNT })],
    showing: [
      longhornClass({ shareManagerNodeSelector }),
      ...(isFast ? [shown(d, "rwx-volume-fast-failover", "rwxVolumeFastFailover", "true")] : []),
    ],
    silent: [longhornClass()],
    stated: { longhorn: { rwxVolumeFastFailover: isFast, shareManagerNodeSelector: selector } },
    contrary: { longhorn: { rwxVolumeFastFailover: !isFast } },
    of: "deployment/default/web",
  };
}

function poolDisk(d: Draft): Fact {
  const requests = { "ephemeral-storage": `${d.integer(20, 60)}Gi` };
  const pod = { containers: [{ name: "main", image: "web:1", resources: { requests } }] };
  const withDisk = (size: string) => {
    const nodePools = [
      { name: "w", count: 2, allocatable: { cpu: "8", memory: "32Gi", "ephemeral-storage": size } },
    ];
    const centres = ["a", "b", "c"].map((name) => ({ name, racks: 1, nodePools }));
    return { topology: { sites: [{ name: "city", centres }] } };
  };
  return {
    objects: app("web", d.integer(4, 9), { pod }),
    showing: [],
    silent: [],
    stated: withDisk("100Gi"),
    contrary: withDisk("61Gi"),
    of: "deployment/default/web",
  };
}
