/** The copies of earlier releases lack `dnsPolicy`, and new copies find Services if their originals do. */

import { describe, expect, it } from "vitest";
import { ANNOTATION_SNAPSHOT_TEMPLATE } from "../../src/kube/api/well-known.ts";
import type { FileSource } from "../../src/kube/read/files.ts";
import { readDocuments } from "../../src/kube/read/json-documents.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { REDUCED_NOTICE, reducedYaml } from "../../src/kube/read/reduce/reduce.ts";
import { templateStamp } from "../../src/kube/read/template-stamp.ts";
import { writeYaml } from "../../src/kube/read/yaml.ts";
import { readManifestYaml } from "../../src/kube/read/yaml-reader.ts";
import { isWorkload } from "../../src/kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { reducedCopy } from "../../src/scenario/init/piped.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { app } from "../outages/company.ts";

const HOST = { hostNetwork: true };
const web = (pod: object) => app("web", 1, { pod })[0] as { spec: { template: object } };
const documentsOf = (text: string) => readManifestYaml(text, "web.yaml", new Problems());
const workloadIn = (text: string) =>
  readManifests(documentsOf(text), new Problems(), { products: KNOWN_PRODUCTS }).find(isWorkload);
const specIn = (text: string) => workloadIn(text)?.template.spec;

describe("an earlier copy of a pod with hostNetwork", () => {
  const yaml = reducedYaml([web(HOST)]);
  const json = JSON.stringify({
    comment: REDUCED_NOTICE,
    apiVersion: "v1",
    kind: "List",
    items: [web(HOST)],
  });

  it.each([
    ["as YAML", yaml],
    ["as JSON", json],
    ["once it is copied again", reducedCopy(documentsOf(yaml))],
  ])("has the cluster's DNS %s", (_, text) => {
    expect(specIn(text)).toMatchObject(HOST);
    expect(specIn(text)?.resolver).toBeUndefined();
  });

  it("has it in JSON that is streamed", () => {
    const from = { readChunks: () => [new TextEncoder().encode(json)] } as unknown as FileSource;
    const documents = readDocuments("web.json", from, new Problems(), 1);
    const workloads = readManifests(documents, new Problems(), { products: KNOWN_PRODUCTS }).filter(
      isWorkload,
    );
    expect(workloads.map(({ template }) => template.spec.resolver)).toEqual([undefined]);
  });

  it("does not count as edited since the snapshot", () => {
    const annotations = { [ANNOTATION_SNAPSHOT_TEMPLATE]: templateStamp(web(HOST).spec.template) };
    const read = workloadIn(reducedYaml([{ ...web(HOST), metadata: { name: "web", annotations } }]));
    expect(read?.metadata.annotations[ANNOTATION_SNAPSHOT_TEMPLATE]).toMatch(/^fnv-/);
  });

  it.each([
    ["# Is it enough?\n#\n# Written by seatrial plan.\n", undefined],
    ["# Written by Seatrial.\n", undefined],
    ["# Written by us.\n", "noClusterDns"],
  ])("in a scenario that starts with %j gives the cause %s", (header, cause) => {
    const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi" } }];
    const spec = {
      horizon: "2m",
      topology: { sites: [{ name: "city", centres: [{ name: "a", nodePools }] }] },
      workload: {
        objects: [...app("web", 1, { pod: HOST }), ...app("api", 1)],
        defaultTraffic: { rate: "1/s" },
        calls: [{ from: "deployment/default/web", to: "default/api" }],
      },
    };
    const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "a" }, spec };
    const { model } = compiledOf(header + writeYaml(scenario));
    expect(model.discovery?.calls.map(({ unfound }) => unfound?.cause)).toEqual([cause]);
  });
});

describe("a new copy", () => {
  const hostAliases = [{ ip: "10.1.2.3", hostnames: ["api.default", "db.secret.example"] }];

  it.each([HOST, { ...HOST, hostAliases }, { dnsPolicy: "Default", hostAliases }])(
    "of %j has the resolver of its original, without addresses and domains",
    (pod) => {
      const original = writeYaml(web(pod));
      const copy = reducedCopy(documentsOf(original));
      expect(specIn(original)?.resolver).toBeDefined();
      expect(specIn(copy)?.resolver).toEqual(specIn(original)?.resolver);
      expect(copy).not.toMatch(/secret|10\.1\.2\.3/);
    },
  );
});
