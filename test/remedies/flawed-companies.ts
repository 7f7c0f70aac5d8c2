/** Generates small companies with one to three ordinary mistakes, which `--try-fixes` should be able to correct. */
import { present } from "../../src/base/assert.ts";
import { RandomStreams, shuffled } from "../../src/engine/random.ts";
import { HOST, spread, ZONE } from "../assessment/challenge/support.ts";
import { withVolumes } from "../cluster/applications/harness.ts";
import { app } from "../outages/company.ts";

const MISTAKES = ["oneReplica", "noSpread", "etcd", "ttl", "twoMembers", "headroom", "smallCentre"] as const;

export function flawedCompanyOf(seed: number) {
  const random = new RandomStreams(`flawed/${seed}`).stream("choices");
  const pick = <Item>(items: readonly Item[]): Item =>
    present(items[random.below(items.length)], "there is a choice");
  const mistakes = shuffled([...MISTAKES], random).slice(0, pick([1, 2, 3]));
  const has = (mistake: (typeof MISTAKES)[number]): boolean => mistakes.includes(mistake);
  const apart = (name: string, more = {}): object => spread(name, ZONE, "DoNotSchedule", more);
  const revisions = { matchLabelKeys: ["pod-template-hash"] };
  const [set, service] = app("db", has("twoMembers") ? 2 : 3, {
    kind: "StatefulSet",
    cpu: 1,
    pod: apart("db"),
  });
  const manifests = [
    ...app("web", pick([3, 6]), { cpu: has("smallCentre") ? 2 : 0.5, pod: apart("web", revisions) }),
    ...app("api", has("oneReplica") ? 1 : pick([2, 3]), {
      cpu: pick([0.5, 1, 2]),
      pod: has("noSpread")
        ? spread("api", HOST, "ScheduleAnyway")
        : has("oneReplica")
          ? {}
          : apart("api", revisions),
    }),
    ...withVolumes(set as { spec: object }),
    service,
  ];
  const counts = has("smallCentre") ? [2, 1, 1] : [2, 2, 2];
  const centres = ["a", "b", "c"].map((name, index) => ({
    name,
    nodePools: [{ name: "w", count: counts[index], price: 0.1, allocatable: { cpu: "8", memory: "32Gi" } }],
  }));
  const check = { every: "10s", failures: 3, service: "default/web" };
  const spec = {
    replications: 1,
    warmUp: "2m",
    horizon: "14m",
    topology: { sites: [{ name: "city", centres }] },
    controlPlane: { etcd: { members: has("etcd") ? { a: 2, b: 1 } : { a: 1, b: 1, c: 1 } } },
    network: { entryPoints: [{ name: "www", kind: "dns", ttl: has("ttl") ? "10m" : "30s", check }] },
    applications: {
      rules: [{ of: "statefulset/default/db", profile: pick(["zookeeper", "mongodb", "etcd"]) }],
    },
    objectives: [
      {
        metric: "rto",
        of: "deployment/default/web",
        atMost: "4m",
        over: "worst",
        under: ["anyNode", "anyCentre"],
      },
    ],
    workload: {
      manifests: ["app.yaml"],
      traffic: [{ service: "default/web", from: { city: "10/s" } }],
      calls: [
        { from: "deployment/default/web", to: "default/api" },
        { from: "deployment/default/api", to: "default/db" },
      ],
      ...(has("headroom") && { load: [{ of: "deployment/default/web", busy: "80%" }] }),
    },
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "shop" },
    spec,
  };
  return { scenario, manifests, mistakes };
}
