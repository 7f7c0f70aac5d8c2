/** Derives the parts of an outage study from hand-made stores. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import type { ClusterFacts } from "../../../src/scenario/init/facts.ts";
import { actors, runbookUs, runbookWarnings } from "../../../src/scenario/init/study/actors.ts";
import { etcdAlternatives } from "../../../src/scenario/init/study/alternatives.ts";
import { objectives } from "../../../src/scenario/init/study/questions.ts";
import { studyRunbooks } from "../../../src/scenario/init/study/recovery.ts";
import type { Site } from "../../../src/scenario/init/study/sites.ts";
import {
  type Store,
  statelessRows,
  storeData,
  storeRules,
  studyStores,
} from "../../../src/scenario/init/study/stores.ts";
import { constant, DB, modelWith, type Partly, partly } from "../../hand-made.ts";

/** "ab c" has the site AB with the centres a and b, and the site C with c. */
function sitesOf(shape: string): Site[] {
  return shape.split(" ").map((name) => ({ name: name.toUpperCase(), centres: [...name] }));
}

function store(application: Partly<Store["application"]>, fields: Partly<Store> = {}): Store {
  const members = [{ role: "member", replicas: fields.replicas ?? 3 } as const];
  const confirmations = fields.replication?.mode === "sync" ? 1 : 0;
  const replication = { confirmations, timeoutUs: Infinity, promoteAsync: true };
  return partly<Store>({
    of: DB,
    replicas: 3,
    replication: { mode: "async" },
    mayHaveBackup: true,
    application: {
      name: fields.of ?? DB,
      members,
      replication,
      primaryIn: [],
      procedures: {},
      ...application,
    },
    ...fields,
  });
}

function runbooks(shape: string, ...stores: Store[]) {
  const sites = sitesOf(shape);
  const centres = sites.flatMap((site, index) => site.centres.map((name) => ({ name, site: index })));
  const topology = partly<Model["topology"]>({
    sites: sites.map(({ name }) => ({ name })),
    centres: centres.map((centre, id) => ({ ...centre, id })),
    links: [],
  });
  return studyRunbooks(modelWith({ topology }), sites, stores);
}

const STEP = { requires: [] };
const OPERATED = {
  serves: "primary",
  election: "operator",
  stepDownUs: constant(0),
  procedures: { promoteReplica: STEP, relaxReplication: STEP },
} as const;
const FORCED = { serves: "quorum", procedures: { forceQuorum: STEP } } as const;
const RESTORED = { serves: "majority", procedures: { restoreData: { membership: "reset" } } } as const;
const SYNC = { replication: { mode: "sync" } } as const;

