/** Runs the generated damaged-data.yaml. Unless a test edits them, it takes 25m to decide and 30m to restore. */
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { present } from "../../../src/base/assert.ts";
import { outcomeOfStep } from "../../../src/base/metrics/runbooks.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import {
  BY_PLUGIN,
  cluster,
  objectStore,
  plugin,
  scheduled,
} from "../../products/cloudnativepg/manifests.ts";
import { service, workload } from "./fixtures.ts";
import { studyOf, THREE_CENTRES, tableWith } from "./generated-study.ts";

const FILE = "damaged-data.yaml";
const SMALL_TABLE = "name,replicas,cpu,memory\nweb,1,1,1Gi\n";
const [MINUTE, HOUR] = [60, 3600];

type Edits = Readonly<Record<string, string>>;

function opened({ inputs, files, text: base }: ReturnType<typeof studyOf>, edits: Edits = {}) {
  const written = present(
    files.find(({ path }) => path === FILE),
    "the study has the file",
  ).text;
  const text = Object.entries({ "horizon: 1d": "horizon: 70m", ...edits }).reduce((edited, [from, to]) => {
    expect(edited).toContain(from);
    return edited.replaceAll(from, to);
  }, written);
  // The load model takes most of a run's time, and decides nothing here.
  const unloaded = { path: "scenario.yaml", text: base.replace(/ +load:\n.*\n/, "") };
  const from = withTexts(NO_FILES, "", [...inputs, ...files, unloaded, { path: FILE, text }]);
  const { compiled, problems } = loadScenario(FILE, from);
  expect(
    problems
      .list()
      .filter(({ file }) => file === FILE)
      .map(formatProblem),
  ).toEqual([]);
  const { model, policies, assumptions = [] } = present(compiled, "the file compiles");
  const run = (failure: string) => {
    const index = model.failures.findIndex(({ name }) => name === failure);
    const { metrics, runbooks = [] } = simulate(model, present(policies[0], "a policy"), index);
    const worst = (metric: string): number =>
      Math.max(
        ...metrics.flatMap((row) => (row.metric !== metric ? [] : row.censored ? Infinity : row.value)),
      );
    return {
      rto: worst("rto"),
      rpo: worst("rpo"),
      steps: runbooks.flatMap(({ actor, steps }) =>
        steps.map((step) => `${actor} ${step.kind} ${outcomeOfStep(step)}`),
      ),
    };
  };
  const placeholders = assumptions.filter(({ isPlaceholder, file }) => isPlaceholder && file === FILE);
  return {
    spec: parse(text).spec,
    model,
    assumptions,
    placeholders: placeholders.map(({ text }) => text),
    run,
  };
}

/** The store is promoted, and its users find it, within a minute or two. */
function expectRestore(
  { rto, rpo }: { rto: number; rpo: number },
  rtoSeconds: number,
  rpoSeconds: number,
): void {
  expect(rto).toBeGreaterThanOrEqual(rtoSeconds);
  expect(rto).toBeLessThan(rtoSeconds + 3 * MINUTE);
  expect(rpo).toBe(rpoSeconds);
}

describe("A study of Patroni, Kafka and a cache", () => {
  const study = studyOf(THREE_CENTRES, tableWith("patroni", "kafka", "redis-sentinel"));
  const nightly = {
    "horizon: 70m": "horizon: 4h",
    "every: 1h, restore: 30m": "every: 24h, restore: 3h",
    "after: 25m": "after: 30m",
    "&notice 15m": "&notice 20m",
  };

  it("is back after the decision and the restore, and loses the unnoticed time and a day", () => {
    const result = opened(study, nightly).run("wrong-delete");
    expectRestore(result, 3.5 * HOUR, 24 * HOUR + 20 * MINUTE);
    expect(result.steps).toEqual(
      ["restoreData", "relaxReplication", "rebuildReplica", "restoreReplication"].map(
        (kind) => `restore ${kind} acted`,
      ),
    );
  });

  it("loses everything to ransomware until the user says that the backup is protected", () => {
    expect(opened(study).run("ransomware")).toMatchObject({ rto: Infinity, rpo: Infinity });
    const { run } = opened(study, { "protected: false": "protected: true" });
    expectRestore(run("ransomware"), 55 * MINUTE, 75 * MINUTE);
  });

  it("has only its own objectives, and a placeholder for each invented value", () => {
    const { spec, placeholders, assumptions } = opened(study);
    expect(spec.objectives).toMatchObject([{ $patch: "replace" }, { atMost: "6h" }, { atMost: "2h" }]);
    expect(placeholders).toHaveLength(9);
    expect(opened(study, nightly).placeholders).toHaveLength(5);
    expect(assumptions.find(({ field }) => field === "failures")).toMatchObject({
      decidesResult: true,
      text: expect.stringContaining("kafka"),
    });
  });

  it("can extend the design with a standby cluster instead", () => {
    const { run } = opened(study, { "extends: scenario.yaml": "extends: standby.yaml" });
    expectRestore(run("wrong-delete"), 55 * MINUTE, 75 * MINUTE);
  });
});

