/** The addresses that MetalLB and kube-vip announce become entry points, also in a reduced copy of the manifests. */

import { describe, expect, it } from "vitest";
import { SECOND, YEAR } from "../../../src/base/units/time.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { reducedManifests } from "../../../src/scenario/init/piped.ts";
import { app, company } from "../../outages/company.ts";
import { dependenciesIn } from "../../simplifications/evidence.ts";
import { daemonSet, exposed, ingress, inZones, kubeVip, metalLb, object, pod } from "./objects.ts";

const TRAFFIC = { defaultTraffic: undefined, traffic: [{ service: "default/web", from: { b: "1/s" } }] };
const web = (annotations = {}, service = {}) => exposed(app("web", 1, { service }), annotations);
const pool = (name: string, spec = {}, labels = {}) =>
  metalLb("IPAddressPool", name, { addresses: ["192.0.2.0/28"], ...spec }, labels);
const l2 = (name: string, spec = {}) => metalLb("L2Advertisement", name, spec);
const reduced = (objects: object[]) => reducedManifests(objects.map((data) => generatedDocument("", data)));

function addresses(objects: object[], spec = {}) {
  const [written, copy] = [objects, reduced(objects)].map((manifests) => {
    const { model, evidence, unmodelled = [] } = company(1, manifests, spec, TRAFFIC);
    const { entryPoints = [] } = model.network;
    return {
      entryPoints,
      chain: entryPoints.map(({ kind, hosts }) =>
        [kind, ...hosts.flatMap(({ centre }) => "abc"[centre] ?? [])].join(" "),
      ),
      doubts: dependenciesIn({ evidence })
        .filter(({ name }) => name === "serviceAddress")
        .map(({ needs }) => needs),
      warningCount: unmodelled.length,
    };
  });
  expect(copy).toEqual(written);
  return written as NonNullable<typeof written>;
}

