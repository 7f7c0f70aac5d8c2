/** Deploys every remedy over the unfixed objects, with a real kube-apiserver and a real kustomize. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { valueAt } from "../../../src/base/units/plain-data.ts";
import { decodeText } from "../../../src/base/units/text.ts";
import { kustomizeFiles } from "../../../src/check/fixes/kustomize.ts";
import { writeFiles } from "../../../src/experiments/input/files.ts";
import type { Mapping } from "../../../src/kube/read/operators/manifest.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { WrittenObjects } from "../../../src/remedies/manifests/edits.ts";
import { editInPlace } from "../../../src/remedies/manifests/in-place.ts";
import * as disruptions from "../../../src/remedies/workloads/disruptions.ts";
import * as placement from "../../../src/remedies/workloads/placement.ts";
import * as pods from "../../../src/remedies/workloads/pods.ts";
import * as replicas from "../../../src/remedies/workloads/replicas.ts";
import {
  type ApiServer,
  hasApiServer,
  isOnPath,
  START_TIMEOUT_MS,
  startApiServer,
} from "../../real-api-server.ts";
import {
  application,
  autoscaler,
  budget,
  claim,
  DATA,
  document,
  HOSTNAME,
  ownTerms,
  type Parts,
  stepOf,
  ZONE,
  zoneSpread,
} from "./applications.ts";

const { unpinned: _, ...ofPlacement } = placement;
const REMEDIES = {
  ...disruptions,
  ...ofPlacement,
  ...pods,
  ...replicas,
  preStopSleep: pods.preStopSleep(15),
};

/** Each text has a workload with the given name. */
type Cases = readonly ((name: string) => string)[];

const plain =
  (parts: Parts = {}) =>
  (name: string) =>
    application(name, parts);
const two = (name: string, pod: Mapping = {}) => application(name, { spec: { replicas: 2 }, pod });
const spread = (more: Mapping) => (name: string) =>
  two(name, { topologySpreadConstraints: [zoneSpread(name, more)] });
const rolling = (rollingUpdate: Mapping) => plain({ spec: { replicas: 2, strategy: { rollingUpdate } } });

function mongo(name: string): string {
  const part = (own: string, mode: string): string => {
    const labels = { app: name, part: mode };
    const env = [
      { name: "MONGODB_REPLICA_SET_MODE", value: mode },
      { name: "MONGODB_REPLICA_SET_NAME", value: name },
    ];
    const template = {
      metadata: { labels },
      spec: { containers: [{ name: "db", image: "bitnami/mongodb", env }] },
    };
    return document("apps/v1", "StatefulSet", own, {
      replicas: mode === "arbiter" ? 1 : 2,
      selector: { matchLabels: labels },
      template,
    });
  };
  return part(name, "primary") + part(`${name}-arbiter`, "arbiter");
}

/** The type makes the compiler name a remedy that has no case. */
const CASES: Readonly<Record<keyof typeof REMEDIES, Cases>> = {
  oneAtATime: [two, (name) => two(name) + budget(name, { minAvailable: 2 })],
  // It applies only to the broken pods of a snapshot. present-state.slow.test.ts tests its patch.
  evictUnhealthy: [],
  surgeFirst: [
    plain({ spec: { strategy: { type: "Recreate" } } }),
    rolling({ maxSurge: 0, maxUnavailable: 2 }),
  ],
  replaceOne: [two],
  replaceOneWithoutSurge: [rolling({ maxSurge: 1, maxUnavailable: 0 })],
  stopFirst: [(name) => application(name, { pod: DATA }) + claim(), (name) => two(name, DATA)],
  // kustomize reads a date without quotes as a timestamp.
  preferSpread: [(name) => two(name).replaceAll(/^( +)app: .*$/gm, '$&\n$1model: "2025-03-14"')],
  requireSpread: [
    spread({ whenUnsatisfiable: "ScheduleAnyway", labelSelector: { matchLabels: { typo: "a" } } }),
  ],
  requireSpreadOverNodes: [spread({ topologyKey: HOSTNAME, whenUnsatisfiable: "ScheduleAnyway" })],
  spreadAllMembers: [mongo],
  honorTaints: [spread({})],
  dropMinDomains: [spread({ minDomains: 4 })],
  unpin: [
    (name) => two(name, { nodeName: "node-1", nodeSelector: { [ZONE]: "a", disk: "ssd" } }),
    (name) => two(name, { affinity: { podAffinity: ownTerms(name, HOSTNAME) } }),
  ],
  relaxAntiAffinity: [(name) => two(name, { affinity: { podAntiAffinity: ownTerms(name, ZONE) } })],
  preStopSleep: [
    plain(),
    plain({ container: { lifecycle: undefined }, pod: { terminationGracePeriodSeconds: 5 } }),
  ],
  readinessProbe: [plain({ container: { readinessProbe: undefined } })],
  shorterTolerations: [plain({ pod: { tolerations: [{ key: "gpu", operator: "Exists" }] } })],
  higherPriority: [two],
  secondReplica: [
    plain(),
    (name) => application(name) + autoscaler(name, 6),
    (name) => application(name, { spec: { replicas: undefined } }) + autoscaler(name, 6),
  ],
  thirdReplica: [two],
  oneMoreReplica: [two],
  oddMembers: [
    plain({
      kind: "StatefulSet",
      spec: { replicas: 2 },
      annotations: { "seatrial.dev/application": "majority" },
    }),
  ],
};

