/**
 * Tests the entry points through which users reach a cluster, such as virtual IPs, DNS names and load
 * balancers. The tests check where users are sent after a failure, and whether the failover times match those
 * of the real programs.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type {
  EntryPointHost,
  EntryPointModel,
  HealthCheck,
} from "../../../src/cluster/entry-points/rules/model.ts";
import type { PassiveHealth } from "../../../src/cluster/entry-points/rules/passive.ts";
import { Proxies } from "../../../src/cluster/traffic/proxies.ts";
import { Traffic } from "../../../src/cluster/traffic/traffic.ts";
import { run } from "../requests/runs.ts";
import { deployment, Harness, service } from "../workload-harness.ts";

const [PRODUCTION, RECOVERY, REMOTE] = [0, 1, 2] as const;
const HOSTS: readonly EntryPointHost[] = [PRODUCTION, RECOVERY].map((centre) => ({
  name: `entry-${centre}`,
  centre,
  node: -1,
}));
const CHECK: HealthCheck = { everyUs: 10 * SECOND, timeoutUs: 4 * SECOND, failures: 3, successes: 3 };

const VRRP: EntryPointModel = { name: "vip", kind: "vrrp", hosts: HOSTS, advertUs: SECOND, preempt: true };
const BGP: EntryPointModel = { name: "any", kind: "bgp", hosts: HOSTS, holdUs: 240 * SECOND, paths: "equal" };
const NAME: EntryPointModel = {
  name: "name",
  kind: "dns",
  hosts: [{ name: "name", centre: -1, node: -1 }],
  centres: [PRODUCTION, RECOVERY, REMOTE],
  ttlUs: 60 * SECOND,
  check: CHECK,
};
const BALANCER: EntryPointModel = {
  name: "lb",
  kind: "loadBalancer",
  hosts: HOSTS.slice(0, 1),
  centres: [PRODUCTION, RECOVERY],
  check: { everyUs: 2 * SECOND, timeoutUs: 2 * SECOND, failures: 3, successes: 2 },
  redispatch: false,
};

/**
 * Builds a cluster with all users in the production centre and all pods in the remote centre. The tests do
 * not fail the remote centre, so only the entry points affect the success rate.
 */
function setUp(entryPoints: readonly EntryPointModel[], seed = "1", internalPerSecond = 0) {
  const internal = {
    namespace: "shop",
    service: "api",
    ratePerSecond: [internalPerSecond, 0, 0],
    inCluster: true,
  } as const;
  const harness = new Harness({
    seed,
    entryPoints,
    objects: [service("web"), service("api"), deployment("web", 3)],
    nodes: [2, 2, 1],
    traffic: [
      { namespace: "shop", service: "web", ratePerSecond: [1, 0, 0] },
      ...(internalPerSecond > 0 ? [internal] : []),
    ],
    nodeSpec: (name) => ({ unschedulable: !name.startsWith("remote") }),
  });
  const proxies = new Proxies(harness);
  const traffic = new Traffic(harness, harness, proxies);
  const successRates: [atUs: number, successRate: number][] = [];
  traffic.onSuccessRate((_, atUs, successRate) => successRates.push([atUs, successRate]));
  harness.start([proxies.handlers, traffic.handlers]);
  proxies.start();
  traffic.start();
  harness.runFor(MINUTE);
  const inject = (begin: () => void): number => {
    successRates.length = 0;
    begin();
    traffic.networkChanged();
    return harness.sim.now;
  };
  const where = (
    home: number = PRODUCTION,
  ): readonly { readonly centre: number; readonly fraction: number }[] => traffic.entriesOf(home);
  return { harness, traffic, successRates, inject, where };
}

/**
 * Injects a failure in `count` runs with different seeds. Returns the seconds from the failure to the last
 * change in the success rate of each run, in ascending order.
 */
function lastChanges(
  entryPoints: readonly EntryPointModel[],
  inject: (setup: ReturnType<typeof setUp>) => void,
  count = 12,
): number[] {
  return Array.from({ length: count }, (_, seed) => {
    const setup = setUp(entryPoints, `${seed}`);
    const atUs = setup.inject(() => inject(setup));
    setup.harness.runFor(10 * MINUTE);
    return ((setup.successRates.at(-1)?.[0] ?? atUs) - atUs) / SECOND;
  }).sort((a, b) => a - b);
}