describe("MetalLB", () => {
  /** The pool `narrow` is announced from a, and `wide` from b and c. */
  const twoPools = (narrow: object, wide: object = {}) => [
    pool(
      "narrow",
      { addresses: ["198.51.100.5 - 198.51.100.9", "2001:db8::/64"], ...narrow },
      { tier: "edge" },
    ),
    pool("wide", wide),
    l2("by-label", { ipAddressPoolSelectors: [{ matchLabels: { tier: "edge" } }], ...inZones("a") }),
    l2("by-name", { ipAddressPools: ["wide"], ...inZones("b", "c") }),
  ];
  const MANUAL = twoPools({ autoAssign: false });
  const allocated = (serviceAllocation: object) => ({ serviceAllocation });
  const SPEAKER = {
    ...pod("quay.io/metallb/speaker:v0.15.2"),
    nodeSelector: { "topology.kubernetes.io/zone": "c" },
  };

  it.each<[string, object[], string]>([
    ["no selector", [...web(), pool("p"), l2("all")], "vrrp a b c"],
    ["two advertisements", [...web(), pool("p"), l2("x", inZones("a")), l2("y", inZones("c"))], "vrrp a c"],
    ["no pool in the input", [...web(), l2("x", { ipAddressPools: ["p"], ...inZones("b") })], "vrrp b"],
    ["a pool without autoAssign", [...web(), ...MANUAL], "vrrp b c"],
    ["a named pool", [...web({ "metallb.io/address-pool": "narrow" }), ...MANUAL], "vrrp a"],
    ["the former prefix", [...web({ "metallb.universe.tf/address-pool": "narrow" }), ...MANUAL], "vrrp a"],
    ["loadBalancerIP", [...web({}, { loadBalancerIP: "198.51.100.9" }), ...MANUAL], "vrrp a"],
    ["an IPv6 address", [...web({ "metallb.io/loadBalancerIPs": "2001:db8::7" }), ...MANUAL], "vrrp a"],
    ["a pool of its namespace", [...web(), ...twoPools(allocated({ namespaces: ["default"] }))], "vrrp a"],
    ["a pool of another namespace", [...web(), ...twoPools(allocated({ namespaces: ["x"] }))], "vrrp b c"],
    ["priorities", [...web(), ...twoPools(allocated({ priority: 5 }), allocated({ priority: 9 }))], "vrrp a"],
    [
      "an advertisement for other Services",
      [
        ...web(),
        pool("p"),
        l2("x", inZones("a")),
        l2("y", { serviceSelectors: [{ matchLabels: { x: "y" } }] }),
      ],
      "vrrp a",
    ],
    ["speakers on some nodes", [...web(), pool("p"), l2("all"), daemonSet("speaker", SPEAKER)], "vrrp c"],
    [
      "the peers of an advertisement",
      [
        ...web(),
        pool("p"),
        metalLb("BGPAdvertisement", "x", { peers: ["near"], ...inZones("a", "b") }),
        metalLb("BGPPeer", "near", inZones("b", "c")),
        metalLb("BGPPeer", "other"),
      ],
      "bgp b",
    ],
  ])("announces from the right nodes with %s", (_, objects, expected) => {
    expect(addresses(objects)).toMatchObject({ chain: [expected], doubts: [], warningCount: 0 });
  });

  it("simulates the widest of several possible pools, and doubts the others", () => {
    expect(addresses([...web(), ...twoPools({})])).toMatchObject({
      chain: ["vrrp b c"],
      doubts: [{ kind: "someNode", names: ["a-w-0"] }],
    });
  });

  it.each([
    ["no advertisement", [pool("p")]],
    ["selectors that match no node", [pool("p"), l2("x", inZones("z"))]],
  ])("doubts an address with %s", (_, objects) => {
    expect(addresses([...web(), ...objects])).toMatchObject({ chain: [], doubts: [{ kind: "absent" }] });
  });

  it("only doubts the nodes if a standby cluster can take the users, and not at all if every node announces", () => {
    const centres = [
      { name: "a", nodePools: [{ name: "w", count: 2, allocatable: { cpu: "8", memory: "8Gi" } }] },
      { name: "b" },
    ];
    const spec = { topology: { sites: [{ name: "city", centres }] }, network: { standby: ["b"] } };
    const nodeSelectors = [{ matchLabels: { "kubernetes.io/hostname": "a-w-1" } }];
    expect(addresses([...web(), l2("all")], spec)).toMatchObject({ chain: [], doubts: [] });
    expect(addresses([...web(), l2("x", { nodeSelectors })], spec).doubts).toMatchObject([
      { names: ["a-w-1"] },
    ]);
  });

  it("also doubts one of several addresses behind a DNS name, which can lead past it", () => {
    const api = exposed(app("api", 1), { "metallb.io/address-pool": "narrow" });
    const network = { entryPoints: [{ name: "name", kind: "dns" }] };
    const compiled = company(1, [...web(), ...api, ...MANUAL], { network });
    expect(dependenciesIn(compiled)).toContainEqual(
      expect.objectContaining({
        users: ["deployment/default/api"],
        needs: { kind: "someNode", names: ["a-w-0"] },
      }),
    );
  });

  it("leaves alone a Service of another class or type", () => {
    for (const objects of [web({}, { loadBalancerClass: "example.com/f5" }), app("web", 1)])
      expect(addresses([...objects, ...MANUAL])).toMatchObject({ chain: [], doubts: [] });
  });

  it("announces the address of the ingress controller, or doubts it if that is not in the input", () => {
    const routed = [...app("web", 1), ingress("shop.example", "web", "nginx"), ...MANUAL];
    const proxy = exposed(app("nginx", 1, { pod: pod("ingress-nginx/controller:1") }), {
      "metallb.io/address-pool": "narrow",
    });
    const network = { entryPoints: [{ name: "metallb", kind: "dns" }] };
    expect(addresses([...routed, ...proxy], { network }).chain).toEqual(["dns", "vrrp a", "ingress"]);
    expect(addresses(routed).doubts).toMatchObject([{ names: ["b-w-0", "c-w-0"] }, { names: ["a-w-0"] }]);
  });

  it("yields to the scenario's entry point, but doubts nodes that the pool of the Service lacks", () => {
    const network = { entryPoints: [{ name: "vip", kind: "vrrp", nodes: ["a-w-0", "b-w-0"] }] };
    expect(
      addresses([...web({ "metallb.io/address-pool": "narrow" }), ...MANUAL], { network }),
    ).toMatchObject({
      chain: ["vrrp a b"],
      entryPoints: [{ advertUs: 3 * SECOND }],
      doubts: [{ names: ["a-w-0"] }],
    });
  });

  it("applies the advertisements of each cluster to its own nodes", () => {
    const clusters = [
      { name: "one", centres: ["a", "b"], workload: { objects: [...web(), l2("x", inZones("a"))] } },
      { name: "two", centres: ["c"], workload: { objects: [...web(), l2("x")] } },
    ];
    const network = { entryPoints: [{ name: "name", kind: "dns" }] };
    expect(addresses([], { clusters, network })).toMatchObject({ chain: ["dns", "vrrp a c"], doubts: [] });
  });
});