describe("The runbooks of a study", () => {
  it("cover each site and centre that leaves a successor, the nearest first", () => {
    expect(runbooks("ab c").map(({ loss, survivor }) => `${loss.location} > ${survivor}`)).toEqual([
      "AB > C",
      "a > b",
      "b > a",
      "C > AB",
    ]);
    expect(runbooks("a")).toEqual([]);
  });

  it.each<[string, string, Store, string[]]>([
    ["a single replica", "ab c", store(FORCED, { replicas: 1 }), []],
    ["an operator that keeps its etcd", "abc", store(OPERATED, SYNC), []],
    ["an operator that loses its etcd", "ab c", store(OPERATED), ["AB: promoteReplica"]],
    ["synchronous writes", "ab c", store(OPERATED, SYNC), ["AB: promoteReplica relaxReplication"]],
    [
      "a synchronous pair",
      "ab",
      store(OPERATED, { ...SYNC, replicas: 2 }),
      ["a: promoteReplica relaxReplication", "b: relaxReplication"],
    ],
    [
      "a confirming replica that may be lost too",
      "abc",
      store(OPERATED, { ...SYNC, replicas: 4 }),
      ["a: promoteReplica"],
    ],
    ["replicas that confirm nothing", "abc", store(OPERATED, { replicas: 4 }), []],
    ["no election", "abc", store({ ...OPERATED, election: "none" }), ["a: promoteReplica"]],
    ["no election and no procedure", "abc", store({ serves: "primary", election: "none" }), ["a: stuck"]],
    ["members that elect", "ab c", store({ ...OPERATED, election: "members" }), ["AB: promoteReplica"]],
    ["members that keep their quorum", "ab c", store({ ...OPERATED, election: "members", quorum: 1 }), []],
    ["a quorum that can be forced", "ab", store(FORCED), ["a: forceQuorum", "b: forceQuorum"]],
    [
      "a backup, if the main centre may keep the quorum",
      "ab",
      store(RESTORED),
      ["a: restoreData", "b: stuck"],
    ],
    [
      "a backup that is lost with its centre",
      "ab",
      store(RESTORED, { replicas: 4 }),
      ["a: restoreData", "b: stuck"],
    ],
    ["a backup, but no log of writes", "ab c", store({ ...RESTORED, serves: "quorum" }), ["AB: stuck"]],
  ])("handle a store with %s in %s", (_, shape, one, expected) => {
    const outlines = runbooks(shape, one).flatMap(({ loss, steps, stuck }) => {
      const words = [
        ...steps.flatMap((step) => (step.fence || step.forceNewCluster ? [] : Object.keys(step)[0])),
        ...stuck.map(() => "stuck"),
      ];
      return words.length === 0 ? [] : `${loss.location}: ${words.join(" ")}`;
    });
    expect(outlines).toEqual(expected);
  });

  const all = runbooks(
    "ab c",
    store(RESTORED, { of: "queue" }),
    store(OPERATED, { of: "pair", replicas: 2 }),
    store(FORCED),
  );

  it("fence first, promote sparse stores late, and restore last", () => {
    expect(all[0]?.steps).toEqual([
      ...["etcd", DB, "pair", "queue"].map((of) => ({ fence: { of, in: "AB" }, duration: "1m" })),
      { forceNewCluster: "etcd-c-0", duration: "12m" },
      { forceQuorum: { of: DB, in: "C" }, duration: "4m" },
      { promoteReplica: { of: "pair", in: "C" }, duration: "4m" },
      { restoreData: { of: "queue", in: "C" } },
    ]);
    expect(all.map(runbookUs)).toEqual([(25 + 4 * 1 + 12 + 4 + 4 + 30) * MINUTE, 0, 0, 0]);
  });

  it("mark each time once, and share it through an anchor", () => {
    const { comments = {}, formats, assumptions } = actors(all);
    expect(Object.keys(comments)).toEqual([
      "actors",
      "actors[0].do[8]",
      "actors[0].after",
      "actors[0].do[0]",
      "actors[0].do[4]",
      "actors[0].do[5]",
    ]);
    expect(formats).toEqual({
      "actors[0].do[7]": { notes: [] },
      ...Object.fromEntries(
        [0, 1, 2, 3].map((nth) => [`actors[0].do[${nth}].duration`, { anchor: "fence" }]),
      ),
      "actors[0].when": { isOneLine: true },
      "actors[0].do[5].duration": { anchor: "promote" },
      "actors[0].do[6].duration": { anchor: "promote" },
    });
    expect(assumptions?.at(-1)?.field).toBe("actors[].do[promoteReplica].duration");
    const two = actors(runbooks("ab", store(FORCED)));
    expect(two.formats?.["actors[1].after"]).toEqual({ anchor: "decide" });
    expect(two.assumptions?.at(-1)?.field).toBe("actors[].do[forceQuorum].duration");
    expect(actors(runbooks("abc"))).toEqual({});
  });

  it.each([
    [/forceQuorum: .* duration: 4m/, [store({ serves: "quorum" })]],
    [/promoteReplica: .* duration: \*promote/, [store({ serves: "primary" }), store(FORCED)]],
    [
      /no replica/,
      [
        store({
          ...OPERATED,
          members: [
            { role: "member", replicas: 1 },
            { role: "replica", replicas: 2 },
          ],
        }),
      ],
    ],
    [/takes over\.$/, [store({ serves: "quorum", shards: {} })]],
  ])("end their note on a store without a procedure with %s", (text, stores) => {
    const formats = Object.values(actors(runbooks("ab c", ...stores)).formats ?? {});
    const note = formats.flatMap(({ notes = [] }) => notes).at(-1);
    expect(note).toMatch(text);
    expect(note).toMatchSnapshot();
  });

  it("warn about the stores that they may not recover", () => {
    const stores = [
      store(FORCED, { of: "queue" }),
      store(OPERATED, { replicas: 2 }),
      store({ serves: "quorum" }, { of: "statefulset/shop/log" }),
    ];
    const warnings = runbookWarnings(runbooks("ab c", ...stores), stores);
    expect(warnings).toEqual([expect.stringContaining("2 replicas"), expect.stringContaining("AB")]);
    expect(warnings).toMatchSnapshot();
  });

  it("are deleted from an alternative that lacks their etcd member", () => {
    expect(
      etcdAlternatives({ sites: sitesOf("ab c"), runbooks: all }).map(({ name, patch }) => [
        name,
        patch?.actors,
      ]),
    ).toEqual([
      ["etcd-2-2-1", undefined],
      ["etcd-2-1-0", [{ name: "recover-AB", $patch: "delete" }]],
    ]);
    expect(etcdAlternatives({ sites: sitesOf("ab"), runbooks: [] })).toEqual([]);
  });
});