const parse = (text: string) => readYaml(text, "app.yaml", new Problems());
const objectsOf = (text: string): Record<string, Mapping> =>
  Object.fromEntries(new WrittenObjects(parse(text)).all().map(({ key, manifest }) => [key, manifest]));

const cases = Object.entries(CASES).flatMap(([remedy, texts]) =>
  texts.map((textOf, index) => {
    const name = `${remedy.toLowerCase()}-${index + 1}`;
    const text = textOf(name);
    return { text, edits: stepOf(REMEDIES[remedy as keyof typeof REMEDIES], text, { name }).edits };
  }),
);
const original = cases.map(({ text }) => text).join("");
const edits = cases.flatMap((one) => one.edits);
const fixed = decodeText(
  present(editInPlace(parse(original), edits, () => Buffer.from(original)).files[0], "it is edited").bytes,
);

describe.skipIf(!hasApiServer)("kube-apiserver", () => {
  let server: ApiServer;
  beforeAll(async () => {
    server = await startApiServer();
  }, START_TIMEOUT_MS);
  afterAll(() => server?.stop());

  async function kubectl(namespace: string, args: readonly string[], text?: string): Promise<string> {
    const { code, stdout, stderr } = await server.kubectl([...args, "--namespace", namespace], text);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    return stdout;
  }

  /** Applies the text, and returns the specs of the edited objects as the server then has them. */
  async function applied(namespace: string, flags: readonly string[], text: string) {
    const items = Object.values(objectsOf(text)).filter(({ kind }) => kind !== "Service");
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    const stored = objectsOf(
      await kubectl(namespace, ["apply", ...flags, "--validate=strict", "-o", "json", "-f", "-"], list),
    );
    return Object.fromEntries(
      edits.map(({ object }) => [object, stored[object.replace("/default/", `/${namespace}/`)]?.spec]),
    );
  }

  it.each([
    // kubectl then computes the same patch from its built-in types, instead of parsing the schema for each object.
    ["client", ["--openapi-patch=false"]],
    ["server", ["--server-side"]],
  ])(
    "takes every remedy with %s-side apply, and then has the same objects as a new installation",
    async (side, flags) => {
      const [running, fresh] = [`${side}-running`, `${side}-fresh`];
      for (const name of [running, fresh]) await kubectl(name, ["create", "namespace", name]);
      const before = await applied(running, flags, original);
      const after = await applied(running, flags, fixed);
      expect(after).toEqual(await applied(fresh, flags, fixed));
      const unchanged = Object.keys(after).filter(
        (key) => JSON.stringify(after[key]) === JSON.stringify(before[key]),
      );
      // A PriorityClass has no spec.
      expect(unchanged).toEqual(["PriorityClass.scheduling.k8s.io/default/serving"]);

      // The autoscaler has scaled up. The next apply must not go below its minimum, or touch a count that it omits.
      const scale = async (name: string) =>
        valueAt(await server.call("GET", `/apis/apps/v1/namespaces/${running}/deployments/${name}`), [
          "spec",
          "replicas",
        ]);
      await kubectl(running, ["scale", "deployment/secondreplica-3", "--replicas=5"]);
      await applied(running, flags, fixed);
      expect([await scale("secondreplica-2"), await scale("secondreplica-3")]).toEqual([2, 5]);
    },
  );
});

describe.skipIf(!isOnPath("kustomize"))("kustomize", () => {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-kustomize-"));
  afterAll(() => rmSync(folder, { recursive: true }));

  function built(text: string, own: typeof edits): Record<string, Mapping> {
    const changes = new WrittenObjects(parse(text)).changes(own);
    const files = kustomizeFiles({ changes, summaries: [] }, { changes: [], summaries: [] }, "out");
    expect(files.filter((file) => file.text.includes("example-credential"))).toEqual([]);
    writeFiles(folder, [...files, { path: "fixes/original.yaml", text }], true);
    return objectsOf(execFileSync("kustomize", ["build", join(folder, "fixes")], { encoding: "utf8" }));
  }

  it("makes the same objects from the patches as --fix does, and reads the edited file unchanged", () => {
    expect(built(original, edits)).toEqual(objectsOf(fixed));
    writeFiles(folder, [
      { path: "edited/app.yaml", text: fixed },
      { path: "edited/kustomization.yaml", text: "resources: [app.yaml]\n" },
    ]);
    expect(
      objectsOf(execFileSync("kustomize", ["build", join(folder, "edited")], { encoding: "utf8" })),
    ).toEqual(objectsOf(fixed));
  });

  it("changes one item of a custom resource's list, without a patch that repeats the others", () => {
    const config = { "xpack.password": "example-credential" };
    const search = (count: number): string =>
      document("elasticsearch.k8s.elastic.co/v1", "Elasticsearch", "logs", {
        nodeSets: [
          { name: "hot", count: 1, config },
          { name: "warm", count, config },
        ],
      });
    const step = stepOf(replicas.secondReplica, search(1), { name: "logs-es-warm" });
    expect(built(search(1), [...step.edits])).toEqual(objectsOf(search(2)));
  });
});
