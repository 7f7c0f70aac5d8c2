/** Tests how a plan changes the workloads: by load, by growth, by measured use and without their rules. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { assumptionPhrases } from "../../src/base/released-assumptions.ts";
import { formatQuantity } from "../../src/base/units/quantity.ts";
import { measuredSpecs } from "../../src/capacity/measured-use.ts";
import { factorsFor, projectionOf } from "../../src/capacity/months/projection.ts";
import { overridesBetween } from "../../src/capacity/overrides.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { withoutRules } from "../../src/capacity/rules.ts";
import { scaleWorkloads } from "../../src/capacity/scaling.ts";
import { type SizingOptions, sizingOf } from "../../src/capacity/sizing.ts";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import type { PodUsage } from "../../src/kube/read/usage.ts";
import { isWorkload, podSpecOf, workloadSize } from "../../src/kube/rules/workload-kinds.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { modelWith } from "../hand-made.ts";
import { objectsOf } from "../kube/helpers.ts";

const container = (name: string, fields: object = {}) => ({
  name,
  image: name,
  resources: { requests: { cpu: "100m", memory: "1000" }, limits: { cpu: "1", "x.io/gpu": "1" } },
  ...fields,
});

function workload(kind: string, qualified: string, fields: object, pod: object = {}): KubernetesObject[] {
  const [namespace, name] = qualified.split("/");
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [container("main")], ...pod } };
  const spec =
    kind === "Job" ? { template, ...fields } : { selector: { matchLabels: labels }, template, ...fields };
  return objectsOf(
    JSON.stringify({
      apiVersion: kind === "Job" ? "batch/v1" : "apps/v1",
      kind,
      metadata: { name, namespace },
      spec,
    }),
  );
}

function autoscaled(name: string, replicas: number): KubernetesObject[] {
  const spec = {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name },
    minReplicas: 4,
    maxReplicas: 20,
  };
  const autoscaler = {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name, namespace: "shop" },
    spec,
  };
  return [...workload("Deployment", `shop/${name}`, { replicas }), ...objectsOf(JSON.stringify(autoscaler))];
}

const web = (replicas = 10, pod: object = {}) => workload("Deployment", "shop/web", { replicas }, pod);
const DB = workload("StatefulSet", "shop/db", { replicas: 3 });
const DNS = workload("Deployment", "kube-system/dns", { replicas: 2 });
const AGENT = workload("DaemonSet", "logs/agent", {});
const sizesOf = (objects: readonly KubernetesObject[]) => objects.filter(isWorkload).map(workloadSize);

describe("a workload under more load", () => {
  const scaled = (objects: KubernetesObject[], factor: number) => scaleWorkloads({ objects }, () => factor);

  it.each([
    [10, 1.1, 11, 11],
    [10, 1.04, 10, 11],
    [10, 1.15, 12, 12],
    [1, 0.1, 1, 1],
    [0, 2, 0, 0],
  ])(
    "with %d replicas at %d times the load gets %d, or %d with an autoscaler",
    (replicas, factor, ...expected) => {
      expect(sizesOf(scaled([...web(replicas), ...autoscaled("api", replicas)], factor))).toEqual(expected);
    },
  );

  it("gets larger pods if it holds data, more completions if it is a Job, and nothing if it is a DaemonSet", () => {
    const job = workload(
      "Job",
      "shop/report",
      { parallelism: 2, completions: 6 },
      { restartPolicy: "Never" },
    );
    const objects = [...DB, ...job, ...AGENT];
    const resources = {
      requests: { cpu: "151m", memory: "1505", "x.io/gpu": "1" },
      limits: { cpu: "1505m", "x.io/gpu": "1" },
    };
    expect(overridesBetween(objects, scaled(objects, 1.505))).toEqual([
      { of: "statefulset/shop/db", containers: { main: resources } },
      { of: "job/shop/report", replicas: 3, completions: 9 },
    ]);
    expect(overridesBetween(objects, [...DB, ...job])).toEqual([
      { of: "daemonset/logs/agent", remove: true },
    ]);
  });

  it.each([
    ["member", 10],
    ["proxy", 20],
  ] as const)("that is a %s of an application has %d replicas at twice the load", (role, replicas) => {
    const model = modelWith({
      objects: web(),
      applications: [{ members: [{ workload: "deployment/shop/web", role }] }],
    });
    expect(sizesOf(scaleWorkloads(model, () => 2))).toEqual([replicas]);
  });
});

describe("the sizing of a plan", () => {
  const objects = [...web(), ...autoscaled("api", 10), ...autoscaled("off", 0), ...DNS];
  const sizing = (options: SizingOptions, all = objects) => {
    const { applyTo, assumptions } = sizingOf(all, [defaultProfile()], options);
    return { applyTo, assumptions: assumptionPhrases(assumptions) };
  };

  it.each<[SizingOptions, number[], RegExp]>([
    [{}, [10, 10, 0, 2], /^$/],
    [{ hpaMax: true }, [10, 20, 0, 2], /^$/],
    [{ load: 1.1 }, [10, 11, 0, 2], /^only autoscaled/],
    [{ load: 0.1 }, [10, 4, 0, 2], /^only autoscaled/],
    [{ load: 3, scaleFixed: true }, [30, 20, 0, 2], /^stateful workloads follow/],
  ])("with %j has the replicas %j", (options, replicas, assumption) => {
    const { applyTo, assumptions } = sizing(options);
    expect(sizesOf(applyTo(modelWith({ objects })).objects)).toEqual(replicas);
    expect(assumptions.join()).toMatch(assumption);
  });

  it("changes nothing without an autoscaler, except that the pods of an unknown scheduler get the first one", () => {
    const model = modelWith({ objects: web() });
    expect(sizing({ hpaMax: true }, web()).applyTo(model)).toBe(model);
    const foreign = web(1, { schedulerName: "other" });
    const { applyTo, assumptions } = sizing({}, foreign);
    expect(overridesBetween(foreign, applyTo(modelWith({ objects: foreign })).objects)).toMatchObject([
      { schedulerName: "default-scheduler" },
    ]);
    expect(assumptions).toEqual([expect.stringMatching(/ other .* default-scheduler$/)]);
    expect(assumptions).toMatchSnapshot();
  });

  it("names three of the workloads without a measurement", () => {
    const usage = [
      {
        namespace: "shop",
        pod: "web-1",
        resource: "cpu",
        amount: 1,
        samples: [1],
        times: [0],
        file: "top.txt",
      },
    ] as const;
    expect(sizing({ usage }).assumptions.join()).toMatch(
      /^1 workload sized .*,3 workloads .* \(shop\/api, shop\/off, kube-system\/dns\)$/,
    );
    expect(sizing({ usage }, [...objects, ...DB]).assumptions[1]).toMatch(/dns, \.\.\.\)$/);
  });
});

describe("measured use", () => {
  const used = (
    pod: string,
    amount: number,
    resource: PodUsage["resource"] = "cpu",
    namespace?: string,
  ): PodUsage => ({ namespace, pod, resource, amount, samples: [amount], times: [0], file: "top.txt" });

  it("gives the first container the peak of the workload with the longest matching name, and keeps the CPU limits", () => {
    const sidecars = {
      containers: [container("main"), container("second")],
      initContainers: [container("init"), container("proxy", { restartPolicy: "Always" })],
    };
    const objects = [...web(), ...workload("Deployment", "shop/web-api", {}, sidecars)];
    const usage = [
      used("web-api-5d-x", 0.3001),
      used("web-api-5d-y", 0.2),
      used("web-api-5d-y", 7.5, "memory"),
    ];
    const { specs, unmeasured } = measuredSpecs(objects, usage);
    const { containers, initContainers } = present(
      specs.get("Deployment/shop/web-api"),
      "a measured workload",
    );
    expect(
      [...containers, ...initContainers].map(({ resources: { requests, limits } }) =>
        [requests.cpu, requests.memory, limits.cpu]
          .map((amount) => (amount === undefined ? "-" : formatQuantity(amount)))
          .join(" "),
      ),
    ).toEqual(["301m 8 1", "0 0 1", "100m 1k 1", "0 0 1"]);
    expect(unmeasured).toEqual(["shop/web"]);
  });

  it("must belong to exactly one workload", () => {
    const objects = [...web(), ...workload("Deployment", "test/web", {})];
    for (const pod of ["web-1", "api-1"]) {
      expect(() => measuredSpecs(objects, [used(pod, 1)])).toThrow(pod);
      expect(() => measuredSpecs(objects, [used(pod, 1)])).toThrowErrorMatchingSnapshot(pod);
    }
    expect([...measuredSpecs(objects, [used("web-1", 1, "cpu", "test")]).specs.keys()]).toEqual([
      "Deployment/test/web",
    ]);
  });
});

describe("a workload without its rules", () => {
  const term = { topologyKey: "zone", labelSelector: {} };
  const required = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
  const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [] };
  const spread = (...all: string[]) => ({
    topologySpreadConstraints: all.map((whenUnsatisfiable) => ({ ...term, maxSkew: 1, whenUnsatisfiable })),
  });

  it.each([
    [{ affinity: { podAffinity: required } }, []],
    [{ affinity: { podAntiAffinity: required, nodeAffinity } }, ["nodeAffinity"]],
    [spread("ScheduleAnyway", "DoNotSchedule"), ["ScheduleAnyway", "ScheduleAnyway"]],
    [spread("ScheduleAnyway"), undefined],
    [{}, undefined],
  ])("keeps of %j only %j", (pod, expected) => {
    const other = workload("Deployment", "test/web", {}, spread("DoNotSchedule"));
    const [relaxed, untouched] = withoutRules([...web(1, pod), ...other], "shop/web") ?? [];
    const spec = relaxed && podSpecOf(relaxed);
    expect(
      spec && [
        ...Object.keys(spec.affinity ?? {}),
        ...spec.topologySpreadConstraints.map((one) => one.whenUnsatisfiable),
      ],
    ).toEqual(expected);
    expect(untouched).toBe(expected && other[0]);
  });
});

describe("a projection of growth", () => {
  const objects = [...web(), ...DB, ...DNS, ...AGENT, ...workload("Deployment", "test/web", {})];
  const projected = (options: PlanOptions) => projectionOf(options, objects, () => {});

  it("compounds the most specific rate, and leaves kube-system alone", () => {
    const projection = present(
      projected({ growth: 0.5, growthOf: { shop: 1, "shop/db": 2 } }),
      "a projection",
    );
    expect(objects.filter(isWorkload).map((one) => factorsFor(projection, one)?.[2])).toEqual([
      4,
      9,
      undefined,
      2.25,
      2.25,
    ]);
    expect(projection.factors.get("load")).toHaveLength(121);
    expect(projected({})).toBeUndefined();
  });

  it.each([
    ["30d", 1],
    ["31 days", 2],
    ["4w", 1],
    ["5w", 2],
    ["3mo", 3],
  ])("rounds a lead time of %s up to %d months", (leadTime, leadMonths) => {
    expect(projected({ growth: 0.1, months: 120, leadTime, start: "2027-02" })).toMatchObject({
      months: 120,
      leadMonths,
      start: 12 * 2027 + 1,
    });
  });

  it.each<[PlanOptions, string]>([
    [{ months: 1 }, "--months:"],
    [{ growth: 0, months: 0 }, "from 1 to 120, got 0"],
    [{ growth: 0, months: 121 }, "from 1 to 120, got 121"],
    [{ growth: 0, months: 1.5 }, "from 1 to 120, got 1.5"],
    [{ growth: 0, start: "2027-01" }, "--months"],
    [{ growth: 0, leadTime: "1w" }, "--months"],
    [{ growth: 0, months: 1, start: "January" }, "--start:"],
    [{ growth: 0, months: 1, leadTime: "2m" }, "--lead-time:"],
    [{ growthOf: { logs: 0.1 } }, "DaemonSet"],
    [{ growth: 0, growthOf: { load: 0.1 } }, "got both"],
  ])("refuses %j", (options, value) => {
    expect(() => projected(options)).toThrow(value);
    expect(() => projected(options)).toThrowErrorMatchingSnapshot();
  });
});