describe("The stores of a study", () => {
  it.each<[string, number, Partly<Store["application"]>, string | undefined]>([
    ["ab c", 3, {}, "sync"],
    ["a", 3, {}, "sync"],
    ["ab c", 2, {}, "semiSync"],
    ["ab", 3, {}, "semiSync"],
    ["a bc", 3, {}, "async"],
    ["ab c", 3, { isAsyncOnly: true }, "async"],
    ["ab c", 3, { replication: { confirmations: "majority" } }, "majority"],
    ["ab c", 1, {}, undefined],
    ["ab c", 3, { serves: "quorum" }, undefined],
  ])("in %s with %i replicas and %j replicate as %s", (shape, replicas, fields, mode) => {
    const model = modelWith({
      applications: [
        { name: DB, serves: "primary", members: [{ role: "member", replicas }], replication: {}, ...fields },
      ],
    });
    const stores = studyStores(model, partly<ClusterFacts>({ applications: { found: [] } }), sitesOf(shape));
    expect(stores).toMatchObject([{ replicas, isCache: false, replication: mode && { mode, lag: "2s" } }]);
  });

  it("keep their stated rule, and have their primary in the first site", () => {
    const replication = { mode: "sync", lag: "2s" } as const;
    const stores = [
      store(OPERATED),
      store(OPERATED, { of: "other", replication }),
      store(FORCED, { of: "queue", replication: undefined }),
    ];
    const { spec, formats } = storeRules(stores, [{ of: DB, profile: "patroni" }], sitesOf("ab c"));
    expect(spec?.applications?.rules).toEqual([
      { of: DB, profile: "patroni", primaryIn: ["a", "b"], replication: { mode: "async" } },
      { of: "other", primaryIn: ["a", "b"], replication },
    ]);
    expect(formats).toEqual({ "applications.rules[1].replication.lag": { anchor: "lag" } });
    expect(storeRules([], [], sitesOf("a"))).toEqual({});
  });

  it("get writes if they have a log, a backup if a runbook restores them, and a size if it rebuilds them", () => {
    const { spec, assumptions } = storeData(
      [store(RESTORED), store(OPERATED, { of: "redis", isCache: true })],
      [{ restoreData: { of: DB, in: "C" } }, { rebuildReplica: { of: "redis", in: "AB" } }],
    );
    expect(spec?.data).toEqual([
      { of: DB, writes: "100/s", backup: { every: "1h", restore: "30m", in: "C" } },
      { of: "redis", writes: "100/s", cache: true, size: "10GB", copyRate: "1Gbit/s" },
    ]);
    const texts = assumptions?.map(({ text }) => text);
    expect(texts).toEqual(
      ["redis", "100/s", "1Gbit/s", "10GB", "1h", "30m"].map((value) => expect.stringContaining(value)),
    );
    expect(texts).toMatchSnapshot();
    const withoutLog = storeData([store(FORCED)], []);
    expect([withoutLog.spec, withoutLog.assumptions]).toEqual([{}, []]);
    expect(storeData([], []).assumptions).toMatchObject([{ decidesResult: true }]);
  });

  it("are missed with a warning if their row has no profile", () => {
    const cells = { header: { names: ["Class"], columnNames: ["profile"] } };
    const table = [
      { name: "web", mayBeStore: false, storeSigns: 0, cells },
      { name: "api", mayBeStore: true, storeSigns: 1, cells },
      { name: "kafka", mayBeStore: true, storeSigns: 3, cells },
    ];
    expect(statelessRows(partly<ClusterFacts>({ table }))).toEqual([
      expect.stringMatching(/treats kafka and api as.*"Class"/),
    ]);
  });
});

describe("The objectives of a study", () => {
  const centres = ["anyLink", "anyCentre", "anyIsolation"];

  it.each([
    ["a", [["anyNode"]]],
    ["ab", [["anyNode"], centres]],
    ["abc", [["anyNode", ...centres]]],
    ["ab c", [["anyNode", ...centres], [{ site: "AB" }]]],
  ])("in %s apply to the ordinary failures and the disasters %j", (shape, expected) => {
    const { spec } = objectives(sitesOf(shape), [store(FORCED), store(OPERATED, { isCache: true })]);
    expect(spec?.objectives?.map(({ under }) => under)).toEqual(expected);
  });

  it("bound the data loss of a store, and are all placeholders", () => {
    const { spec, comments = {} } = objectives(sitesOf("ab"), [store(FORCED), store(OPERATED)]);
    expect(spec?.objectives?.map(({ metric, atMost }) => `${metric} ${atMost}`)).toEqual([
      "rto 4m",
      "rpo 0s",
      "rto 90m",
      "rpo 45s",
    ]);
    expect(Object.keys(comments)).toEqual([0, 1, 2, 3].map((index) => `objectives[${index}]`));
  });
});
