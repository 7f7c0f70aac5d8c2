import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { company } from "../../outages/company.ts";
import { warnedIn } from "../../simplifications/evidence.ts";
import { barman, cluster, streams } from "./manifests.ts";

const DB = "statefulset/default/db";
const PRIMARY = cluster(barman());
const ARCHIVE = { barmanObjectStore: { serverName: "db" } };
const COPIED = { bootstrap: { recovery: { source: "origin" } } };

const replica = (source: object, fields: object = { enabled: true }, name = "db") =>
  cluster(
    { replica: { source: "origin", ...fields }, externalClusters: [{ name: "origin", ...source }] },
    name,
  );

const withTimeout = (timeout: string) =>
  cluster({ ...barman(), postgresql: { parameters: { archive_timeout: timeout } } });

function compiled(first: object, second: object, item: object = {}) {
  const {
    model,
    evidence,
    unmodelled = [],
  } = company(1, [], {
    controlPlane: { managed: true },
    workload: {},
    clusters: [
      { name: "main", centres: ["a", "b"], workload: { objects: [first] } },
      { name: "dr", centres: ["c"], workload: { objects: [second] } },
    ],
    data: [{ of: DB, writes: "20/s", ...item }],
  });
  const { primary, lagUs = 0 } = model.applications?.[0]?.acrossClusters ?? {};
  const doubts = warnedIn({ evidence }).map(({ warning }) => warning);
  return { primary, lag: lagUs / SECOND, warnings: [...unmodelled.map(({ message }) => message), ...doubts] };
}

describe("a replica cluster of CloudNativePG", () => {
  it.each([
    ["streams", PRIMARY, replica({ ...ARCHIVE, ...streams("db.example") }), {}, 1],
    ["reads the archive", PRIMARY, replica(ARCHIVE), {}, 300],
    ["is part of a distributed topology", PRIMARY, replica(ARCHIVE, { primary: "origin" }), {}, 300],
    ["has a shorter archive_timeout", withTimeout("1min"), replica(ARCHIVE), {}, 60],
    ["gets full segments sooner", PRIMARY, replica(ARCHIVE), { writeSize: "50KB" }, 17],
    ["has a longer stated lag", PRIMARY, replica(ARCHIVE), { acrossClusters: { lag: "10m" } }, 600],
  ])("is a standby without a warning if it %s", (_, first, second, item, lag) => {
    expect(compiled(first, second, item)).toEqual({ primary: 0, lag, warnings: [] });
  });

  it("is not the default primary", () => {
    expect(compiled(replica(ARCHIVE), PRIMARY)).toEqual({ primary: 1, lag: 300, warnings: [] });
  });

  it.each([
    [PRIMARY, replica(ARCHIVE), { lag: "5s" }, "makes it 5m"],
    [PRIMARY, replica(ARCHIVE), { mode: "sync" }, "confirms no write"],
    [cluster(), replica(ARCHIVE), {}, "writes none"],
    [withTimeout("0"), replica(ARCHIVE), {}, "no archive_timeout"],
    [PRIMARY, replica({ name: "other" }), {}, "lack its source"],
    [PRIMARY, cluster(COPIED), {}, "only once"],
    [PRIMARY, cluster(), {}, "an empty database"],
    [PRIMARY, replica(ARCHIVE, { enabled: false }), {}, "is disabled"],
    [PRIMARY, replica(ARCHIVE), { primary: "dr" }, "writingReplica"],
    [PRIMARY, replica(ARCHIVE), { mode: "independent" }, "writingReplica"],
    [PRIMARY, replica(ARCHIVE, { enabled: true }, "copy"), {}, "writingReplica"],
  ])("qualifies the verdict if it cannot work as simulated (%#)", (first, second, acrossClusters, text) => {
    expect(compiled(first, second, { acrossClusters }).warnings).toEqual([expect.stringContaining(text)]);
  });

  it("is not expected of clusters that share one manifest", () => {
    expect(compiled(cluster(COPIED), cluster(COPIED)).warnings).toEqual([]);
  });
});