it.each([[[]], [["redis-sentinel"]]])("a study with the stores %j has no such file", (profiles) => {
  const { files, text } = studyOf(THREE_CENTRES, tableWith(...profiles));
  expect(files.map(({ path }) => path)).not.toContain(FILE);
  expect(text).not.toContain(FILE);
});

it("a wrong DELETE in one of several stores restores only that one", () => {
  const { run } = opened(studyOf("main=a dr=b", tableWith("mongodb", "galera")), {
    "protected: false": "protected: true",
  });
  expect(run("wrong-delete-galera").steps).toEqual(["restore-galera restoreData acted"]);
  const all = run("ransomware");
  expect(all.steps).toHaveLength(2);
  expectRestore(all, 55 * MINUTE, 75 * MINUTE);
});

it("Kafka alone has no documented restore, and loses all its data", () => {
  const { run } = opened(studyOf("dc=dc", tableWith("kafka")));
  expect(run("wrong-delete")).toEqual({ rto: Infinity, rpo: Infinity, steps: [] });
});

it("a store keeps the backup that the study gives it", () => {
  const { spec, run } = opened(studyOf("main=a dr=b", tableWith("nats")));
  expect(spec.data[0].backup).toEqual({ retention: "10d", protected: false });
  expectRestore(run("wrong-delete"), 55 * MINUTE, 75 * MINUTE);
});

it("a database with one pod is restored in that pod", () => {
  const volumeMounts = [{ name: "data", mountPath: "/var/lib/mysql" }];
  const containers = [{ name: "mysql", image: "mysql", volumeMounts }];
  const store = workload("StatefulSet", "mysql", 1, { containers });
  const claim = {
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const withClaim = { ...store, spec: { ...(store.spec as object), volumeClaimTemplates: [claim] } };
  const { run } = opened(studyOf(THREE_CENTRES, SMALL_TABLE, [withClaim, service("mysql", "mysql")]));
  expectRestore(run("wrong-delete"), 55 * MINUTE, 75 * MINUTE);
});

it("a managed database is restored too", () => {
  const env = [{ name: "DB", value: "orders.abc.eu-west-1.rds.amazonaws.com" }];
  const containers = [{ name: "main", image: "app:1", env, readinessProbe: { tcpSocket: { port: 80 } } }];
  const objects = [workload("Deployment", "api", 2, { containers }), service("api", "api")];
  const { run } = opened(studyOf(THREE_CENTRES, "", objects));
  expectRestore(run("wrong-delete"), 55 * MINUTE, 75 * MINUTE);
});

it("CloudNativePG's resources give the interval, the retention, the log and the delayed replica", () => {
  const resource = (kind: string, name: string, spec: object) => ({
    apiVersion: "postgresql.cnpg.io/v1",
    kind,
    metadata: { name },
    spec,
  });
  const storage = { size: "1Gi" };
  const backup = { retentionPolicy: "2w", barmanObjectStore: { destinationPath: "s3://backups" } };
  const { spec, placeholders, run } = opened(
    studyOf(THREE_CENTRES, SMALL_TABLE, [
      resource("Cluster", "db", { instances: 3, storage, backup }),
      resource("ScheduledBackup", "nightly", { schedule: "0 0 2 * * *", cluster: { name: "db" } }),
      resource("Cluster", "late", {
        instances: 1,
        storage,
        replica: { enabled: true, source: "db", minApplyDelay: "8h" },
        externalClusters: [{ name: "db", connectionParameters: { host: "db-rw" } }],
      }),
    ]),
  );
  expect(spec.data).toMatchObject([
    {
      backup: { every: "1d", retention: "14d", pointInTime: { archiveEvery: "5m" } },
      delayedReplica: { delay: "8h", restore: "10m" },
    },
  ]);
  expect(placeholders.filter((text) => /every|kept/.test(text))).toEqual([]);
  expectRestore(run("wrong-delete"), 35 * MINUTE, 15 * MINUTE);
});

it("a study says once, beside the verdict, that CloudNativePG schedules no backup", () => {
  const { assumptions } = opened(studyOf(THREE_CENTRES, SMALL_TABLE, [cluster({ instances: 3 })]));
  expect(assumptions.filter(({ text }) => /schedule.*backup/i.test(text))).toMatchObject([
    { decidesResult: true },
  ]);
});

it("init does not call the resources ignored from which it takes the backup", () => {
  const objects = [cluster(plugin()), objectStore("3d"), scheduled("@daily", BY_PLUGIN)];
  const { warnings } = studyOf(THREE_CENTRES, SMALL_TABLE, objects);
  expect(warnings.join()).not.toMatch(/ScheduledBackup|ObjectStore/);
});
