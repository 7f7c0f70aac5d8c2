/** Front doors in a cluster: who is sent where after a loss, how long it takes, and that it fits the rules of the real ones. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.js";
import type {
  EntryPointHost,
  EntryPointModel,
  HealthCheck,
} from "../../../src/cluster/entry-points/rules/model.js";
import type { PassiveHealth } from "../../../src/cluster/entry-points/rules/passive.js";
import { Proxies } from "../../../src/cluster/traffic/proxies.js";
import { Traffic } from "../../../src/cluster/traffic/traffic.js";
import { deployment, Harness, service } from "../workload-harness.js";

const [PRODUCTION, RECOVERY, REMOTE] = [0, 1, 2] as const;
const HOSTS: readonly EntryPointHost[] = [PRODUCTION, RECOVERY].map((centre) => ({
  name: `door-${centre}`,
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
  kind: "balancer",
  hosts: HOSTS.slice(0, 1),
  centres: [PRODUCTION, RECOVERY],
  check: { everyUs: 2 * SECOND, timeoutUs: 2 * SECOND, failures: 3, successes: 2 },
  redispatch: false,
};

/** Users of production alone, whose pods stand at remote, so that only doors decide. */
function estate(doors: readonly EntryPointModel[], seed = "1") {
  const harness = new Harness({
    seed,
    doors,
    objects: [service("web"), deployment("web", 3)],
    nodes: [2, 2, 1],
    traffic: [{ namespace: "shop", service: "web", ratePerSecond: [1, 0, 0] }],
    nodeSpec: (name) => ({ unschedulable: !name.startsWith("remote") }),
  });
  const proxies = new Proxies(harness);
  const traffic = new Traffic(harness, harness, proxies);
  const shares: [atUs: number, share: number][] = [];
  traffic.onSuccessRate((_, atUs, share) => shares.push([atUs, share]));
  harness.start([proxies.handlers, traffic.handlers]);
  proxies.start();
  traffic.start();
  harness.runFor(MINUTE);
  const strike = (begin: () => void): number => {
    shares.length = 0;
    begin();
    traffic.networkChanged();
    return harness.sim.now;
  };
  const where = (home: number = PRODUCTION): readonly { readonly centre: number; readonly share: number }[] =>
    traffic.entriesOf(home);
  return { harness, traffic, shares, strike, where };
}

/** From the strike until the last change, over several seeds, in seconds. */
function lastChanges(
  doors: readonly EntryPointModel[],
  strike: (one: ReturnType<typeof estate>) => void,
  count = 12,
): number[] {
  return Array.from({ length: count }, (_, seed) => {
    const one = estate(doors, `${seed}`);
    const atUs = one.strike(() => strike(one));
    one.harness.runFor(10 * MINUTE);
    return ((one.shares.at(-1)?.[0] ?? atUs) - atUs) / SECOND;
  }).sort((a, b) => a - b);
}

const loseProduction = ({ harness }: ReturnType<typeof estate>): unknown =>
  harness.darkCentres.add(PRODUCTION);

