import { expect, it } from "vitest";
import { dependenciesIn } from "../../simplifications/evidence.ts";
import { deployment, Project, scenario, service, set, WEB } from "./project.ts";

it("fixed.yaml keeps the calls that variables suggest, without the text of the variables", async () => {
  const web = deployment("web", "env: [{name: DB_URL, value: 'postgres://app:s3cret@db/shop'}]\n");
  const project = new Project({
    "scenario.yaml": scenario("  workload:\n    manifests: [web.yaml]\n    defaultTraffic: {rate: 1/s}\n"),
    "web.yaml": [web, service("web"), deployment("db"), service("db")].join("---\n"),
  });
  await project.fix(() => [set(WEB, ["spec", "replicas"], 3)]);
  const { compiled } = await (await project.open("results/x/fixed.yaml")).compile();
  expect(dependenciesIn(compiled)).toMatchObject([
    { name: "unlistedCall", users: ["deployment/default/web"], reading: { call: { to: "default/db" } } },
  ]);
  expect(project.read("results/x/fixed.yaml")).not.toContain("s3cret");
});