const loseProduction = ({ harness }: ReturnType<typeof setUp>): unknown =>
  harness.downCentres.add(PRODUCTION);

describe("a VRRP address", () => {
  it("is unreachable until a timer expires, even if keepalived restarts at once", () => {
    const { failures } = run({
      nodes: [2, 1],
      horizon: "3m",
      spec: [
        "network: { entryPoints: [{ name: vip, kind: vrrp }] }",
        "failures: [{ kind: crash, scope: { entryPoint: vip-a-0 }, at: 2m, for: 100ms }]",
      ],
    });
    expect(failures[0]?.rtoUs).toBeGreaterThan(2.6 * SECOND);
    expect(failures[0]?.rtoUs).toBeLessThan(3.7 * SECOND);
  });

  it("moves to the backup three advertisement intervals plus the skew time after the master's last advertisement", () => {
    const seconds = lastChanges([VRRP], loseProduction);
    expect(seconds[0]).toBeGreaterThan(2 + 156 / 256);
    expect(seconds.at(-1)).toBeLessThanOrEqual(3 + 156 / 256);
  });

  it("has the capacity of one host, whereas a BGP address has that of all hosts", () => {
    expect(setUp([{ ...VRRP, hostCapacity: 0.4 }]).traffic.successRate(0)).toBeCloseTo(0.4, 12);
    expect(setUp([{ ...BGP, hostCapacity: 0.4 }]).traffic.successRate(0)).toBeCloseTo(0.8, 12);
  });

  it("uses none of its capacity for clients inside the cluster", () => {
    expect(setUp([{ ...VRRP, hostCapacity: 2 }], "1", 100).traffic.successRate(0)).toBe(1);
  });

  it("is black-holed for 23 to 57 s in about 39 % of cases when a partitioned master rejoins", () => {
    const durations = Array.from({ length: 40 }, (_, seed) => {
      const setup = setUp(
        [{ ...VRRP, hosts: HOSTS.map((host, node) => ({ ...host, node: 2 * node })) }],
        `${seed}`,
      );
      setup.inject(() => setup.harness.isolatedNodes.add(0));
      setup.harness.runFor(MINUTE);
      expect(setup.traffic.successRate(0)).toBe(1);
      const atUs = setup.inject(() => setup.harness.isolatedNodes.delete(0));
      setup.harness.runFor(2 * MINUTE);
      expect(setup.where()).toEqual([{ centre: PRODUCTION, fraction: 1 }]);
      return ((setup.successRates.at(-1)?.[0] ?? atUs) - atUs) / SECOND;
    });
    const holes = durations.filter((seconds) => seconds > 0);
    expect(holes.length).toBeGreaterThan(6);
    expect(holes.length).toBeLessThan(26);
    expect(Math.min(...holes)).toBeGreaterThan(23);
    expect(Math.max(...holes)).toBeLessThan(58);
  });

  it("is held on both sides of a network partition, and users reach the host on their side", () => {
    const { harness, inject, where } = setUp([VRRP]);
    inject(() => harness.cutLinks.add("0-1"));
    harness.runFor(MINUTE);
    expect(where(PRODUCTION)).toEqual([{ centre: PRODUCTION, fraction: 1 }]);
    expect(where(RECOVERY)).toEqual([{ centre: RECOVERY, fraction: 1 }]);
  });

  it("stays with the backup under nopreempt when the master restarts", () => {
    const { harness, inject, where } = setUp([{ ...VRRP, preempt: false }]);
    inject(() => harness.downCentres.add(PRODUCTION));
    harness.runFor(MINUTE);
    inject(() => harness.downCentres.delete(PRODUCTION));
    harness.runFor(10 * MINUTE);
    expect(where()).toEqual([{ centre: RECOVERY, fraction: 1 }]);
  });
});

