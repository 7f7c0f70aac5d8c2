import { describe, expect, it } from "vitest";
import { Problems } from "../../../src/kube/read/problems.ts";
import { siteOf } from "../../../src/scenario/init/study/sites.ts";
import { readTables } from "../../../src/scenario/init/table/table.ts";
import { studyOf, THREE_CENTRES } from "./generated-study.ts";

const SITES = [siteOf("City", ["City 1", "DC-2"]), siteOf("Remote", ["上海"])];
const FAR = SITES[1]?.centres[0];

function read(header: string, ...rows: string[]) {
  const problems = new Problems();
  const text = [`name,replicas,cpu,memory,${header}`, ...rows].join("\n");
  const table = readTables([{ path: "t.csv", text }], [], problems, SITES);
  expect(problems.hasErrors).toBe(false);
  return table;
}

function locationOf(header: string, cells: string) {
  const [row] = read(header, `web,2,1,1Gi,${cells}`);
  return row?.unappliedLocations[0]?.reason ?? row?.centres;
}

describe("The locations of a row", () => {
  it.each([
    "Runs in",
    "runsIn",
    "Centres",
    "Zone(s)",
    "Location",
    "Data center",
    "Datacentre",
    "Site",
    "机房",
  ])("can have the header %s", (header) => expect(locationOf(header, "dc-2")).toEqual(["dc-2"]));

  it.each<readonly [cell: string, expected: unknown]>([
    ["CITY 1", ["city-1"]],
    ["city", ["city-1", "dc-2"]],
    ["both City DCs", ["city-1", "dc-2"]],
    ["City (DC2)", ["dc-2"]],
    ["dc-2 only", ["dc-2"]],
    ["上海、City 1", ["city-1", FAR]],
    ["dc-2 and Remote", ["dc-2", FAR]],
    ["City / Remote", undefined],
    ...["", "n/a", "all", "All DCs", "all 3 centres", "Any", "both"].map(
      (cell) => [cell, undefined] as const,
    ),
    ["DMZ", "unknown"],
    ["one site", "unknown"],
    ["all except DC-2", "unclear"],
    ["City 3", "unclear"],
    ["Primary only", "unclear"],
    ["Single site", "unclear"],
    ["Primary and standby", "unknown"],
  ])('are read from "%s"', (cell, expected) => expect(locationOf("Runs in", cell)).toEqual(expected));

  it("are those that all its columns allow", () => {
    expect(locationOf("Site,Centre", "City,DC-2")).toEqual(["dc-2"]);
    expect(locationOf("Site,Centre", "Remote,DC-2")).toBe("unclear");
  });

  it.each([
    ["Hosted at", "DC-2", "unread"],
    ["Primary site,DR site", "City,none", "unread"],
    ["Primary site,DR site", "City,Remote", undefined],
    ["City 1,DC-2,Remote", "x,no,", "unread"],
    ["City 1,DC-2,Remote", "2,2,1", undefined],
    ["Remote", "yes", undefined],
    ["Notes", "Only in DC-2 (ISDN lines)", "unread"],
    ["Notes", "Moved from DC-2 last year", undefined],
    ["Notes,Runs in", "Only in DC-2,all", undefined],
    ["Backup", "Remote", undefined],
  ])("are looked for in the unused columns %s with %s", (header, cells, expected) =>
    expect(locationOf(header, cells)).toEqual(expected),
  );

  it.each([
    ["Level", "A", 0],
    ["Notes", "only a prototype", 0],
    ["Notes", "only in zone a", 1],
  ])("of one letter need a word for a place, under %s in %s", (header, cell, count) => {
    const files = [{ path: "t.csv", text: `name,replicas,cpu,memory,${header}\nweb,2,1,1Gi,${cell}` }];
    const [row] = readTables(files, [], new Problems(), [siteOf("city", ["a", "b"])]);
    expect(row?.unappliedLocations.length).toBe(count);
  });

  it("do not make a service of a heading", () =>
    expect(read("Site", "Front end:,,,,City", "web,2,1,1Gi,")).toHaveLength(1));
});

describe("A table with locations", () => {
  const table = `name,replicas,cpu,memory,Runs in,profile
web,2,1,1Gi,DMZ,stateless
pin,2,1,1Gi,A,stateless
db,3,1,1Gi,city,patroni
`;

  it("gives a study a node affinity, and an assumption for each cell that is not applied", () => {
    const { source, spec, warnings } = studyOf(THREE_CENTRES, table);
    const restricted = source.objects.flatMap((object) =>
      "template" in object && object.template.spec.affinity?.nodeAffinity
        ? [[object.metadata.name, object.template.spec.affinity.nodeAffinity.required]]
        : [],
    );
    expect(restricted).toMatchObject([["pin", [{ matchExpressions: [{ operator: "In", values: ["a"] }] }]]]);
    const [ofStore, ofUnknown] = [/"city" of db/, /"DMZ" of web/].map((text) => expect.stringMatching(text));
    expect(warnings).toEqual(expect.arrayContaining([ofStore, ofUnknown]));
    expect(spec.assumptions).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ text: ofStore, unexplained: true }),
        expect.objectContaining({ text: ofUnknown, decidesResult: true }),
      ]),
    );
  });

  it("has only an unused column without sites", () => {
    const { source, warnings } = studyOf(undefined, table);
    expect(source.files[0]?.text).not.toContain("affinity");
    expect(warnings).toEqual([expect.stringMatching(/"Runs in".*--sites/)]);
  });
});

it('reads "Talks to" as the calls only if it names other rows', () => {
  const callsOf = (cell: string) => read("Talks to", `web,2,1,1Gi,${cell}`, "api,2,1,1Gi,n/a")[0]?.calls;
  expect(callsOf("API")).toEqual([{ to: "default/api" }]);
  expect(callsOf("the bank")).toEqual([]);
});
