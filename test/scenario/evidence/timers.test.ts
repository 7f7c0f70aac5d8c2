import { describe, expect, it } from "vitest";
import { MILLISECOND, SECOND, YEAR } from "../../../src/base/units/time.ts";
import { app, company } from "../../outages/company.ts";
import { configMap, exposed, object, pod } from "./objects.ts";

function entry(fields: object, objects: object[]) {
  const {
    model,
    unmodelled = [],
    assumptions = [],
  } = company(1, objects, { network: { entryPoints: [{ name: "edge", ...fields }] } });
  const isTtlAssumed = assumptions.some(({ condition }) => condition?.decides === "dnsTtl");
  return {
    ...model.network.entryPoints?.[0],
    warnings: unmodelled.map(({ message }) => message),
    isTtlAssumed,
  };
}

const WEB = app("web", 1);
const NODES = ["a-w-0", "b-w-0"];
const metallb = (kind: string, spec: object) => object("metallb.io/v1beta1", kind, "m", { spec });
const warning = (text: string) => [expect.stringContaining(text)];

describe("the timers in manifests", () => {
  it("take the longer TTL if the two prefixes of external-dns differ, unless its record is proxied", () => {
    const both = { "external-dns.kubernetes.io/ttl": "900", "external-dns.alpha.kubernetes.io/ttl": "60" };
    const proxied = { ...both, "external-dns.kubernetes.io/cloudflare-proxied": "true" };
    expect(entry({ kind: "dns" }, exposed(WEB, both))).toMatchObject({ ttlUs: 900 * SECOND });
    expect(entry({ kind: "dns" }, exposed(WEB, proxied))).toMatchObject({ ttlUs: 60 * SECOND });
  });

  it.each(["1800", "30m"])("give a DNS name the TTL %s of external-dns", (ttl) => {
    const objects = exposed(WEB, { "external-dns.alpha.kubernetes.io/ttl": ttl });
    expect(entry({ kind: "dns" }, objects)).toEqual(entry({ kind: "dns", ttl: "30m" }, WEB));
    expect(entry({ kind: "dns", ttl: "30m" }, objects).warnings).toEqual([]);
    expect(entry({ kind: "dns", ttl: "1m" }, objects)).toMatchObject({
      ttlUs: 60 * SECOND,
      warnings: warning("30m"),
    });
    expect(entry({ kind: "dns" }, WEB).isTtlAssumed).toBe(true);
  });

  it("give no TTL to a record that Cloudflare proxies", () => {
    const objects = exposed(WEB, {
      "external-dns.alpha.kubernetes.io/ttl": "1",
      "external-dns.alpha.kubernetes.io/cloudflare-proxied": "true",
    });
    expect(entry({ kind: "dns" }, objects).isTtlAssumed).toBe(true);
  });

  it.each([
    ["a.example,edge", 120],
    ["a.example , edge.", 120],
    ["a.example, edge\n", 120],
    ["a.example,outdoor", 600],
  ])("prefer the TTL of the hostnames %j if they include the entry point", (names, seconds) => {
    const record = (name: string, hostname: string, ttl: string) =>
      exposed(app(name, 1), {
        "external-dns.alpha.kubernetes.io/hostname": hostname,
        "external-dns.alpha.kubernetes.io/ttl": ttl,
      });
    const objects = [...record("web", names, "120"), ...record("api", "b.example", "600")];
    expect(entry({ kind: "dns" }, objects)).toMatchObject({ ttlUs: seconds * SECOND });
  });

  it("give BGP the hold time of a peer, and BFD only if the peer names a profile", () => {
    const bgp = { kind: "bgp", nodes: NODES };
    const peer = (spec: object) => [
      ...WEB,
      metallb("BGPPeer", spec),
      metallb("BFDProfile", { transmitInterval: 100, detectMultiplier: 6 }),
    ];
    expect(entry(bgp, peer({ holdTime: "9s" }))).toEqual(entry({ ...bgp, hold: "9s" }, WEB));
    expect(entry(bgp, peer({ bfdProfile: "m" }))).toEqual(entry({ ...bgp, bfd: { interval: "200ms" } }, WEB));
    expect(entry({ ...bgp, bfd: {} }, peer({})).warnings).toEqual(warning("no bfdProfile"));
    expect(entry({ kind: "nodePort" }, peer({})).warnings).toHaveLength(2);
  });

  it("give an ingress controller the retries of its own ConfigMap", () => {
    const beside = (name: string) =>
      entry({ kind: "ingress", workload: "deployment/default/web" }, [
        ...WEB,
        configMap(name, { "proxy-next-upstream": "off", "proxy-connect-timeout": "60" }),
      ]);
    expect(beside("web")).toMatchObject({ connectTimeoutUs: 60 * SECOND, retriesTimeouts: false });
    expect(beside("other")).toMatchObject({ connectTimeoutUs: 5 * SECOND, retriesTimeouts: true });
  });

  it.each([
    ["node-monitor-grace-period: 5m", 300, 0],
    ['- name: node-monitor-grace-period\n  value: "20s"', 20, 0],
    ["# node-monitor-grace-period: 5m", 50, 0],
    ['default-unreachable-toleration-seconds: "900"', 50, 1],
    ['default-unreachable-toleration-seconds: "300"', 50, 0],
  ])("include kubeadm's %j", (text, seconds, warnings) => {
    const { model, unmodelled = [] } = company(1, [
      ...WEB,
      configMap("kubeadm-config", { ClusterConfiguration: text }),
    ]);
    expect(model.controlPlane.controllerManager.nodeMonitorGracePeriodUs).toBe(seconds * SECOND);
    expect(unmodelled).toHaveLength(warnings);
  });

  it("name the nodes that an advertisement excludes", () => {
    const from = (nodes: string[]) => {
      const nodeSelectors = nodes.map((name) => ({ matchLabels: { "kubernetes.io/hostname": name } }));
      return entry({ kind: "vrrp", nodes: NODES }, [...WEB, metallb("L2Advertisement", { nodeSelectors })])
        .warnings;
    };
    expect(from(["a-w-0"])).toEqual(warning("exclude b-w-0,"));
    expect([...from(NODES), ...from([])]).toEqual([]);
  });

  it.each([
    ["v0.8.9", 5, 3],
    ["v1.0.4", 5, 3],
    ["v1.1.0", 15, 10],
    ["latest", 15, 10],
  ])("give kube-vip:%s a default lease of %i s", (tag, seconds, renewSeconds) => {
    const objects = app("vip", 1, { pod: pod(`kube-vip:${tag}`, { svc_enable: "true" }) });
    expect(entry({ kind: "vrrp", nodes: NODES }, objects)).toMatchObject({
      advertUs: Math.round((seconds * 1000) / 3) * MILLISECOND,
      renewDeadlineUs: renewSeconds * SECOND,
    });
  });

  it.each([
    ["true", 20],
    ["false", 1],
  ])("follow the lease of kube-vip with svc_enable=%s", (flag, seconds) => {
    const objects = app("vip", 1, { pod: pod("kube-vip", { svc_enable: flag, vip_leaseduration: "60" }) });
    expect(entry({ kind: "vrrp", nodes: NODES }, objects)).toMatchObject({ advertUs: seconds * SECOND });
  });

  it.each([
    ["-Dsun.net.inetaddr.ttl=-1", ["java"], YEAR, 0],
    ["-Dsun.net.inetaddr.ttl=600", ["java"], 600 * SECOND, 0],
    ["-Dsun.net.inetaddr.ttl=1", ["java"], 5 * SECOND, 0],
    ["-Dnetworkaddress.cache.ttl=-1", ["java"], 5 * SECOND, 0],
    ["-Dsun.net.inetaddr.ttl=-1", ["web"], 5 * SECOND, 0],
    ["-Dsun.net.inetaddr.ttl=-1", ["java", "web"], 5 * SECOND, 1],
  ])("apply %s to a database with the callers %j", (options, callers, ttlUs, warnings) => {
    const { model, unmodelled = [] } = company(
      1,
      [...WEB, ...app("java", 1, { pod: pod("java", { JAVA_TOOL_OPTIONS: options }) })],
      { external: [{ name: "db", preset: "rds-multi-az", centres: ["a", "b"] }] },
      { calls: callers.map((name) => ({ from: `deployment/default/${name}`, to: "default/db" })) },
    );
    expect([model.external?.[0]?.dnsTtlUs, unmodelled.length]).toEqual([ttlUs, warnings]);
  });
});
