import { describe, expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { expectProblems } from "./helpers.ts";

function problemsOf(services: readonly string[]): readonly Problem[] {
  const text = services.map(
    (spec, nth) => `apiVersion: v1\nkind: Service\nmetadata: { name: s${nth} }\nspec: ${spec}\n`,
  );
  const problems = new Problems();
  readManifests(readYaml(text.join("---\n"), "services.yaml", problems), problems, {
    products: KNOWN_PRODUCTS,
  });
  return problems.list();
}

describe("node ports", () => {
  it("are limited to 2,768 per cluster, and the next one causes a warning", () => {
    const ports = (count: number) =>
      `{ type: NodePort, ports: [${Array.from({ length: count }, (_, port) => `{ name: p${port}, port: ${port + 1} }`).join(", ")}] }`;
    // The first warning is about the port after the 2,768th.
    const problems = problemsOf([ports(2000), ports(769)]);
    expectProblems(problems, [expect.stringMatching(/^services\.yaml:9:\d+ warning spec\.ports\[768\]$/)]);
    expect(problems[0]?.message).toContain("2768");
  });

  it("cause a warning if they are out of range or allocated to another Service", () => {
    const serviceWith = (port: number) => `{ type: NodePort, ports: [{ port: 80, nodePort: ${port} }] }`;
    const problems = problemsOf([serviceWith(30_080), serviceWith(30_080), serviceWith(8080)]);
    expectProblems(problems, [
      "services.yaml:9:55 warning spec.ports[0].nodePort = 30080",
      "services.yaml:14:55 warning spec.ports[0].nodePort = 8080",
    ]);
    expect(problems[0]?.message).toContain("default/s0");
    expect(problems[1]?.message).toMatch(/30000.*32767.*--service-node-port-range/);
  });
});
