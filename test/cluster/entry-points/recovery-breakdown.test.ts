/** The users' ledger over random failures behind random front doors: its stages add up to the time that users were without service. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.js";
import { CONTAINER_NETWORKS } from "../../../src/cluster/container-network/rules/cni/registry.js";
import type { EntryPointModel, HealthCheck } from "../../../src/cluster/entry-points/rules/model.js";
import type { FailureModel, NetworkModel } from "../../../src/cluster/model.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { RandomStreams } from "../../../src/engine/random.js";
import { randomLife } from "../fuzz/random-life.js";

/** Behind doors in a row, and behind those of the lives themselves, with names, proxies in pods and container networks: every stage of the way. */
const SEEDS = [12, 17, 18, 24, 27, 33];
const OWN_WAY = [15, 43, 56, 141];
/** After every event of these the invariants hold, those of the pods' network among them. */
const CHECKED = [12, 17];
const DOOR_CRASH: FailureModel = {
  name: "door-crash",
  kind: "crash",
  targets: [{ kind: "door", host: 0 }],
  occurrence: { kind: "at", timesUs: [100 * SECOND, 540 * SECOND] },
  repairUs: { kind: "constant", value: 90 * SECOND },
};

describe("the users' ledger", () => {
  it("adds up to the recovery time, whatever fails behind whatever doors", () => {
    const stages = new Set<string>();
    let recoveries = 0;
    for (const seed of [...SEEDS, ...OWN_WAY]) {
      const { model, policies } = randomLife(seed);
      const network = { ...model.network, doors: randomDoors(seed), ...podNetwork(seed) };
      const [policy] = policies;
      if (policy === undefined) throw new Error("a study has a policy");
      const failing = OWN_WAY.includes(seed)
        ? model
        : { ...model, network, failures: [...model.failures, DOOR_CRASH] };
      const { failures } = simulate(failing, policy, 0, { checkInvariants: CHECKED.includes(seed) });
      for (const { failure, workload, rtoUs, users = [] } of failures) {
        if (rtoUs === null) continue;
        const where = `seed ${seed}, ${failure}, ${workload}`;
        expect(users[0]?.fromUs ?? 0, where).toBe(0);
        expect(users.at(-1)?.toUs ?? 0, where).toBe(rtoUs);
        for (const [nth, { fromUs, toUs, stage }] of users.entries()) {
          expect(toUs, where).toBeGreaterThan(fromUs);
          if (nth > 0) expect(fromUs, where).toBe(users[nth - 1]?.toUs);
          stages.add(stage);
        }
        if (rtoUs > 0) recoveries++;
      }
    }
    expect(recoveries).toBeGreaterThan(SEEDS.length);
    expect([...stages]).toEqual(expect.arrayContaining(["name", "door", "balancer", "proxies", "routes"]));
  });
});

/** One of the container networks, and nodes with addresses for a few pods. */
function podNetwork(seed: number): Pick<NetworkModel, "container" | "podAddresses"> {
  const network = CONTAINER_NETWORKS[seed % CONTAINER_NETWORKS.length];
  const mode = network?.modes[network.defaultMode];
  if (network === undefined || mode === undefined) throw new Error("the shelf has networks with modes");
  return {
    container: { network, modeName: network.defaultMode, mode },
    podAddresses: { podsPerNode: 5, pods: Infinity, nodes: Infinity },
  };
}

function randomDoors(seed: number): EntryPointModel[] {
  const draws = new RandomStreams("doors").stream(String(seed));
  const hostsOf = (door: string) =>
    [0, 1, 2].slice(0, 1 + draws.below(3)).map((centre) => ({ name: `${door}-${centre}`, centre, node: -1 }));
  const check: HealthCheck = {
    everyUs: (1 + draws.below(10)) * SECOND,
    timeoutUs: SECOND,
    failures: 1 + draws.below(4),
    successes: 1 + draws.below(4),
  };
  const name: EntryPointModel = {
    name: "name",
    kind: "dns",
    hosts: [{ name: "name", centre: -1, node: -1 }],
    centres: [0, 1, 2],
    ttlUs: draws.below(60) * SECOND,
    check,
  };
  const address: EntryPointModel =
    draws.below(2) === 0
      ? {
          name: "vip",
          kind: "vrrp",
          hosts: hostsOf("vip"),
          advertUs: SECOND,
          preempt: draws.below(2) === 0,
          check,
        }
      : { name: "any", kind: "bgp", hosts: hostsOf("any"), holdUs: 30 * SECOND, paths: "nearest" };
  const balancer: EntryPointModel = {
    name: "lb",
    kind: "balancer",
    hosts: hostsOf("lb"),
    centres: [0, 1, 2],
    check,
    redispatch: draws.below(2) === 0,
  };
  // Each combination in turn.
  return [name, address, balancer].filter((_, bit) => (((seed % 7) + 1) >> bit) & 1);
}
