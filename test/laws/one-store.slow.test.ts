/**
 * With the same rule and reachable members, a store confirms the same writes as pods, as `copies`, as an external service
 * and as the replicas of a volume. The combinations move and restart pods, which centres cannot follow, so these
 * scenarios have a generator of their own.
 */
import { callers } from "../cluster/applications/callers.ts";
import { DB } from "../cluster/applications/harness.ts";
import { Draft, type Mapping } from "../cluster/fuzz/combinations/draft.ts";
import { testLaw } from "./law.ts";

const OF_STORE = ["writesStopped", "writeLatency", "rpo"];
const OF_USERS = ["requestsLost", "responseTime"];

testLaw("a store confirms the same writes, as soon, whatever its members are", {
  // With seed 20, a link fails at the very instant of a step of the load model.
  // With seed 20270119, a replica returns before its timeout, after the other was given up.
  seeds: [20, 20270119, 9511, 9512, 9513, 9514, 9515, 9516, 9517, 9518],
  decidedFractionMin: 0.5,
  check(seed) {
    const d = new Draft(seed);
    const mode = d.pick<Mapping>([
      { mode: "sync" },
      { mode: "semiSync", timeout: d.pick(["2s", "25s"]) },
      { mode: "async", lag: d.pick(["500ms", "7s"]) },
    ]);
    const replicas = d.pick<string[]>([["b"], ["c"], ["b", "c"]]);
    const shared = {
      seed,
      horizon: "7m",
      failures: failuresOf(d, replicas),
      users: d.sometimes({ timeout: d.pick(["300ms", "2s"]) }),
      call: { times: d.integer(1, 3), ...d.sometimes({ reads: 0.5 }), ...d.sometimes({ retries: 1 }) },
    };
    // A synchronous copy has no lag of its own, even after its primary has stopped waiting for it.
    const replication = { lag: "0s", ...mode, ...(mode.mode !== "async" && { replicas: replicas.length }) };
    const centres = ["a", ...replicas];
    const rule = { serves: "primary", election: "none", replication };
    const placed = { centres, election: "none", failover: "60s", replication };
    const run = (of: string, store: Mapping) => figuresOf(callers({ ...shared, ...store }), of);
    const pods = run(DB, { zones: centres, rule });
    // Under partial loss, silences are drawn from a stream that has the name of the store.
    const isRandom = shared.failures.some(({ loss = 1 }) => loss !== 1);
    const others = {
      copies: run(DB, { copies: replicas.map((to) => ({ from: "a", to, ...mode })) }),
      ...(!isRandom && {
        external: run("external/orders", {
          data: undefined,
          external: [{ name: "orders", ...placed }],
          call: { ...shared.call, to: "default/orders" },
        }),
        volume: run("storageclass/disk", { data: undefined, storage: [{ class: "disk", ...placed }] }),
      }),
    };
    const violations = Object.entries(others).flatMap(([kind, figures]) =>
      differences(kind, pods, figures)
        // A pod whose volume hangs answers no reads either, unlike a primary whose commits wait.
        .filter(({ name }) => !(kind === "volume" && "reads" in shared.call && OF_USERS.includes(name))),
    );
    return { isDecided: (pods.requestsLost ?? 0) > 1 || (pods.rpo ?? 0) > 0, violations };
  },
});