describe("an address announced by BGP", () => {
  it("loses the dead host's half of the traffic for 100 to 243 s with a hold time of 240 s", () => {
    const setup = setUp([BGP]);
    setup.inject(() => setup.harness.downCentres.add(PRODUCTION));
    expect(setup.traffic.successRate(0)).toBe(0.5);
    const seconds = lastChanges([BGP], loseProduction);
    expect(seconds[0]).toBeGreaterThan(100);
    expect(seconds.at(-1)).toBeLessThan(243);
  });

  it("withdraws the route within interval × multiplier with BFD, and immediately if the routing process exits", () => {
    const bfd = { intervalUs: 0.3 * SECOND, multiplier: 3 };
    const seconds = lastChanges([{ ...BGP, bfd }], loseProduction);
    expect(seconds[0]).toBeGreaterThanOrEqual(0.6);
    expect(seconds.at(-1)).toBeLessThanOrEqual(0.9);
    const { harness, traffic, where } = setUp([BGP]);
    traffic.entryPoints?.crash(0);
    harness.runFor(1);
    expect(where()).toEqual([{ centre: RECOVERY, fraction: 1 }]);
    traffic.entryPoints?.restart(0);
    harness.runFor(6 * SECOND);
    expect(where()).toHaveLength(2);
  });
});

describe("a BGP route over a flapping link", () => {
  it("stays withdrawn for 45 to 65 s after the first failure, and about twice as long after the second", () => {
    const bfd = { intervalUs: 0.3 * SECOND, multiplier: 3 };
    const hosts = HOSTS.map((host, node) => ({ ...host, node: 2 * node }));
    const withdrawnSeconds = Array.from({ length: 12 }, (_, seed) => {
      const { harness, inject, where } = setUp([{ ...BGP, bfd, hosts }], `${seed}`);
      return [1, 2].map(() => {
        inject(() => harness.isolatedNodes.add(0));
        harness.runFor(5 * SECOND);
        const atUs = inject(() => harness.isolatedNodes.delete(0));
        while (where().length < 2) harness.runFor(SECOND);
        return (harness.sim.now - atUs) / SECOND;
      });
    });
    const [first = [], second = []] = [0, 1].map((failure) =>
      withdrawnSeconds.map((times) => times[failure] ?? 0),
    );
    // The times are measured from the link's recovery, but the wait starts when the BGP session ends, up to
    // 4.4 s earlier. The lower bounds are therefore 5 s below the nominal 45 and 90 s.
    expect(Math.min(...first)).toBeGreaterThan(40);
    expect(Math.max(...first)).toBeLessThan(66);
    expect(Math.min(...second)).toBeGreaterThan(85);
    expect(Math.max(...second)).toBeLessThan(126);
  });
});

describe("a DNS name", () => {
  it("moves users evenly over one TTL after three health checks have failed", () => {
    const { harness, successRates, inject, traffic } = setUp([NAME]);
    const atUs = inject(() => harness.downCentres.add(PRODUCTION));
    harness.runFor(3 * MINUTE);
    const [, first] = successRates;
    const last = successRates.at(-1);
    // The third failing health check starts 20 to 30 s after the failure and times out 4 s later. Users then
    // move in 50 steps over the 60 s TTL, so the first step comes 1.2 s after that timeout.
    const noticedUs = (first?.[0] ?? 0) - atUs - 1.2 * SECOND;
    expect(noticedUs).toBeGreaterThanOrEqual(24 * SECOND);
    expect(noticedUs).toBeLessThanOrEqual(34 * SECOND);
    expect(last).toEqual([atUs + noticedUs + 60 * SECOND, 1]);
    const half = successRates.find(([at]) => at >= atUs + noticedUs + 30 * SECOND);
    expect(half?.[1]).toBeCloseTo(0.5, 6);
    expect(traffic.entriesOf(PRODUCTION)).toEqual([{ centre: RECOVERY, fraction: 1 }]);
  });

  it("expires from caches over one TTL when its server is down, and resolves again as soon as it is back", () => {
    const { harness, traffic } = setUp([NAME]);
    traffic.entryPoints?.crash(0);
    harness.runFor(30 * SECOND);
    expect(traffic.successRate(0)).toBeCloseTo(0.5, 1);
    harness.runFor(31 * SECOND);
    expect(traffic.successRate(0)).toBe(0);
    traffic.entryPoints?.restart(0);
    harness.runFor(2 * SECOND);
    expect(traffic.successRate(0)).toBe(1);
  });

  it("leads users to the surviving centre when it is in front of a VRRP address", () => {
    const { harness, inject, where, traffic } = setUp([NAME, VRRP]);
    inject(() => harness.downCentres.add(PRODUCTION));
    harness.runFor(3 * MINUTE);
    expect(where()).toEqual([{ centre: RECOVERY, fraction: 1 }]);
    expect(traffic.successRate(0)).toBe(1);
    harness.runFor(1);
  });
});

