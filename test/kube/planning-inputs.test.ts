/** Tests the readers of measured use, exported rates and node groups. */

import { describe, expect, it } from "vitest";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { NodeGroupReader } from "../../src/kube/read/node-groups.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { readRateSeries } from "../../src/kube/read/rate-series.ts";
import { readUsage } from "../../src/kube/read/usage.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";

describe("measured use", () => {
  it.each([
    "NAMESPACE POD NAME CPU(cores) MEMORY(bytes)\r\nshop web-0 a 125m 1Mi\r\nshop web-0 b 125m 1Mi\r\n",
    '{"items":[{"metadata":{"name":"web-0","namespace":"shop"},"containers":[{"name":"a","usage":{"cpu":"250000000n","memory":"1Ki"}}]}]}',
    '{"data":{"result":[{"metric":{"namespace":"shop","pod":"web-0"},"values":[[1,"0.25"],[2,"0.1"]]}]}}',
    "\uFEFFTime;shop/web-0\n2026-03-02 08:00:00;0,25\n2026-03-02 08:01:00;\n",
  ])("is read from %j", (text) => {
    const problems = new Problems();
    const cpu = { namespace: "shop", pod: "web-0", resource: "cpu", amount: 0.25 };
    expect(readUsage(text, "use", problems)).toContainEqual(expect.objectContaining(cpu));
    expect(problems.list()).toEqual([]);
  });

  const matrix = (...series: [container: string, values: string][]): string =>
    `{"data":{"result":[${series.map(([container, values]) => `{"metric":{"pod":"p","container":"${container}"},"values":${values}}`)}]}}`;

  it.each([
    [
      "adds the containers of one instant",
      matrix(["a", '[[1,"3"],[2,"1"]]'], ["b", '[[2,"4"],[1,"1"]]']),
      [4, 5],
      7,
    ],
    [
      "does not add a pod to its containers",
      matrix(["", '[[1,"3"]]'], ["a", '[[1,"1"]]'], ["b", '[[1,"1"]]']),
      [3],
      3,
    ],
    [
      "counts a restarted container once",
      matrix(["a", '[[1,"1"],[2,"2"]]'], ["a", '[[2,"1"],[3,"1"]]']),
      [1, 2, 1],
      2,
    ],
    ["leaves out NaN", matrix(["a", '[[1,"NaN"],[2,"2"]]']), [2], 2],
    ["accepts a spreadsheet's day numbers", "Time,p\n46083,1\n46083.5,2\n", [1, 2], 2],
    ["leaves out an empty cell", "Time,p\n1772438400,\n1772438460,2\n", [2], 2],
    [
      "takes each run of kubectl top as an instant",
      "POD NAME CPU(cores) MEMORY(bytes)\np a 1 1Mi\np b 2 1Mi\np a 3 1Mi\np b 1 1Mi",
      [3, 4],
      5,
    ],
  ])("%s", (_, text, samples, amount) => {
    expect(readUsage(text, "use", new Problems())[0]).toMatchObject({ resource: "cpu", samples, amount });
  });
});

it("reads a Grafana export as rates from its first row on", () => {
  const text = "Time,rate\n1772438400000,40 req/s\n1772438460000,\n1772438520000,1.5K req/s\n";
  expect(readRateSeries(text, "r.csv", new Problems())).toEqual([
    { seconds: 0, rate: 40 },
    { seconds: 120, rate: 1500 },
  ]);
});

it("reads the node groups of eksctl and Cluster API", () => {
  const text = `apiVersion: eksctl.io/v1alpha5
kind: ClusterConfig
metadata: { name: c, region: us-west-2 }
nodeGroups: [{ name: plain, taints: { special: "true:NoSchedule" } }]
---
apiVersion: cluster.x-k8s.io/v1beta1
kind: MachineDeployment
metadata: { name: md }
spec: { replicas: 4, template: { spec: { failureDomain: z, infrastructureRef: { kind: AWSMachineTemplate, name: t } } } }
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: AWSMachineTemplate
metadata: { name: t }
spec: { template: { spec: { instanceType: c6i.xlarge } } }
`;
  const [problems, nodeGroups] = [new Problems(), new NodeGroupReader()];
  readManifests(readYaml(text, "c.yaml", problems), problems, { products: KNOWN_PRODUCTS, nodeGroups });
  expect(nodeGroups.finish()).toMatchObject([
    { count: 2, instanceType: "m5.large", taints: [{ key: "special", value: "true", effect: "NoSchedule" }] },
    { count: 4, instanceType: "c6i.xlarge", zones: ["z"] },
  ]);
  expect(problems.list()).toEqual([]);
});

describe("the dates of a spreadsheet", () => {
  const table = (...times: string[]): string => `Time,p\n${times.map((time) => `"${time}",1\n`).join("")}`;

  it.each([
    ["11/2/2026 00:00:00", "11/2/2026 1:00:00"],
    ["11/12/2026 23:00", "11/13/2026"],
    ["12/11/2026 23:00", "13/11/2026 0:00"],
    ["11/2/26 11:30 AM", "11/2/26 12:30\u202FPM"],
    ["2.11.26 23:00", "3.11.26 00:00"],
    ["2026/11/2 23:00", "2026-11-03T01:00:00+01:00"],
    ["Nov 2, 2026, 11:00 PM", "Nov 3, 2026, 12:00 AM"],
    ["28-Feb-26 23:00", "1. März 2026 00:00"],
  ])("have an hour between %s and %s", (...times) => {
    expect(readRateSeries(table(...times), "r.csv", new Problems())?.[1]?.seconds).toBe(3600);
  });

  it("may be ambiguous only where that does not change the result", () => {
    const text = table("11/2/2026 23:00", "11/3/2026 00:00");
    const problems = new Problems();
    expect(readUsage(text, "u.csv", problems)[0]?.samples).toEqual([1, 1]);
    readRateSeries(text, "r.csv", problems);
    expect(problems.list()).toMatchObject([{ file: "r.csv", line: 3, value: "11/3/2026 00:00" }]);
  });

  it.each(["13/11/2026 00:00", "11/14/2026 13:00 PM", "soon"])("cannot have %s after 11/13/2026", (time) => {
    const problems = new Problems();
    readUsage(table("11/13/2026", time), "u.csv", problems);
    expect(problems.list()).toMatchObject([{ line: 3, value: time }]);
  });
});
