/**
 * Translates a recording's configuration and event into the entry points and failures of a scenario. A recording
 * gets no scenario if the format has no way to say what was recorded.
 */

import { DEFAULT_HOLD_MS } from "./bird.ts";
import { readHaproxyConfig } from "./haproxy.ts";
import { readNginxConfig } from "./nginx.ts";
import type { EntryPointCase } from "./recording.ts";
import {
  BACKENDS,
  EVENT_MS,
  type Fields,
  HOSTS,
  ms,
  nodeOf,
  PROXY_WORKLOAD,
  type Testbed,
} from "./scenario.ts";

/** A node forwards only to its own pod, so that the two together stand for one backend. */
const LOCAL = { type: "LoadBalancer", externalTrafficPolicy: "Local" };
/** A host that returns at the event had been away for this long, which is enough for the others to notice. */
const AWAY_MS = 10_000;
/** keepalived restarts its VRRP process at once. */
const RESPAWN_MS = 1;
const FOR_GOOD = "1h";

const TESTBEDS: readonly (readonly [RegExp, (recorded: EntryPointCase) => Testbed[]])[] = [
  [/^haproxy/, haproxy],
  [/^nginx/, nginx],
  [/^(?:nftables|iptables)/, dnat],
  [/^keepalived/, keepalived],
  [/^bird/, bird],
  [/^(?:unbound|dnsmasq)/, dns],
];

export function testbedsOf(recorded: EntryPointCase): Testbed[] {
  return TESTBEDS.find(([software]) => software.test(recorded.software))?.[1](recorded) ?? [];
}

const failure = (kind: string, scope: Fields, more?: Fields): Fields => ({
  kind,
  scope,
  at: ms(EVENT_MS),
  ...more,
});
const onNode = (kind: string, name: string, more?: Fields): Fields =>
  failure(kind, { node: nodeOf(name) }, more);
const crash = (name: string, more?: Fields): Fields =>
  failure("crash", { containersOf: `deployment/default/${name}` }, more);
const ENDS_AT_EVENT = { at: ms(EVENT_MS - AWAY_MS), for: ms(AWAY_MS) };

type Event = Omit<Testbed, "label" | "entryPoints">;

/** Returns what the event does to the backends, or undefined for one that hangs or responds with errors. */
function backendEvent({ event, graceMs, downForMs }: EntryPointCase): Event | undefined {
  const restart = { container: ms(downForMs) };
  switch (event) {
    case "cut":
      return { failures: [onNode("isolate", "b1")] };
    case "kill":
      return { failures: [crash("b1", { for: FOR_GOOD })] };
    case "kill all":
    case "all killed":
      return { failures: BACKENDS.map((name) => crash(name, { for: FOR_GOOD })) };
    case "kill, back":
      return { failures: [crash("b1")], kubelet: restart };
    case "kill all, back":
      return { failures: BACKENDS.map((name) => crash(name)), kubelet: restart };
    case "stop":
      return { failures: [onNode("drain", "b1")] };
    case "unready then stop":
    case "rules first, then stop": {
      const lifecycle = { preStop: { sleep: { seconds: Math.ceil(graceMs / 1000) } } };
      return { failures: [onNode("drain", "b1")], container: { lifecycle } };
    }
    case "return":
      return { failures: [onNode("power", "b1", ENDS_AT_EVENT)] };
    default:
      return undefined;
  }
}

/** An unreachable node matters under both traffic policies, which the simulator computes in different ways. */
function behindNodes(entryPoint: Fields, event: Event, { event: name }: EntryPointCase): Testbed[] {
  const entryPoints = [{ name: "lb", in: ["a"], ...entryPoint }];
  const local = { ...event, label: "Local", entryPoints, service: { ...LOCAL, ...event.service } };
  const isNodeEvent = name === "cut" || name === "return";
  return isNodeEvent ? [local, { ...event, label: "Cluster", entryPoints, hasRemotePods: true }] : [local];
}

function haproxy(recorded: EntryPointCase): Testbed[] {
  const settings = readHaproxyConfig(recorded.config);
  const { interMs, checkTimeoutMs = interMs, fall, rise, redispatch, connectTimeoutMs } = settings;
  const event = backendEvent(recorded);
  if (event === undefined || settings.shutsSessions || settings.errorLimit > 0) return [];
  // `redispatch: true` stands for `option redispatch 1`, with which the first retry goes to another server.
  if (redispatch !== 0 && redispatch !== 1) return [];
  const entryPoint = {
    kind: "loadBalancer",
    check: { every: ms(interMs), timeout: ms(checkTimeoutMs), failures: fall, successes: rise },
    ...(redispatch === 1 && { redispatch: true }),
    // A refused connection is retried without waiting for the timeout.
    ...(redispatch === 1 && recorded.event === "cut" && { connectTimeout: ms(connectTimeoutMs) }),
  };
  return behindNodes(entryPoint, event, recorded);
}