describe("kube-vip", () => {
  const ARP = { svc_enable: "true", vip_arp: "true" };
  const BGP = { svc_enable: "true", bgp_enable: "true" };

  it.each<[object, object]>([
    [ARP, { kind: "vrrp", advertUs: 5 * SECOND, renewDeadlineUs: 10 * SECOND, followsEndpoints: false }],
    [
      { ...ARP, vip_leaseduration: "60", vip_renewdeadline: "40" },
      { advertUs: 20 * SECOND, renewDeadlineUs: 40 * SECOND },
    ],
    [{ ...ARP, vip_preserve_on_leadership_loss: "true" }, { renewDeadlineUs: YEAR }],
    [
      { ...BGP, vip_leaderelection: "true" },
      { kind: "bgp", holdUs: 30 * SECOND },
    ],
    [
      { ...BGP, bgp_hold_time: "9" },
      { kind: "bgp", holdUs: 9 * SECOND },
    ],
    [
      { ...BGP, svc_election: "true" },
      { kind: "vrrp", advertUs: 10 * SECOND, renewDeadlineUs: 10 * SECOND },
    ],
  ])("with %j gives the entry point %j", (env, expected) => {
    expect(addresses([...web(), kubeVip(env)])).toMatchObject({ entryPoints: [expected], doubts: [] });
  });

  it.each<[object, object, object, number]>([
    [{ cp_enable: "true" }, {}, {}, 0],
    [ARP, { "kube-vip.io/ignore": "true" }, {}, 0],
    [{ ...ARP, lb_class_only: "true" }, {}, {}, 0],
    [{ ...ARP, lb_class_name: "example.com/vip" }, {}, { loadBalancerClass: "example.com/vip" }, 1],
  ])("with %j serves a Service with %j and %j %i times", (env, annotations, service, count) => {
    expect(addresses([...web(annotations, service), kubeVip(env)]).chain).toHaveLength(count);
  });

  it("runs on the control plane nodes as a static pod, or if it selects their role", () => {
    const container = { name: "main", image: "kube-vip:v1.2.3", args: ["manager", "--services", "--arp"] };
    const controlPlane = { nodes: ["b-w-0"] };
    for (const manifest of [
      object("v1", "Pod", "kube-vip", { spec: { containers: [container] } }),
      kubeVip(ARP, { nodeSelector: { "node-role.kubernetes.io/control-plane": "" } }),
    ])
      expect(addresses([...web(), manifest], { controlPlane }).chain).toEqual(["vrrp b"]);
  });

  it("keeps no other variable in a reduced copy", () => {
    expect(JSON.stringify(reduced([kubeVip({ ...BGP, bgp_peerpass: "hunter2" })]))).not.toContain("hunter2");
  });

  it.each([
    ["90", { kind: "constant", value: 90 * SECOND }],
    ["15", { kind: "uniform" }],
  ])(
    "delays the failover of the API by a Lease of %s s if that is longer than the default",
    (seconds, expected) => {
      const { model } = company(1, [...web(), kubeVip({ cp_enable: "true", vip_leaseduration: seconds })]);
      expect(model.controlPlane.apiServers.failoverUs).toMatchObject(expected);
    },
  );
});
