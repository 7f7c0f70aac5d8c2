/** A pod spec can keep a caller from finding its callee. */

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { app, company } from "../../outages/company.ts";
import { dependenciesIn } from "../../simplifications/evidence.ts";

const own = (...nameservers: string[]) => ({ dnsPolicy: "None", dnsConfig: { nameservers } });
const HOST = { hostNetwork: true };
const INGRESS_NGINX = "registry.k8s.io/ingress-nginx/controller:v1.13.0";
const compiled = (pod: object, by = "dns", spec = {}, callee = {}) =>
  company(
    1,
    [
      ...app("web", 1, { pod }),
      ...app("api", 1, { service: callee }),
      ...app("dns", 1, { service: { clusterIP: "10.96.0.10" } }),
    ],
    { horizon: "2m", network: { dns: { service: "default/dns" } }, ...spec },
    { calls: [{ from: "deployment/default/web", to: "default/api", by }] },
  );
const causeOf = (...input: Parameters<typeof compiled>) =>
  compiled(...input).model.discovery?.calls[0]?.unfound?.cause;

describe("a caller's pod spec", () => {
  it.each<[object, string, string | undefined]>([
    [HOST, "dns", "noClusterDns"],
    [{ dnsPolicy: "Default" }, "dns", "noClusterDns"],
    [own("8.8.8.8"), "dns", "noClusterDns"],
    [{ enableServiceLinks: false }, "environment", "noServiceLinks"],
    [{ enableServiceLinks: false }, "dns", undefined],
    [{ ...HOST, dnsPolicy: "ClusterFirstWithHostNet" }, "dns", undefined],
    [{ ...HOST, hostAliases: [{ ip: "10.96.1.1", hostnames: ["api.default"] }] }, "dns", undefined],
    [HOST, "address", undefined],
    [{ ...HOST, containers: [{ name: "main", image: INGRESS_NGINX }] }, "dns", undefined],
    [own("10.96.0.10"), "dns", undefined],
  ])("%j with a call by %s gives the cause %s", (pod, by, cause) => {
    expect(causeOf(pod, by)).toBe(cause);
  });

  it("hides no host outside the cluster, and nothing once the scenario accepts it", () => {
    const external = { type: "ExternalName", externalName: "api.example", selector: undefined };
    expect(causeOf(HOST, "dns", {}, external)).toBeUndefined();
    const assumptions = [{ accepts: "unfoundService", text: "the nodes forward cluster.local" }];
    expect(causeOf(HOST, "dns", { assumptions })).toBeUndefined();
  });

  it.each<[object, number]>([
    [own("10.0.0.2"), 1],
    [{ ...HOST, dnsConfig: { nameservers: ["10.96.0.10"] } }, 1],
    [own("10.96.0.10"), 0],
    [own("169.254.20.10"), 0],
  ])("%j leaves %i doubts", (pod, count) => {
    expect(dependenciesIn(compiled(pod))).toHaveLength(count);
  });

  it("is blamed for the requests that fail", () => {
    const { model, policies } = compiled(HOST);
    const { causes = [] } = simulate(model, present(policies[0], "a policy"), 0);
    expect(causes).toMatchObject([{ kind: "noClusterDns", object: "deployment/default/web", ongoing: true }]);
  });
});
