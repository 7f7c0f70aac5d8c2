import { describe, expect, it } from "vitest";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { application } from "../check/fixes/applications.ts";

/** The containers of `web` and `db` declare port 8080. `targetPort` is that of the Service `db`, and is not simulated. */
function warnings(targetPort: string, workload: string): string[] {
  const scenario = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ports }
spec:
  horizon: 5m
  assumptions: [{ accepts: wrongPort, text: a webhook adds the port }]
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: w, count: 1, allocatable: { cpu: "2", memory: 8Gi } }] }] }] }
  workload: { manifests: [app.yaml], ${workload} }
`;
  const manifests =
    application("web") + application("db").replace("targetPort: 8080", `targetPort: ${targetPort}`);
  const files = [
    { path: "scenario.yaml", text: scenario },
    { path: "app.yaml", text: manifests },
  ];
  const { compiled, problems } = loadScenario("scenario.yaml", withTexts(NO_FILES, "", files));
  expect(compiled).toBeDefined();
  return problems.list().map(({ path, message }) => `${path}: ${message}`);
}

const traffic = (service: string) => `traffic: [{ service: default/${service}, from: { a: 1/s } }]`;

describe("a targetPort that no container declares", () => {
  it.each([
    ["http", traffic("db"), /^spec.workload.traffic\[0\]: Service default\/db .* "http".* gets no endpoints/],
    ["http", "defaultTraffic: { rate: 1/s }", /^spec.workload.defaultTraffic: /],
    [
      "http",
      `${traffic("web")}, calls: [{ from: deployment/default/web, to: db }]`,
      /^spec.workload.calls\[0\]: /,
    ],
  ])("gets a warning if it is %s, with %s", (targetPort, workload, text) => {
    expect(warnings(targetPort, workload)).toEqual([expect.stringMatching(text)]);
  });

  it("gets none if it is a number, or if the Service has no requests", () => {
    expect(warnings("9090", traffic("db"))).toEqual([]);
    expect(warnings("http", traffic("web"))).toEqual([]);
  });
});
