import { describe, expect, it } from "vitest";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { service, workload } from "./fixtures.ts";
import { studyOf, THREE_CENTRES, tableWith } from "./generated-study.ts";

const FURTHER = ["slow-centre", "way-back", "standby", "cluster-per-centre"];
const STUDY = studyOf(THREE_CENTRES, tableWith("patroni", "kafka", "redis-sentinel"));

function opened({ inputs, files, text }: typeof STUDY, name: string, edit = (written: string) => written) {
  const from = withTexts(NO_FILES, "", [...inputs, ...files, { path: "scenario.yaml", text: edit(text) }]);
  const { scenario, compiled, problems } = loadScenario(`${name}.yaml`, from);
  return {
    spec: scenario?.scenario.spec,
    messages: problems.list().map(formatProblem),
    placeholders: compiled?.assumptions?.flatMap(({ isPlaceholder, text }) => (isPlaceholder ? text : [])),
  };
}

const withOwnValues = (text: string): string =>
  text.replace(/.*REPLACE/g, (line) => line.replace(/(?<=[ "])\d+/g, (number) => `${Number(number) + 1}`));

const EDITED = Object.fromEntries(
  ["scenario", ...FURTHER].map((name) => [name, opened(STUDY, name, withOwnValues)]),
);

describe("The alternatives of a study", () => {
  it.each([
    [THREE_CENTRES, tableWith(), FURTHER],
    ["city=a,b,c", tableWith("mongodb"), ["slow-centre", "cluster-per-centre"]],
    [
      "main=a dr=b",
      "name,replicas,cpu,memory,calls,profile\nweb,1,1,1Gi,db,\ndb,1,1,1Gi,,patroni\n",
      FURTHER,
    ],
    ["dc=dc", tableWith("patroni"), []],
  ])("of %s are valid (%#)", (shape, table, expected) => {
    const study = studyOf(shape, table);
    expect(FURTHER.filter((name) => study.text.includes(` ${name}.yaml`))).toEqual(expected);
    for (const name of expected) expect(opened(study, name).messages, name).toEqual([]);
  });

  it("take the runbook's times and the objectives from the edited study", () => {
    for (const name of ["standby", "cluster-per-centre"]) {
      const [actor] = EDITED[name]?.spec?.actors ?? [];
      expect(actor?.after).toBe("26m");
      expect(actor?.do.flatMap(({ duration }) => duration ?? [])).toEqual(["2m", "2m", "5m", "5m"]);
    }
    const bounds = (name: string) => EDITED[name]?.spec?.objectives?.map(({ atMost }) => atMost);
    expect([bounds("slow-centre"), bounds("way-back")]).toEqual([
      ["5m", "1s"],
      ["91m", "46s"],
    ]);
  });

  it("repair the lost site only when the RTO objective has run out", () => {
    const lenient = (text: string): string => text.replace("atMost: 90m", "atMost: 4h");
    expect(opened(STUDY, "way-back", lenient).spec?.failures?.[0]?.for).toBe("4h");
  });

  it("stay valid with asynchronous replication", () => {
    const asynchronous = (text: string): string => text.replace("mode: sync", "mode: async");
    expect(asynchronous(STUDY.text)).not.toBe(STUDY.text);
    for (const name of ["scenario", ...FURTHER])
      expect(opened(STUDY, name, asynchronous).messages, name).toEqual([]);
  });

  it("report each value of their own as a placeholder", () => {
    const shared = EDITED.scenario?.placeholders;
    const addedBy = (name: string) => EDITED[name]?.placeholders?.filter((text) => !shared?.includes(text));
    expect(FURTHER.map(addedBy)).toEqual([
      ["a slow centre has 100 times the usual delay", "users give up after 3s"],
      [],
      [
        "sync replication of patroni to 2 of its 4 members",
        "a lag of 2s between the clusters",
        expect.stringMatching(/^4m .* replicas$/),
      ],
      [
        "2 stores nodes in each centre of city",
        "2 stores nodes in far",
        "4 cores on each stores node",
        "16Gi on each stores node",
        "0.2 an hour for each stores node",
        "a lag of 2s between the clusters",
      ],
    ]);
    expect(opened(STUDY, "standby").placeholders).toContain("4m to promote a store");
  });

  it("have times of their own if the study has no runbook", () => {
    expect(opened(studyOf("city=a,b,c", tableWith("patroni")), "cluster-per-centre").placeholders).toEqual(
      expect.arrayContaining(["25m to decide", "1m to fence", "4m to promote a store"]),
    );
  });
});

describe("A synchronous store in an alternative", () => {
  const cluster = (instances: number, dataDurability: string) => ({
    apiVersion: "postgresql.cnpg.io/v1",
    kind: "Cluster",
    metadata: { name: `db${instances}-${dataDurability}`, namespace: "shop" },
    spec: {
      instances,
      storage: { size: "1Gi" },
      postgresql: { synchronous: { method: "any", number: 1, dataDurability } },
    },
  });

  const stores = [cluster(2, "required"), cluster(3, "preferred"), cluster(3, "required")];

  it("waits for a replica in the other centre, and gets a spare one if it waits without a timeout", () => {
    const { spec } = opened(studyOf(THREE_CENTRES, tableWith(), stores), "standby");
    expect(
      spec?.applications?.rules?.map(({ replication }) => [replication?.mode, replication?.replicas]),
    ).toEqual([
      ["sync", 1],
      ["semiSync", 2],
      ["sync", 2],
    ]);
    expect(spec?.workload?.overrides).toEqual([{ of: "statefulset/shop/db3-required", replicas: 4 }]);
  });

  it("does not wait for the only other cluster, and the file says so", () => {
    const { spec } = opened(studyOf("main=a dr=b", tableWith(), stores), "standby");
    expect(spec?.data?.map(({ acrossClusters }) => acrossClusters?.mode)).toEqual([
      "async",
      "async",
      "async",
    ]);
    const note = spec?.assumptions?.findLast(({ field }) => field === "data")?.text;
    expect(note).toMatch(/db2-required.*db3-preferred.*db3-required /);
    expect(note).toMatchSnapshot();
  });
});

describe("A store with one pod in an alternative", () => {
  const single = (name: string) => [
    workload("Deployment", name, 1, {
      containers: [{ name, image: name, resources: { requests: { cpu: 1 } } }],
    }),
    service(name, name),
  ];

  it("is separate in each cluster if it is a cache, and otherwise empty in the standby", () => {
    const study = studyOf(THREE_CENTRES, "name,replicas,cpu,memory\nweb,1,1,1Gi\n", [
      ...single("redis"),
      ...single("mysql"),
    ]);
    for (const name of ["standby", "cluster-per-centre"]) {
      const { spec, messages } = opened(study, name);
      expect(messages, name).toEqual([]);
      expect(spec?.data?.map(({ cache, acrossClusters }) => [cache, acrossClusters?.mode])).toEqual([
        [true, undefined],
        [undefined, "none"],
      ]);
    }
  });
});
