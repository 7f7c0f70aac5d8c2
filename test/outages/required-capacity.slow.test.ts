import { writeFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { simulateOneSeed } from "../capacity/one-seed.ts";
import { sentencesWith } from "../printed-text.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

const ZONE = "topology.kubernetes.io/zone";
const podsOf = (name: string, replicas: number, cpu: string, spec = {}) =>
  workloadOf(name, replicas, {
    containers: [{ name, image: name, resources: { requests: { cpu } } }],
    ...spec,
  });
const service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web" },
  spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
};
const served = (...objects: object[]) => ({
  workload: { objects: [...objects, service], traffic: [{ service: "default/web", from: { city: "1/s" } }] },
});
const lost = (fields = {}) => ({
  failures: [{ kind: "power", scope: { site: "city" }, at: "2m", ...fields }],
});
const rto = (atMost: string) => ({
  objectives: [{ metric: "rto", of: "deployment/default/web", atMost, under: { site: "city" } }],
});

/** Each node holds one pod, although it has the cores for 1.6. */
const web = podsOf("web", 2, "2500m");
const pinned = served(web, podsOf("worker", 1, "1", { nodeSelector: { [ZONE]: "a" } }));
const apart = served(
  podsOf("web", 2, "1", {
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } },
        ],
      },
    },
  }),
);
const autoscaled = {
  ...rto("3m"),
  provider: "gke",
  autoscaling: { nodes: { groups: [{ name: "app", min: 1, max: 9 }] } },
};

function fileWith(requirements: object | undefined, fields = {}): string {
  const site = (name: string, centre: string) => ({
    name,
    centres: [{ name: centre, nodePools: [{ ...nodePool("app", 1), price: 1 }] }],
  });
  return writeScenario(workspace, {}, [], {
    topology: {
      sites: [site("city", "a"), site("remote", "b")],
      links: [{ between: ["a", "b"], oneWay: "2ms" }],
    },
    controlPlane: { managed: true },
    horizon: "25m",
    replications: 1,
    ...served(web),
    ...lost(),
    requirements,
    ...fields,
  });
}

async function outputOf(...args: string[]): Promise<string> {
  const { stdout, stderr } = await workspace.inFolder(...args, "--no-challenge");
  return (stdout + stderr).replace(/\s+/g, " ");
}

it.each<[string, object, object, RegExp]>([
  ["pods that the capacity omits", { capacity: "50%" }, pinned, /FAIL .*worker stays Pending/],
  ["pods that wait for the repair", {}, lost({ for: "15m" }), /FAIL .*Pending until the repair/],
  ["a repair before the eviction", {}, lost({ for: "2m" }), /WARN .*repair came too soon/],
  ["whole pods before a node is added", { capacity: "70%" }, autoscaled, /FAIL .*there only after/],
  [
    "anti-affinity before a node is added",
    { capacity: "70%" },
    { ...autoscaled, ...apart },
    /FAIL .*there only after/,
  ],
  [
    "a site that recoverFrom omits",
    { recoverFrom: [], capacityWithout: { city: 0.9 } },
    {},
    /FAIL .*only 50 %/,
  ],
  ["a capacity without a loss", { capacity: "100%" }, { failures: [] }, /WARN .*capacity was not tested/],
  ["the requirements of a plan without a loss", { recoverFrom: [] }, { failures: [] }, /MET /],
  [
    "pods that may wait",
    { capacity: "100%", allowPending: ["default/batch-*"] },
    served(podsOf("web", 2, "100m"), podsOf("batch", 2, "3")),
    /requirements are met/,
  ],
  ["an end before the eviction", {}, { horizon: "4m" }, /FAIL .*too short .*raise the horizon/],
])("a run judges %s", async (_, requirements, fields, expected) => {
  expect(await outputOf("run", fileWith(requirements, fields))).toMatch(expected);
});

it("a run names the site whose capacity it has not tested", async () => {
  const text = await outputOf("run", fileWith({ capacity: 0.5, capacityWithout: { remote: 0.9 } }));
  expect(text).toMatch(/WARN .*not tested .* site remote/);
  expect(sentencesWith(text, "site remote")).toMatchSnapshot();
});

it.each([
  [{}, { workload: { objects: [web] }, ...lost({ for: "15m" }) }],
  [{ allowPending: ["default/web-*"] }, {}],
])("the full capacity is no looser than a part in case %#", async (requirements, fields) => {
  const codes = [];
  for (const capacity of ["50%", "99%", "100%"])
    codes.push(
      (await workspace.inFolder("run", fileWith({ ...requirements, capacity }, fields), "--no-challenge"))
        .code,
    );
  expect(codes).toEqual([0, 1, 1]);
});

it.each([
  ["passes its own capacity", undefined, undefined, true],
  ["needs its pinned pods for a stated capacity", undefined, "50%", false],
  ["needs all pods for a required recovery", { recoverFrom: [{ site: "city" }] }, undefined, false],
])("today's design %s", async (_, requirements, capacity, passes) => {
  const plan = { layouts: { only: ["stretched"], capacity } };
  const file = fileWith(requirements, { ...(!requirements && pinned), ...rto("15m"), failures: [], plan });
  const text = await outputOf("plan", file, "--layouts");
  expect(/Result .*?today .*?(met|too small)/.exec(text)?.[1], text).toBe(passes ? "met" : "too small");
});

it.each([
  [{}, { "spec.network.entryFailover": ["30s"] }],
  [undefined, { "spec.requirements": [{ capacity: "90%" }] }],
])("a study without objectives judges the requirements in case %#", async (requirements, vary) => {
  const base = fileWith(requirements);
  const spec = { base, vary, replications: 1, primary: { metric: "availability" } };
  const file = `${base}-study.yaml`;
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: "seatrial.dev/v1alpha1", kind: "Study", metadata: { name: "study" }, spec }),
  );
  expect(await outputOf("run", file)).toMatch(/FAIL .*requirement is missed/);
});

it("the table of one pool shows a missed requirement", async () => {
  const file = fileWith({}, { ...rto("15m"), plan: { pool: "b/app", min: 1, max: 2 } });
  expect(await outputOf("plan", file)).toMatch(/REQUIREMENTS.* missed .* missed/);
});

it("--try-fixes finds the change that meets the requirements", async () => {
  expect(await outputOf("run", fileWith({}), "--try-fixes")).toMatch(
    /meet the objectives, for 730 a month\s+more.* 1\. centre b: 1 -> 2 nodes/,
  );
});
