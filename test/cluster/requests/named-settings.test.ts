/** A cause names the setting that the manifest has, and not only the one that follows from it. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { impliedPullText } from "../../../src/kube/api/containers.ts";
import { isWorkload } from "../../../src/kube/rules/workload-kinds.ts";
import { app, company } from "../../outages/company.ts";
import { object } from "../../scenario/evidence/objects.ts";

describe("a NetworkPolicy that allows DNS only over TCP", () => {
  it("is blamed with the port that it lacks", () => {
    const ports = ["UDP", "TCP"].map((protocol) => ({ name: protocol.toLowerCase(), port: 53, protocol }));
    const policy = object("networking.k8s.io/v1", "NetworkPolicy", "egress", {
      spec: {
        podSelector: { matchLabels: { app: "web" } },
        egress: [{ ports: [{ port: 53 }, { port: 80 }] }],
      },
    });
    const { model, policies } = company(
      1,
      [...app("web", 1), ...app("api", 1), ...app("dns", 1, { service: { ports } }), policy],
      { horizon: "2m", network: { container: { plugin: "calico" }, dns: { service: "default/dns" } } },
      { calls: [{ from: "deployment/default/web", to: "default/api" }] },
    );
    expect(model.discovery?.denied).toMatchObject([{ lookups: { ports: [{ protocol: "UDP", port: 53 }] } }]);
    const { causes = [] } = simulate(model, present(policies[0], "a policy"), 0);
    expect(causes).toMatchObject([{ detail: expect.stringMatching(/default\/egress .*UDP 53$/) }]);
  });
});

describe("a container that always pulls its image", () => {
  it.each<[object, RegExp]>([
    [{ image: "logs:latest" }, /logs .*latest$/],
    [{ image: "logs" }, /logs .*no tag$/],
    [{ image: "logs:latest", imagePullPolicy: "Always" }, /^$/],
  ])("with %j is described as %s", (fields, text) => {
    const containers = [
      { name: "main", image: "web:1" },
      { name: "logs", ...fields },
    ];
    const [workload] = company(1, app("web", 1, { pod: { containers } })).model.objects.filter(isWorkload);
    expect(impliedPullText(present(workload, "a workload").template.spec.containers) ?? "").toMatch(text);
  });
});