describe("a load balancer", () => {
  it("keeps sending to an unresponsive node for fall × inter + (fall − 1) × inter, plus up to one more interval", () => {
    const setup = setUp([BALANCER]);
    setup.inject(() => setup.harness.isolatedNodes.add(1));
    expect(setup.traffic.successRate(0)).toBe(0.75);
    const seconds = lastChanges([BALANCER], ({ harness }) => harness.isolatedNodes.add(1));
    expect(seconds[0]).toBeGreaterThanOrEqual(10);
    expect(seconds.at(-1)).toBeLessThanOrEqual(12);
    const redispatching = setUp([{ ...BALANCER, redispatch: true }]);
    redispatching.inject(() => redispatching.harness.isolatedNodes.add(1));
    expect(redispatching.traffic.successRate(0)).toBe(1);
  });

  it("fails all requests when its only host crashes and no entry point is in front of it", () => {
    const { harness, traffic } = setUp([BALANCER]);
    traffic.entryPoints?.crash(0);
    expect(traffic.entriesOf(PRODUCTION)).toEqual([]);
    harness.runFor(10 * MINUTE);
    expect(traffic.entriesOf(PRODUCTION)).toEqual([]);
  });
});

it("a NodePort list loses a dead node's fraction of the requests for as long as the node is down", () => {
  const ports: EntryPointModel = { name: "ports", kind: "nodePort", hosts: [], centres: [PRODUCTION] };
  const { harness, inject, traffic } = setUp([ports]);
  inject(() => harness.isolatedNodes.add(1));
  harness.runFor(30 * MINUTE);
  expect(traffic.successRate(0)).toBe(0.5);
  inject(() => harness.isolatedNodes.delete(1));
  expect(traffic.successRate(0)).toBe(1);
});

describe("nginx in front of the nodes", () => {
  const nginx = (connectTimeoutUs: number): EntryPointModel => ({
    name: "nginx",
    kind: "passiveBalancer",
    hosts: HOSTS.slice(0, 1),
    centres: [PRODUCTION],
    connectTimeoutUs,
    passive: { failures: 1, forMs: 10_000, maxFraction: 1 },
  });

  it("retries on the next node only if its connect timeout is shorter than the users' timeout", () => {
    for (const [timeoutUs, successRate] of [
      [MINUTE, 0.5],
      [SECOND, 1],
    ] as const) {
      const { harness, inject, traffic } = setUp([nginx(timeoutUs)]);
      inject(() => harness.isolatedNodes.add(1));
      harness.runFor(10 * MINUTE);
      expect(traffic.successRate(0)).toBe(successRate);
    }
  });

  /**
   * Stops `stopped` pods for `forUs`. `during` is the success rate at the end of that outage. `ends` lists
   * the later changes, each as the seconds since the pods came back and the new success rate.
   */
  const outage = (stopped: number, forUs: number, ratePerSecond: number) => {
    const harness = new Harness({
      objects: [service("web"), deployment("web", 4)],
      nodes: [2, 2, 1],
      entryPoints: [nginx(MINUTE)],
      traffic: [{ namespace: "shop", service: "web", ratePerSecond: [ratePerSecond, 0, 0] }],
    });
    const proxies = new Proxies(harness);
    const traffic = new Traffic(harness, harness, proxies);
    harness.start([proxies.handlers, traffic.handlers]);
    proxies.start();
    traffic.start();
    harness.runFor(MINUTE);
    const pods = [...harness.store.livePods].slice(0, stopped);
    for (const pod of pods) harness.setServing(pod, false);
    harness.runFor(forUs);
    const during = traffic.successRate(0);
    for (const pod of pods) harness.setServing(pod, true);
    const backUs = harness.sim.now;
    traffic.onSuccessRate((_, atUs, successRate) => ends.push([(atUs - backUs) / SECOND, successRate]));
    const ends: [number, number][] = [];
    harness.runFor(MINUTE);
    return { during, ends };
  };

  it("turns an outage of 3 s into 10 to 11 s of 502 responses", () => {
    const { during, ends } = outage(4, 3 * SECOND, 300);
    expect(during).toBe(0);
    expect(ends).toEqual([[expect.closeTo(7.5, 0), 1]]);
  });

  it("ejects all nodes because of one dead pod in four, if the request rate is high enough", () => {
    // nginx balances over two nodes and ejects a node after one failed attempt. One pod in four refuses
    // connections, so about three requests succeed per failure, and both nodes are ejected after about 6
    // requests. At 1 request per second, the 3 s outage is too short for that.
    expect(outage(1, 3 * SECOND, 300).during).toBe(0);
    expect(outage(1, 3 * SECOND, 1).during).toBe(1);
  });
});