describe("an address of VRRP", () => {
  it("is at the next host 3 adverts and its skew after the last advert of the master", () => {
    const seconds = lastChanges([VRRP], loseProduction);
    expect(seconds[0]).toBeGreaterThan(2 + 156 / 256);
    expect(seconds.at(-1)).toBeLessThanOrEqual(3 + 156 / 256);
  });

  it("is carried by one host, whose room is all there is; an announced address has that of all", () => {
    expect(estate([{ ...VRRP, hostCapacity: 0.4 }]).traffic.share(0)).toBeCloseTo(0.4, 12);
    expect(estate([{ ...BGP, hostCapacity: 0.4 }]).traffic.share(0)).toBeCloseTo(0.8, 12);
  });

  it("is black-holed by a master that was only cut off, in some 39 of 100 cases, for 23 to 57 s", () => {
    const lasting = Array.from({ length: 40 }, (_, seed) => {
      const one = estate(
        [{ ...VRRP, hosts: HOSTS.map((host, node) => ({ ...host, node: 2 * node })) }],
        `${seed}`,
      );
      one.strike(() => one.harness.isolatedNodes.add(0));
      one.harness.runFor(MINUTE);
      expect(one.traffic.share(0)).toBe(1);
      const atUs = one.strike(() => one.harness.isolatedNodes.delete(0));
      one.harness.runFor(2 * MINUTE);
      expect(one.where()).toEqual([{ centre: PRODUCTION, share: 1 }]);
      return ((one.shares.at(-1)?.[0] ?? atUs) - atUs) / SECOND;
    });
    const holes = lasting.filter((seconds) => seconds > 0);
    expect(holes.length).toBeGreaterThan(6);
    expect(holes.length).toBeLessThan(26);
    expect(Math.min(...holes)).toBeGreaterThan(23);
    expect(Math.max(...holes)).toBeLessThan(58);
  });

  it("is on both sides of a cut line, and each side's users reach their own", () => {
    const { harness, strike, where } = estate([VRRP]);
    strike(() => harness.cutLinks.add("0-1"));
    harness.runFor(MINUTE);
    expect(where(PRODUCTION)).toEqual([{ centre: PRODUCTION, share: 1 }]);
    expect(where(RECOVERY)).toEqual([{ centre: RECOVERY, share: 1 }]);
  });

  it("stays with the backup under nopreempt when the master starts anew", () => {
    const { harness, strike, where } = estate([{ ...VRRP, preempt: false }]);
    strike(() => harness.darkCentres.add(PRODUCTION));
    harness.runFor(MINUTE);
    strike(() => harness.darkCentres.delete(PRODUCTION));
    harness.runFor(10 * MINUTE);
    expect(where()).toEqual([{ centre: RECOVERY, share: 1 }]);
  });
});

describe("an address announced by BGP", () => {
  it("loses the dead host's half until the hold time is over: 100 to 243 s of 240", () => {
    const one = estate([BGP]);
    one.strike(() => one.harness.darkCentres.add(PRODUCTION));
    expect(one.traffic.share(0)).toBe(0.5);
    const seconds = lastChanges([BGP], loseProduction);
    expect(seconds[0]).toBeGreaterThan(100);
    expect(seconds.at(-1)).toBeLessThan(243);
  });

  it("is rid of it within interval × multiplier under BFD, and at once where the routing process ends", () => {
    const bfd = { intervalUs: 0.3 * SECOND, multiplier: 3 };
    const seconds = lastChanges([{ ...BGP, bfd }], loseProduction);
    expect(seconds[0]).toBeGreaterThanOrEqual(0.6);
    expect(seconds.at(-1)).toBeLessThanOrEqual(0.9);
    const { harness, traffic, where } = estate([BGP]);
    traffic.entryPoints?.crash(0);
    harness.runFor(1);
    expect(where()).toEqual([{ centre: RECOVERY, share: 1 }]);
    traffic.entryPoints?.restart(0);
    harness.runFor(6 * SECOND);
    expect(where()).toHaveLength(2);
  });
});

describe("an address of a door whose line flaps", () => {
  it("stays away for 45 to 65 s after the first cut, and up to twice as long after the second", () => {
    const bfd = { intervalUs: 0.3 * SECOND, multiplier: 3 };
    const hosts = HOSTS.map((host, node) => ({ ...host, node: 2 * node }));
    const away = Array.from({ length: 12 }, (_, seed) => {
      const { harness, strike, where } = estate([{ ...BGP, bfd, hosts }], `${seed}`);
      return [1, 2].map(() => {
        strike(() => harness.isolatedNodes.add(0));
        harness.runFor(5 * SECOND);
        const atUs = strike(() => harness.isolatedNodes.delete(0));
        while (where().length < 2) harness.runFor(SECOND);
        return (harness.sim.now - atUs) / SECOND;
      });
    });
    const [first = [], second = []] = [0, 1].map((cut) => away.map((times) => times[cut] ?? 0));
    // The session died up to 4.4 s before the line was back.
    expect(Math.min(...first)).toBeGreaterThan(40);
    expect(Math.max(...first)).toBeLessThan(66);
    expect(Math.min(...second)).toBeGreaterThan(85);
    expect(Math.max(...second)).toBeLessThan(126);
  });
});

