/** Tests how the NetworkPolicies in manifests affect the flows that a scenario declares. */
import { describe, expect, it } from "vitest";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { memory, SMALL_SCENARIO, WEB_MANIFEST } from "../../scenario/support.ts";

const BACK = WEB_MANIFEST.replaceAll("web", "back");
const DNS = WEB_MANIFEST.replaceAll("name: web", "name: kube-dns\n  namespace: kube-system")
  .replaceAll("app: web", "app: dns")
  .replace("- name: kube-dns\n  namespace: kube-system", "- name: dns")
  .replace("port: 80", "port: 53, protocol: UDP");

/**
 * Loads a scenario in which users call `web`, and `web` looks up `back` in the cluster DNS and calls it.
 * `specs` are the specs of its NetworkPolicies. Returns the flows that they block, and the validation
 * messages.
 */
function evaluate(specs: readonly string[], plugin = "calico") {
  const policies = specs.map(
    (spec, index) =>
      `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: { name: p${index} }\nspec: ${spec}\n`,
  );
  const text = SMALL_SCENARIO.replace(
    "  workload:\n",
    `  network: { container: { plugin: ${plugin} } }\n  workload:\n    calls: [{ from: deployment/default/web, to: back }]\n`,
  );
  const { compiled, problems } = loadScenario(
    "small.yaml",
    memory({ "small.yaml": text, "web.yaml": [WEB_MANIFEST, BACK, DNS, ...policies].join("---\n") }),
  );
  const denied = (compiled?.model.discovery?.denied ?? []).map(
    ({ from, to }) => `${from.split("/")[2] ?? "users"} > ${to.split("/")[2]}`,
  );
  return { denied, messages: problems.list().map(formatProblem) };
}

const FROM_WEB = "from: [{ podSelector: { matchLabels: { app: web } } }]";

describe("a NetworkPolicy", () => {
  it.each([
    [
      "has no effect if it selects no pod on the path",
      ["{ podSelector: { matchLabels: { app: other } } }"],
      [],
    ],
    ["denies all ingress by default", ["{ podSelector: {} }"], ["users > web", "web > back"]],
    [
      "admits users through any ipBlock",
      [
        "{ podSelector: { matchLabels: { app: web } }, ingress: [{ from: [{ ipBlock: { cidr: 0.0.0.0/0 } }] }] }",
      ],
      [],
    ],
    [
      "admits a selected caller",
      [`{ podSelector: { matchLabels: { app: back } }, ingress: [{ ${FROM_WEB} }] }`],
      [],
    ],
    [
      "blocks a caller that is allowed only on another port",
      [`{ podSelector: { matchLabels: { app: back } }, ingress: [{ ${FROM_WEB}, ports: [{ port: 81 }] }] }`],
      ["web > back"],
    ],
    [
      "admits a port within a port range",
      [
        `{ podSelector: { matchLabels: { app: back } }, ingress: [{ ${FROM_WEB}, ports: [{ port: 79, endPort: 81 }] }] }`,
      ],
      [],
    ],
    [
      "blocks DNS if egress is allowed only within the namespace",
      [
        "{ podSelector: { matchLabels: { app: web } }, policyTypes: [Egress], egress: [{ to: [{ podSelector: {} }] }] }",
      ],
      ["web > kube-dns"],
    ],
    [
      "is additive: a flow that any policy allows is allowed",
      [
        "{ podSelector: { matchLabels: { app: back } } }",
        `{ podSelector: { matchLabels: { app: back } }, ingress: [{ ${FROM_WEB} }] }`,
      ],
      [],
    ],
    [
      "admits a namespace selected by name",
      [
        "{ podSelector: { matchLabels: { app: back } }, ingress: [{ from: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: default } } }] }] }",
      ],
      [],
    ],
  ])("%s", (_, specs, expected) => {
    expect(evaluate(specs).denied).toEqual(expected);
  });

  it("gets a warning if the network does not enforce it, or else one that names the blocked flow", () => {
    const spec = "{ podSelector: { matchLabels: { app: back } } }";
    const [ignored, enforced] = [evaluate([spec], "flannel"), evaluate([spec])];
    expect(ignored).toEqual({ denied: [], messages: [expect.stringContaining("flannel")] });
    expect(enforced.messages).toEqual([
      expect.stringMatching(/default\/p0 .*deployment\/default\/web .*deployment\/default\/back/),
    ]);
    expect([...ignored.messages, ...enforced.messages]).toMatchSnapshot();
  });
});