describe("ingress controller pods", () => {
  const ingress = (connectTimeoutUs: number): EntryPointModel => ({
    name: "nginx",
    kind: "ingress",
    hosts: [],
    retriesRefusals: true,
    retriesTimeouts: true,
    retriesByService: {},
    isTopologyAware: false,
    namespace: "shop",
    service: "proxy",
    connectTimeoutUs,
    tries: 3,
  });
  /** Creates two controller pods and `web` backend pods on three nodes in one centre. */
  const setUpIngress = (connectTimeoutUs: number, entryPoint = ingress(connectTimeoutUs), web = 2) => {
    const harness = new Harness({
      objects: [service("web"), deployment("web", web), service("proxy"), deployment("proxy", 2)],
      nodes: [3],
      entryPoints: [entryPoint],
      traffic: [{ namespace: "shop", service: "web", ratePerSecond: [30] }],
    });
    const proxies = new Proxies(harness);
    const traffic = new Traffic(harness, harness, proxies);
    harness.start([proxies.handlers, traffic.handlers]);
    proxies.start();
    traffic.start();
    harness.runFor(MINUTE);
    const stop = (workload: string): void => {
      const pod = [...harness.store.livePods].find(
        (setup) => setup.workload === `deployment/shop/${workload}` && harness.isServing(setup),
      );
      if (pod !== undefined) harness.setServing(pod, false);
    };
    return { harness, traffic, stop };
  };

  it("retry on the next pod after a refusal, and after a timeout only if users wait that long", () => {
    const { traffic, stop } = setUpIngress(5 * SECOND);
    stop("web");
    expect(traffic.successRate(0)).toBe(1);
    for (const timeoutUs of [5 * SECOND, SECOND]) {
      const { harness, traffic: users } = setUpIngress(timeoutUs);
      const onNode = (name: string, node: number): number =>
        [...harness.store.livePods].filter((pod) => pod.workload.endsWith(name) && pod.node === node).length;
      // Isolating the node takes down one of the two backend pods, and any controller pods on that node.
      const lost = [0, 1, 2].find((node) => onNode("web", node) === 1) ?? -1;
      harness.isolatedNodes.add(lost);
      users.networkChanged();
      const proxiesLeft = 1 - onNode("proxy", lost) / 2;
      expect(users.successRate(0)).toBe(proxiesLeft * (timeoutUs === SECOND ? 1 : 0.5));
      expect(proxiesLeft).toBeGreaterThan(0);
    }
  });

  it("try at most three pods, so only ejection avoids errors when three pods refuse", () => {
    const successRateWith = (passive?: PassiveHealth): number => {
      const entryPoint = { ...ingress(5 * SECOND), ...(passive && { passive }) } as EntryPointModel;
      const { harness, traffic, stop } = setUpIngress(5 * SECOND, entryPoint, 4);
      for (let nth = 0; nth < 3; nth++) stop("web");
      harness.runFor(SECOND);
      return traffic.successRate(0);
    };
    expect(successRateWith()).toBeCloseTo(3 / 4, 12);
    expect(successRateWith({ failures: 1, forMs: 10_000, maxFraction: 1 })).toBe(1);
    // As with Envoy's outlier detection, a limit of 10 % still allows one of the four pods to be ejected.
    // Three tries are then enough to reach the healthy pod.
    expect(successRateWith({ failures: 1, forMs: 30_000, maxFraction: 0.1 })).toBe(1);
  });

  it("lose their fraction of the requests when they die", () => {
    const { traffic, stop } = setUpIngress(5 * SECOND);
    stop("proxy");
    expect(traffic.successRate(0)).toBe(0.5);
  });
});