describe("a name", () => {
  it("moves users evenly over its time to live, once three checks have failed", () => {
    const { harness, shares, strike, traffic } = estate([NAME]);
    const atUs = strike(() => harness.darkCentres.add(PRODUCTION));
    harness.runFor(3 * MINUTE);
    const [, first] = shares;
    const last = shares.at(-1);
    // 20 to 30 s until the third check begins, 4 s until it fails; then 50 steps over 60 s.
    const noticedUs = (first?.[0] ?? 0) - atUs - 1.2 * SECOND;
    expect(noticedUs).toBeGreaterThanOrEqual(24 * SECOND);
    expect(noticedUs).toBeLessThanOrEqual(34 * SECOND);
    expect(last).toEqual([atUs + noticedUs + 60 * SECOND, 1]);
    const half = shares.find(([at]) => at >= atUs + noticedUs + 30 * SECOND);
    expect(half?.[1]).toBeCloseTo(0.5, 6);
    expect(traffic.entriesOf(PRODUCTION)).toEqual([{ centre: RECOVERY, share: 1 }]);
  });

  it("is forgotten over its time to live when nobody answers for it, and known again at once", () => {
    const { harness, traffic } = estate([NAME]);
    traffic.entryPoints?.crash(0);
    harness.runFor(30 * SECOND);
    expect(traffic.share(0)).toBeCloseTo(0.5, 1);
    harness.runFor(31 * SECOND);
    expect(traffic.share(0)).toBe(0);
    traffic.entryPoints?.restart(0);
    harness.runFor(2 * SECOND);
    expect(traffic.share(0)).toBe(1);
  });

  it("stays where it is while a door behind it finds another way in time", () => {
    const { harness, strike, where, traffic } = estate([NAME, VRRP]);
    strike(() => harness.darkCentres.add(PRODUCTION));
    harness.runFor(3 * MINUTE);
    expect(where()).toEqual([{ centre: RECOVERY, share: 1 }]);
    expect(traffic.share(0)).toBe(1);
    harness.runFor(1);
  });
});

describe("a balancer", () => {
  it("loses a silent node's share until its checks have timed out: fall × inter + (fall − 1) × inter and up to one more", () => {
    const one = estate([BALANCER]);
    one.strike(() => one.harness.isolatedNodes.add(1));
    expect(one.traffic.share(0)).toBe(0.75);
    const seconds = lastChanges([BALANCER], ({ harness }) => harness.isolatedNodes.add(1));
    expect(seconds[0]).toBeGreaterThanOrEqual(10);
    expect(seconds.at(-1)).toBeLessThanOrEqual(12);
    const redispatching = estate([{ ...BALANCER, redispatch: true }]);
    redispatching.strike(() => redispatching.harness.isolatedNodes.add(1));
    expect(redispatching.traffic.share(0)).toBe(1);
  });

  it("takes everybody with it when its machine dies and nothing stands before it", () => {
    const { harness, traffic } = estate([BALANCER]);
    traffic.entryPoints?.crash(0);
    expect(traffic.entriesOf(PRODUCTION)).toEqual([]);
    harness.runFor(10 * MINUTE);
    expect(traffic.entriesOf(PRODUCTION)).toEqual([]);
  });
});

it("plain node ports lose a dead node's share for as long as it is dead", () => {
  const ports: EntryPointModel = { name: "ports", kind: "nodePort", hosts: [], centres: [PRODUCTION] };
  const { harness, strike, traffic } = estate([ports]);
  strike(() => harness.isolatedNodes.add(1));
  harness.runFor(30 * MINUTE);
  expect(traffic.share(0)).toBe(0.5);
  strike(() => harness.isolatedNodes.delete(1));
  expect(traffic.share(0)).toBe(1);
});

