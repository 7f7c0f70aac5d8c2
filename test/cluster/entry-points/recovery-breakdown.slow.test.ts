/**
 * A run splits the time until users are served again into stages, such as waiting for DNS or for the load
 * balancer. This test checks, for random failures and entry points, that the stages add up to the recovery
 * time.
 */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import type { EntryPointModel, HealthCheck } from "../../../src/cluster/entry-points/rules/model.ts";
import type { FailureModel } from "../../../src/cluster/model/failures.ts";
import type { NetworkModel } from "../../../src/cluster/model/network.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { ROUTED_NETWORKS } from "../fuzz/random-request-path.ts";
import { randomScenario } from "../fuzz/random-scenario.ts";

/**
 * For `SEEDS`, the test replaces the fuzzer's entry points (DNS name, virtual IP, load balancer) with a
 * random chain of its own. For `GENERATED_PATH_SEEDS`, it keeps the fuzzer's network. Together the seeds
 * produce all recovery stages that the test expects.
 */
const DNS_SEED = 7;
const SEEDS = [DNS_SEED, 12, 17, 18, 24, 27, 33];
const GENERATED_PATH_SEEDS = [15, 43, 56, 141];
/**
 * The runs with these seeds also check all invariants after every event, including those of the pod network.
 */
const CHECKED = [12, 17];
const ENTRY_POINT_CRASH: FailureModel = {
  name: "entry-point-crash",
  kind: "crash",
  targets: [{ kind: "entryPoint", host: 0 }],
  occurrence: { kind: "at", timesUs: [100 * SECOND, 540 * SECOND] },
  repairUs: { kind: "constant", value: 90 * SECOND },
};
/** Makes the DNS record change, whichever failures the fuzzer picks. */
const CENTRE_LOSS: FailureModel = {
  name: "centre-loss",
  kind: "power",
  targets: [{ kind: "centre", centre: 1 }],
  occurrence: { kind: "at", timesUs: [60 * SECOND] },
  repairUs: { kind: "constant", value: 240 * SECOND },
};

describe("the users' recovery breakdown", () => {
  it("adds up to the recovery time for random failures and entry points", () => {
    const stages = new Set<string>();
    let recoveries = 0;
    for (const seed of [...SEEDS, ...GENERATED_PATH_SEEDS]) {
      const { model, policies } = randomScenario(seed);
      const network = { ...model.network, entryPoints: randomEntryPoints(seed), ...podNetwork(seed) };
      const [policy] = policies;
      if (policy === undefined) throw new Error("a study has a policy");
      const failing = GENERATED_PATH_SEEDS.includes(seed)
        ? model
        : {
            ...model,
            network,
            failures: seed === DNS_SEED ? [CENTRE_LOSS] : [...model.failures, ENTRY_POINT_CRASH],
          };
      // The stages do not depend on paired runs, which would take most of the time.
      const { failures } = runModel(failing, policy, 0, { checkInvariants: CHECKED.includes(seed) }).results(
        0,
      );
      for (const { failure, workload, rtoUs, outageAfterUs = 0, users = [] } of failures) {
        if (rtoUs === null) continue;
        const where = `seed ${seed}, ${failure}, ${workload}`;
        expect(users[0]?.fromUs ?? 0, where).toBe(outageAfterUs);
        expect(users.at(-1)?.toUs ?? 0, where).toBe(outageAfterUs + rtoUs);
        for (const [index, { fromUs, toUs, stage }] of users.entries()) {
          expect(toUs, where).toBeGreaterThan(fromUs);
          if (index > 0) expect(fromUs, where).toBe(users[index - 1]?.toUs);
          stages.add(stage);
        }
        if (rtoUs > 0) recoveries++;
      }
    }
    expect(recoveries).toBeGreaterThan(SEEDS.length);
    expect([...stages]).toEqual(expect.arrayContaining(["name", "door", "balancer", "proxies", "routes"]));
  });
});

/** Picks one of the built-in container networks, and gives each node addresses for only five pods. */
function podNetwork(seed: number): Pick<NetworkModel, "container" | "podAddresses"> {
  const network = ROUTED_NETWORKS[seed % ROUTED_NETWORKS.length];
  const mode = network?.modes[network.defaultMode];
  if (network === undefined || mode === undefined)
    throw new Error("the registry has no network with a default mode");
  return {
    container: { network, modeName: network.defaultMode, mode },
    podAddresses: { podsPerNode: 5, pods: Infinity, nodes: Infinity },
  };
}

function randomEntryPoints(seed: number): EntryPointModel[] {
  const stream = new RandomStreams("doors").stream(String(seed));
  const hostsOf = (entryPoint: string) =>
    [0, 1, 2]
      .slice(0, 1 + stream.below(3))
      .map((centre) => ({ name: `${entryPoint}-${centre}`, centre, node: -1 }));
  const check: HealthCheck = {
    everyUs: (1 + stream.below(10)) * SECOND,
    timeoutUs: SECOND,
    failures: 1 + stream.below(4),
    successes: 1 + stream.below(4),
  };
  const name: EntryPointModel = {
    name: "name",
    kind: "dns",
    hosts: [{ name: "name", centre: -1, node: -1 }],
    centres: [0, 1, 2],
    ttlUs: stream.below(60) * SECOND,
    check,
  };
  const address: EntryPointModel =
    stream.below(2) === 0
      ? {
          name: "vip",
          kind: "vrrp",
          hosts: hostsOf("vip"),
          advertUs: SECOND,
          preempt: stream.below(2) === 0,
          check,
        }
      : { name: "any", kind: "bgp", hosts: hostsOf("any"), holdUs: 30 * SECOND, paths: "nearest" };
  const balancer: EntryPointModel = {
    name: "lb",
    kind: "loadBalancer",
    hosts: hostsOf("lb"),
    centres: [0, 1, 2],
    check,
    redispatch: stream.below(2) === 0,
  };
  // The bits of a number from 1 to 7 select the entry points, so consecutive seeds cycle through all
  // non-empty combinations.
  return [name, address, balancer].filter((_, bit) => (((seed % 7) + 1) >> bit) & 1);
}
