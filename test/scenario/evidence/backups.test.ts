import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { DAY, HOUR, MINUTE } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { stubOf } from "../../../src/kube/read/reduce/reduce.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { company } from "../../outages/company.ts";
import {
  BY_PLUGIN,
  barman,
  cluster,
  delayed,
  objectStore,
  plugin,
  scheduled,
  streams,
} from "../../products/cloudnativepg/manifests.ts";
import { object } from "./objects.ts";

const DB = "statefulset/default/db";
const CLASS = {
  ...object("storage.k8s.io/v1", "StorageClass", "disks", {
    provisioner: "ebs.csi.aws.com",
    volumeBindingMode: "WaitForFirstConsumer",
  }),
  metadata: { name: "disks", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
};
const NIGHTLY = scheduled("0 0 2 * * *");
const STRAY = scheduled("@daily", { cluster: { name: "old" } }, "stray");
const SHOWN = [cluster(barman("7d")), NIGHTLY];
const BACKUP = { every: "24h", in: "c", restore: "1m" };
const LOG = { archiveEvery: "5m", replay: "0s" };
const damage = (fields: object = {}) => ({
  name: "drop",
  kind: "dataDamage",
  scope: { data: DB },
  at: "2m",
  ...fields,
});

function compiled(objects: readonly object[], item: object, spec: object = {}) {
  const data = [{ of: DB, writes: "10/s", ...item }];
  const usual = { horizon: "3m", controlPlane: { managed: true }, data, failures: [damage()] };
  return company(1, [CLASS, ...objects], { ...usual, ...spec });
}

const backupsOf = ({ model }: ReturnType<typeof compiled>) => model.applications?.[0]?.recovery?.backups;
const warningsOf = ({ unmodelled = [] }: ReturnType<typeof compiled>) =>
  unmodelled.map(({ message }) => message);

function rpoOf({ model, policies }: ReturnType<typeof compiled>) {
  const { metrics } = simulate(model, present(policies[0], "a policy"), 0);
  const { value, censored } = present(
    metrics.find(({ metric, of }) => metric === "rpo" && of === DB),
    "an RPO",
  );
  return censored ? "all" : value;
}

describe("a backup that CloudNativePG schedules", () => {
  it.each([
    [{ unnoticedFor: "20m" }, 1200],
    [{ unnoticedFor: "1m", destroysBackups: true }, 300],
    [{ unnoticedFor: "10d" }, "all"],
  ])("loses what it would with its retention and log in the scenario, under %j (law 12)", (fields, rpo) => {
    const failures = [damage(fields)];
    const backups = [BACKUP, { ...BACKUP, retention: "7d", pointInTime: LOG }];
    expect(backups.map((backup) => rpoOf(compiled(SHOWN, { backup }, { failures })))).toEqual([rpo, rpo]);
  });

  it("is simulated as the scenario states it under other failures", () => {
    const loss = { kind: "power", scope: { site: "city" }, at: "2m" };
    expect(backupsOf(compiled(SHOWN, { backup: BACKUP }, { failures: [loss] }))).toEqual([
      { everyUs: DAY, centres: [2], restoreUs: MINUTE },
    ]);
    const inA = cluster({
      ...barman("7d"),
      affinity: { nodeSelector: { "topology.kubernetes.io/zone": "a" } },
    });
    const failures = [{ ...loss, scope: { centre: "a" } }, damage({ at: "1h" })];
    expect(rpoOf(compiled([inA, NIGHTLY], { backup: BACKUP }, { failures }))).toBe(DAY / 1e6);
  });

  it("completes only the stated backup with its interval", () => {
    const weekly = { ...BACKUP, every: "7d" };
    const retentionsOf = (backup: object) =>
      backupsOf(compiled(SHOWN, { backup }))?.map(({ retentionUs }) => retentionUs);
    expect(retentionsOf([weekly, BACKUP])).toEqual([undefined, 7 * DAY]);
    expect(retentionsOf(weekly)).toEqual([undefined]);
  });

  it("leaves no doubt about a further backup that is kept for longer, once both are listed", () => {
    const tape = { ...BACKUP, every: "7d", retention: "90d" };
    const warningsWith = (backup: object) => warningsOf(compiled(SHOWN, { backup }));
    expect(warningsWith([tape, { ...BACKUP, every: "2d" }])).toEqual([expect.stringContaining("list both")]);
    expect(warningsWith([tape, BACKUP])).toEqual([]);
    expect(warningsWith({ ...tape, retention: "7d" })).toEqual([]);
  });

  it("is asked for if the scenario has no copy", () => {
    expect(() => compiled(SHOWN, {})).toThrow("backup: { every: 1d, in: CENTRE, restore: DURATION }");
  });

  it.each([
    [SHOWN, { every: "1h" }, "makes it 1d"],
    [SHOWN, { retention: "30d" }, "makes it 7d"],
    [[cluster(barman("7d")), scheduled("0 2 * * *")], { retention: "30d" }, "set every to 1h"],
    [SHOWN, { every: "2d", pointInTime: { ...LOG, archiveEvery: "1m" } }, "set every to 1d"],
    [SHOWN, { pointInTime: { ...LOG, archiveEvery: "1m" } }, "makes it 5m"],
    [[cluster(barman()), scheduled("@daily", { suspend: true })], {}, "is suspended"],
    [
      [cluster(plugin({ isWALArchiver: false })), scheduled("@daily", BY_PLUGIN)],
      { pointInTime: LOG },
      "archives no log",
    ],
    [[cluster(barman()), STRAY], {}, "names Cluster default/old"],
    [[cluster()], { pointInTime: LOG }, "archives no log"],
  ])(
    "qualifies the verdict if the scenario states a better one, and asks about the damage (%#)",
    (objects, fields, text) => {
      const item = { backup: { ...BACKUP, ...fields } };
      expect(warningsOf(compiled(objects, item))).toEqual([expect.stringContaining(text)]);
      const objectives = [{ metric: "rpo", of: DB, atMost: "1h", under: "anyNode" }];
      expect(warningsOf(compiled(objects, item, { objectives }))).toEqual([]);
    },
  );

  it("is missed under any failure if a runbook restores it, unless another schedule takes it", () => {
    const actors = [{ name: "restore", at: "150s", do: [{ restoreData: { of: DB, in: "c" } }] }];
    const failures = [{ kind: "power", scope: { centre: "a" }, at: "2m" }];
    const warningsWith = (objects: readonly object[], spec: object) =>
      warningsOf(compiled([cluster(barman()), ...objects], { backup: BACKUP }, { failures, ...spec }));
    expect(warningsWith([STRAY], { actors })).toEqual([expect.stringContaining("default/old")]);
    expect(warningsWith([STRAY], {})).toEqual([]);
    expect(warningsWith([STRAY, NIGHTLY], { actors })).toEqual([]);
    expect(warningsWith([STRAY, cluster(barman(), "old")], { actors })).toEqual([]);
  });

  it("is an assumption if there is none, and the scenario asks about the damage", () => {
    const deciding = (objects: readonly object[], spec?: object) => {
      const scenario = compiled(objects, { backup: { ...BACKUP, pointInTime: LOG } }, spec);
      expect(warningsOf(scenario)).toEqual([]);
      return scenario.assumptions?.filter(({ text, decidesResult }) => decidesResult && /backup/.test(text));
    };
    const objectives = [{ metric: "rpo", of: DB, atMost: "1h", under: "anyNode" }];
    expect(deciding([cluster(barman())])).toHaveLength(1);
    expect(deciding([cluster(barman())], { objectives })).toEqual([]);
    expect(deciding(SHOWN)).toEqual([]);
  });

  it("leaves no warning about the plugin's ObjectStore or a delayed replica cluster", () => {
    const objects = [
      cluster(plugin()),
      objectStore("2w"),
      scheduled("@daily", BY_PLUGIN),
      delayed("8h", streams("db-rw")),
    ];
    const withDelay = (delay: string) =>
      compiled(objects, {
        backup: { ...BACKUP, retention: "7d" },
        delayedReplica: { in: "b", delay, restore: "1m" },
      });
    expect(warningsOf(withDelay("8h"))).toEqual([]);
    expect(warningsOf(withDelay("9h"))).toEqual([expect.stringContaining("makes it 8h")]);
    expect(withDelay("9h").model.applications?.[0]?.recovery?.delayedReplica?.delayUs).toBe(9 * HOUR);
  });

  it.each(["30min", "1d"])("doubts a delayed replica whose minApplyDelay is %s", (written) => {
    const delayedReplica = { in: "b", delay: "30m", restore: "1m" };
    const scenario = compiled([cluster(), delayed(written, streams("db-rw"))], { delayedReplica });
    expect(warningsOf(scenario)).toEqual([expect.stringContaining("minApplyDelay is not simulated")]);
  });
});

it.each([
  ["with", [damage()]],
  ["without", []],
])("an ObjectStore qualifies the verdict only if it sizes the sidecar, %s damaged data", (_, failures) => {
  const warningsWith = (store: object) =>
    warningsOf(compiled([cluster(plugin()), store], { backup: BACKUP }, { failures }));
  const sized = (resources: object) => objectStore("2w", { instanceSidecarConfiguration: { resources } });
  expect(warningsWith(sized({}))).toEqual([]);
  expect(warningsWith(stubOf(sized({ requests: { cpu: "1" } }), KNOWN_PRODUCTS))).toEqual([
    expect.stringContaining("sidecar"),
  ]);
});