describe("a plain nginx before the nodes", () => {
  const nginx = (connectTimeoutUs: number): EntryPointModel => ({
    name: "nginx",
    kind: "nginx",
    hosts: HOSTS.slice(0, 1),
    centres: [PRODUCTION],
    connectTimeoutUs,
    passive: { failures: 1, forMs: 10_000, most: 1 },
  });

  it("never learns of a silent node whose time-out users do not wait for, and asks the next one otherwise", () => {
    for (const [timeoutUs, share] of [
      [MINUTE, 0.5],
      [SECOND, 1],
    ] as const) {
      const { harness, strike, traffic } = estate([nginx(timeoutUs)]);
      strike(() => harness.isolatedNodes.add(1));
      harness.runFor(10 * MINUTE);
      expect(traffic.share(0)).toBe(share);
    }
  });

  /** How long after the pods' return nobody is answered, and whether anybody was before it. */
  const outage = (stopped: number, forUs: number, ratePerSecond: number) => {
    const harness = new Harness({
      objects: [service("web"), deployment("web", 4)],
      nodes: [2, 2, 1],
      doors: [nginx(MINUTE)],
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
    const during = traffic.share(0);
    for (const pod of pods) harness.setServing(pod, true);
    const backUs = harness.sim.now;
    traffic.onSuccessRate((_, atUs, share) => ends.push([(atUs - backUs) / SECOND, share]));
    const ends: [number, number][] = [];
    harness.runFor(MINUTE);
    return { during, ends };
  };

  it("makes 10 to 11 s of 502 of an outage of 3 s", () => {
    const { during, ends } = outage(4, 3 * SECOND, 300);
    expect(during).toBe(0);
    expect(ends).toEqual([[expect.closeTo(7.5, 0), 1]]);
  });

  it("leaves out every node for one dead pod among four, where enough is asked of them", () => {
    // 5 nodes, a quarter of the tries refused: after 15 requests.
    expect(outage(1, 3 * SECOND, 300).during).toBe(0);
    expect(outage(1, 3 * SECOND, 1).during).toBe(1);
  });
});

describe("proxies in pods", () => {
  const ingress = (connectTimeoutUs: number): EntryPointModel => ({
    name: "nginx",
    kind: "ingress",
    hosts: [],
    namespace: "shop",
    service: "proxy",
    connectTimeoutUs,
    tries: 3,
  });
  /** Two pods of each, one in each of two centres. */
  const through = (connectTimeoutUs: number, door = ingress(connectTimeoutUs), web = 2) => {
    const harness = new Harness({
      objects: [service("web"), deployment("web", web), service("proxy"), deployment("proxy", 2)],
      nodes: [3],
      doors: [door],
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
        (one) => one.workload === `deployment/shop/${workload}` && harness.isServing(one),
      );
      if (pod !== undefined) harness.setServing(pod, false);
    };
    return { harness, traffic, stop };
  };

  it("ask the next pod where one refuses, and where one is silent only if users wait for that", () => {
    const { traffic, stop } = through(5 * SECOND);
    stop("web");
    expect(traffic.share(0)).toBe(1);
    for (const timeoutUs of [5 * SECOND, SECOND]) {
      const { harness, traffic: users } = through(timeoutUs);
      const onNode = (name: string, node: number): number =>
        [...harness.store.livePods].filter((pod) => pod.workload.endsWith(name) && pod.node === node).length;
      // One of the two pods is lost with its node, and the proxies that stand there.
      const lost = [0, 1, 2].find((node) => onNode("web", node) === 1) ?? -1;
      harness.isolatedNodes.add(lost);
      users.networkChanged();
      const proxiesLeft = 1 - onNode("proxy", lost) / 2;
      expect(users.share(0)).toBe(proxiesLeft * (timeoutUs === SECOND ? 1 : 0.5));
      expect(proxiesLeft).toBeGreaterThan(0);
    }
  });

  it("ask three pods at most, unless they leave out those that refused", () => {
    const shareOf = (passive?: PassiveHealth): number => {
      const door = { ...ingress(5 * SECOND), ...(passive && { passive }) } as EntryPointModel;
      const { harness, traffic, stop } = through(5 * SECOND, door, 4);
      for (let nth = 0; nth < 3; nth++) stop("web");
      harness.runFor(SECOND);
      return traffic.share(0);
    };
    expect(shareOf()).toBeCloseTo(3 / 4, 12);
    expect(shareOf({ failures: 1, forMs: 10_000, most: 1 })).toBe(1);
    // Envoy's outlier detection leaves out one of four, and the third try finds the last.
    expect(shareOf({ failures: 1, forMs: 30_000, most: 0.1 })).toBe(1);
  });

  it("take their part of the users with them when they die", () => {
    const { traffic, stop } = through(5 * SECOND);
    stop("proxy");
    expect(traffic.share(0)).toBe(0.5);
  });
});
