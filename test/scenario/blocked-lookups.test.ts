/** Tests which egress policies leave a doubt about DNS lookups, if the manifests lack the cluster DNS. */

import { expect, it } from "vitest";
import { specOf, textOf } from "../assessment/challenge/support.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { warnedIn } from "../simplifications/evidence.ts";
import { serviceOf, workloadOf } from "../small-scenario.ts";

const WEB = "deployment/default/web";
const SYSTEM = [{ namespaceSelector: { matchLabels: { name: "kube-system" } } }];
const UDP = [{ port: 53, protocol: "UDP" }];
const CILIUM = { network: { container: { plugin: "cilium" } } };

function doubtsOf(rules: object[], fields: object = CILIUM, call: object = {}): string[] {
  const policy = {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: "egress" },
    spec: { podSelector: {}, policyTypes: ["Egress"], egress: [{ to: [{ podSelector: {} }] }, ...rules] },
  };
  const objects = [workloadOf("web", 1), workloadOf("api", 1), serviceOf("api"), policy];
  const calls = [{ from: WEB, to: "default/api", ...call }];
  const compiled = compiledOf(textOf(specOf(objects, fields, { calls })));
  return warnedIn(compiled).map(({ warning, subjects }) => `${warning} ${subjects}`);
}

it.each<[string, object[], boolean]>([
  ["only the caller's namespace", [], true],
  ["port 53 without a protocol", [{ to: SYSTEM, ports: [{ port: 53 }] }], true],
  ["UDP 53 in another namespace", [{ to: SYSTEM, ports: UDP }], false],
  ["UDP 53 anywhere", [{ ports: UDP }], false],
  ["UDP 53 of an address", [{ to: [{ ipBlock: { cidr: "169.254.20.10/32" } }], ports: UDP }], false],
  ["a named UDP port", [{ to: SYSTEM, ports: [{ port: "dns", protocol: "UDP" }] }], false],
  ["the port of OpenShift's DNS", [{ to: SYSTEM, ports: [{ port: 5353, protocol: "UDP" }] }], false],
  ["every port in another namespace", [{ to: SYSTEM }], false],
])("judges a policy that allows %s", (_, rules, isInDoubt) => {
  expect(doubtsOf(rules)).toEqual(isInDoubt ? [`blockedLookups ${WEB}`] : []);
});

it("doubts the lookups without a named plugin too", () => {
  expect(doubtsOf([], {})).toEqual([`blockingPolicy ${WEB}`]);
});

it("has no doubt about a caller that makes no lookup", () => {
  expect(doubtsOf([], CILIUM, { by: "environment" })).toEqual([]);
});