testLaw("another member takes over as soon, and with the same writes, whatever the members are", {
  seeds: [9521, 9522, 9523, 9524, 9525, 9526, 9527, 9528, 9529, 9530],
  decidedFractionMin: 0.5,
  check(seed) {
    const d = new Draft(seed);
    const replication = d.pick<Mapping>([
      { mode: "sync", replicas: 1, lag: "0s" },
      { mode: "semiSync", replicas: 2, timeout: d.pick(["2s", "25s"]), lag: "0s" },
      { mode: "async", lag: d.pick(["500ms", "7s"]) },
    ]);
    // The primary is not beside the callers, so that they outlive it. Copies have no rule for a takeover.
    const centres = d.pick([
      ["b", "a", "c"],
      ["b", "c", "a"],
      ["c", "b", "a"],
    ]);
    const [primary, ...replicas] = centres;
    const [isElected, at, seconds] = [d.chance(0.5), d.integer(200, 240), d.pick([10, 60])];
    const cut = (centre: string, atSeconds: number): Mapping => ({
      kind: "linkDown",
      scope: { between: [primary, centre] },
      at: `${atSeconds}s`,
    });
    const failures = [
      ...(d.chance(0.5) ? [cut(d.pick(replicas), at - d.integer(5, 60))] : []),
      { kind: "power", scope: { centre: primary }, at: `${at}s` },
    ].map((one, index) => ({ name: `failure-${index}`, ...one }));
    const [target, isFenced] = [d.pick(replicas), d.chance(0.5)];
    const run = (of: string, store: Mapping) => {
      const steps = [
        ...(isFenced ? [{ fence: { of, in: primary } }] : []),
        { promoteReplica: { of, in: target } },
      ];
      const actors = isElected ? [] : [{ name: "on-call", at: `${at + 30}s`, do: steps }];
      return callers({ seed, horizon: "7m", failures, actors, ...store });
    };
    const rule = {
      serves: "primary",
      election: isElected ? "members" : "none",
      replication: { ...replication, promoteAsync: replication.mode === "async" },
      primaryIn: centres,
      clients: "direct",
      detection: `${seconds / 10}s`,
      promotion: `${seconds - seconds / 10}s`,
      ...(isElected && { stepDown: "0s" }),
    };
    const placed = { centres, election: isElected ? "quorum" : "none", failover: `${seconds}s`, replication };
    const inPods = run(DB, { zones: centres, rule });
    const pods = figuresOf(inPods, DB);
    const others = {
      "external/orders": { external: [{ name: "orders", ...placed }], call: { to: "default/orders" } },
      "storageclass/disk": { storage: [{ class: "disk", ...placed }] },
    };
    const violations = Object.entries(others).flatMap(([of, store]) =>
      differences(of, pods, figuresOf(run(of, { data: undefined, ...store }), of)),
    );
    return { isDecided: inPods.primaries.length > 0, violations };
  },
});

function differences(kind: string, pods: Record<string, number>, figures: Record<string, number>) {
  return Object.keys({ ...pods, ...figures })
    .map((name) => ({ kind, name, pods: pods[name] ?? Number.NaN, other: figures[name] ?? Number.NaN }))
    .filter((one) => !(Math.abs(one.pods - one.other) <= 1e-4 * (1 + one.pods)));
}

/** A centre without power is not repaired, because pods would then need time to start. */
function failuresOf(d: Draft, replicas: readonly string[]): Mapping[] {
  const failures = Array.from({ length: d.integer(1, 3) }, (): Mapping => {
    const [centre, at] = [d.pick(replicas), `${d.integer(130, 330)}s`];
    const link = { scope: { between: ["a", centre] }, at, ...d.sometimes({ for: d.pick(["5s", "70s"]) }) };
    return d.pick<Mapping>([
      { kind: "power", scope: { centre }, at },
      { kind: "linkDown", ...link },
      { kind: "slow", latency: d.pick([20, 200, 2000]), ...link },
      { kind: "slow", loss: d.pick([0.05, 0.2, 0.5, 1]), ...link },
    ]);
  });
  if (d.chance(0.5)) failures.push({ kind: "power", scope: { centre: "a" }, at: "6m" });
  return failures.map((one, index) => ({ name: `failure-${index}`, ...one }));
}

function figuresOf({ result }: ReturnType<typeof callers>, store: string): Record<string, number> {
  const rows = result.metrics.filter(({ metric, of }) =>
    of === store ? OF_STORE.includes(metric) : of === "service/default/web" && OF_USERS.includes(metric),
  );
  // If no copy survives, the RPO is only a lower bound.
  return Object.fromEntries(rows.map(({ metric, value, censored }) => [metric, censored ? 1 : value]));
}
