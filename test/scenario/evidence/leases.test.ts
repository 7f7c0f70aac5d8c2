import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { adviceFor } from "../../../src/remedies/list/list.ts";
import { app, company } from "../../outages/company.ts";
import { configMap, object, pod } from "./objects.ts";

const CILIUM = object("cilium.io/v2alpha1", "CiliumL2AnnouncementPolicy", "l2", {
  spec: { loadBalancerIPs: true },
});
const WEB = app("web", 1, { pod: { nodeSelector: { "kubernetes.io/hostname": "b-w-0" } } });
const VIP = { name: "vip", kind: "vrrp", nodes: ["a-w-0", "b-w-0"] };
const lose = (scope: object, fields = {}) => ({ failures: [{ kind: "power", scope, at: "2m", ...fields }] });

/** The control plane is in c, and the only pod in b. */
function outage(objects: object[], spec: object, entry = {}) {
  const { model, policies, options } = company(
    1,
    [...WEB, ...objects],
    {
      controlPlane: { etcd: { members: { c: 1 } } },
      network: { entryPoints: [{ ...VIP, ...entry }] },
      ...spec,
    },
    { defaultTraffic: undefined, traffic: [{ service: "default/web", from: { b: "1/s" } }] },
  );
  const { causes = [] } = simulate(model, present(policies[0], "a policy exists"), 0, options);
  const own = causes.filter(({ kind }) => kind === "entryPoint");
  return {
    seconds: own.reduce((sum, one) => sum + one.failedRequests, 0),
    isOver: !own.some(({ ongoing }) => ongoing),
    advice: own
      .map((cause) => adviceFor({ object: cause.object, chain: [], field: undefined, cause }))
      .join(),
  };
}

describe("a virtual IP that needs a Lease", () => {
  it.each([
    ["Cilium", [CILIUM]],
    ["kube-vip", app("vip", 1, { pod: pod("kube-vip", { svc_enable: "true" }) })],
  ])("is lost with the API under %s, and returns with it", (_, objects) => {
    expect(outage(objects, lose({ centre: "c" }))).toMatchObject({
      isOver: false,
      advice: expect.stringContaining("needs a Lease"),
    });
    expect(outage(objects, lose({ centre: "c" }, { for: "2m" })).isOver).toBe(true);
    expect(outage(objects, {}).seconds).toBe(0);
    expect(outage([], lose({ centre: "c" })).seconds).toBe(0);
  });

  it("moves when the Lease has expired", () => {
    const config = configMap("cilium-config", { "l2-announcements-lease-duration": "60s" });
    expect(Math.abs(outage([CILIUM], lose({ node: "a-w-0" })).seconds - 15)).toBeLessThan(5);
    expect(Math.abs(outage([CILIUM, config], lose({ node: "a-w-0" })).seconds - 60)).toBeLessThan(20);
  });

  it("needs only the API of its own cluster", () => {
    const clusters = [
      { name: "one", centres: ["a", "b"], controlPlane: { etcd: { members: { a: 1 } } } },
      { name: "two", centres: ["c"] },
    ];
    const spec = { controlPlane: undefined, clusters };
    const entry = { nodes: ["b-w-0"] };
    expect(outage([CILIUM], { ...spec, ...lose({ centre: "c" }) }, entry).seconds).toBe(0);
    expect(outage([CILIUM], { ...spec, ...lose({ centre: "a" }) }, entry).isOver).toBe(false);
  });
});

it("the advice for an entry point names only what can help", () => {
  expect(outage([], lose({ node: "a-w-0" }), { kind: "bgp", bfd: {} }).advice).toContain(
    "shorter BFD interval",
  );
  expect(outage([], lose({ site: "city" })).advice).not.toContain("sooner");
});