function nginx(recorded: EntryPointCase): Testbed[] {
  const { maxFails, failTimeoutS, connectTimeoutMs, nextUpstream, tries } = readNginxConfig(recorded.config);
  const backends = backendEvent(recorded);
  if (backends === undefined || maxFails === 0) return [];
  // The recorded backends stay in the configuration, so the dead pods must remain endpoints.
  const event = { ...backends, service: { publishNotReadyAddresses: true } };
  const settings = {
    connectTimeout: ms(connectTimeoutMs),
    ejection: { failures: maxFails, for: ms(1000 * failTimeoutS) },
  };
  const triesMax = nextUpstream.has("error") ? tries || BACKENDS.length : 1;
  const ingress = { name: "lb", kind: "ingress", workload: PROXY_WORKLOAD, tries: triesMax, ...settings };
  return [
    ...(triesMax < BACKENDS.length ? [] : behindNodes({ kind: "nginx", ...settings }, event, recorded)),
    { ...event, label: "ingress", entryPoints: [ingress] },
  ];
}

function dnat(recorded: EntryPointCase): Testbed[] {
  const event = backendEvent(recorded);
  if (event === undefined || recorded.event === "return") return [];
  // The pod of an unreachable node would remain an endpoint for most of a minute, so it is evicted too.
  const failures = [...event.failures, ...(recorded.event === "cut" ? [onNode("drain", "b1")] : [])];
  const network = { proxySync: ms(recorded.settings.numberOr("rules_after_ms", 0)) };
  return [{ ...event, label: "kube-proxy", entryPoints: [], failures, network }];
}

const FIRST_HOST = { entryPoint: `address-${nodeOf("d1")}` };
const ON_HOSTS = { name: "address", nodes: HOSTS.map(nodeOf) };

function keepalived({ event, settings, ignoresGratuitousArp }: EntryPointCase): Testbed[] {
  const failures: Readonly<Record<string, Fields>> = {
    cut: onNode("isolate", "d1"),
    stop: failure("terminate", FIRST_HOST),
    // The VRRP process shuts down gracefully when its parent dies.
    "kill parent": failure("terminate", FIRST_HOST),
    "kill vrrp process": failure("crash", FIRST_HOST, { for: ms(RESPAWN_MS) }),
    heal: onNode("isolate", "d1", ENDS_AT_EVENT),
    reboot: onNode("power", "d1", ENDS_AT_EVENT),
  };
  const injected = failures[event];
  const hasOurPriorities =
    settings.numberOr("priority_master", 100) === 150 && settings.numberOr("priority_backup", 100) === 100;
  if (injected === undefined || ignoresGratuitousArp || !hasOurPriorities) return [];
  const advert = ms(1000 * settings.numberOr("advert_s", 1));
  const entryPoint = { ...ON_HOSTS, kind: "vrrp", advert, preempt: !settings.flagOr("nopreempt", false) };
  return [{ label: "vrrp", entryPoints: [entryPoint], failures: [injected] }];
}

function bird({ event, settings, config }: EntryPointCase): Testbed[] {
  if (settings.numberOr("doors", 2) !== HOSTS.length || /graceful restart on/.test(config)) return [];
  const bfd = settings.isAbsent("bfd_ms")
    ? undefined
    : { interval: ms(settings.number("bfd_ms")), multiplier: settings.numberOr("bfd_multiplier", 5) };
  const timers = { kind: "bgp", hold: ms(1000 * settings.numberOr("hold_s", DEFAULT_HOLD_MS / 1000)), bfd };
  const common = { label: "bgp", isOneClient: settings.numberOr("hash_policy", 1) === 0 };
  if (event === "kill door process") {
    const server = { name: "server", kind: "loadBalancer", in: ["a", "b"] };
    const entryPoints = [{ name: "address", in: ["a", "b"], ...timers }, server];
    return [{ ...common, entryPoints, failures: [failure("crash", { entryPoint: "server-a-0" })] }];
  }
  const failures: Readonly<Record<string, Fields>> = {
    cut: onNode("isolate", "d1"),
    "kill routing process": failure("crash", FIRST_HOST),
    "stop routing process": failure("terminate", FIRST_HOST),
    heal: onNode("isolate", "d1", ENDS_AT_EVENT),
  };
  const injected = failures[event];
  return injected ? [{ ...common, entryPoints: [{ ...ON_HOSTS, ...timers }], failures: [injected] }] : [];
}

/** The record changes when a health check fails, so the check is made as fast as possible. */
function dns({ event, settings }: EntryPointCase): Testbed[] {
  if (event !== "record changed, old address dead") return [];
  const check = { every: "1ms", timeout: "1ms", failures: 1 };
  const entryPoint = { name: "name", kind: "dns", ttl: ms(1000 * settings.number("ttl_s")), check };
  const failures = [failure("power", { centre: "a" })];
  return [{ label: "dns", entryPoints: [entryPoint], failures, hasRemotePods: true, isOneClient: true }];
}
