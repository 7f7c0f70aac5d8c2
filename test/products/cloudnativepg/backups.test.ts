import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { formatDuration } from "../../../src/base/units/time.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { PodConfiguration } from "../../../src/kube/read/pod-configuration.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { copiesShownFor } from "../../../src/scenario/evidence/shown-copies.ts";
import { reducedManifests } from "../../../src/scenario/init/piped.ts";
import { BY_PLUGIN, barman, cluster, delayed, objectStore, plugin, scheduled, streams } from "./manifests.ts";

const documentsOf = (manifests: readonly object[]) =>
  manifests.map((manifest) => generatedDocument("db.yaml", manifest));

/** Each case also checks that a reduced copy, as in fixed.yaml, shows the same. */
function shown(...manifests: object[]) {
  const copies = shownBy(manifests);
  expect(shownBy(reducedManifests(documentsOf(manifests)))).toEqual(copies);
  return copies;
}

function shownBy(manifests: readonly object[]) {
  const configuration = new PodConfiguration(KNOWN_PRODUCTS);
  const documents = documentsOf(manifests);
  const objects = readManifests(documents, new Problems(), { products: KNOWN_PRODUCTS, configuration });
  const store = objects.find(({ kind, metadata }) => kind === "StatefulSet" && metadata.name === "db");
  const copies = present(copiesShownFor(present(store, "a store"), configuration), "its copies");
  const backups = copies.backups.map((backup) =>
    Object.fromEntries(Object.entries(backup).map(([key, { us }]) => [key, formatDuration(us)])),
  );
  const { archivesLog, idleSchedules, delay } = copies;
  return { backups, archivesLog, idleSchedules, delay: delay && formatDuration(delay.us) };
}

const NIGHTLY = "0 0 2 * * *";

describe("CloudNativePG's resources", () => {
  it.each([
    [NIGHTLY, "1d"],
    ["0 2 * * *", "1h"],
    ["0 0 1,7 * * *", "18h"],
    ["0 30 22 * * MON-FRI", "3d"],
    ["0 0 0 1 * *", "31d"],
    ["0 0 0 */2 * MON", "21d"],
    ["@weekly", "7d"],
    ["@every 90m", "1h30m"],
  ])("give the schedule %j the longest gap %s", (schedule, every) => {
    expect(shown(cluster(barman()), scheduled(schedule)).backups).toEqual([{ every, archiveEvery: "5m" }]);
  });

  it("join the schedules of one method, and keep the retention of the object store from snapshots", () => {
    const { backups } = shown(
      cluster({ backup: { ...barman("2m").backup, volumeSnapshot: {} } }),
      scheduled(NIGHTLY),
      scheduled("0 0 14 * * *", {}, "afternoon"),
      scheduled("@hourly", { method: "volumeSnapshot" }, "snapshots"),
      scheduled("@every 1m", { cluster: { name: "other" } }, "other"),
    );
    expect(backups).toEqual([
      { every: "1h", archiveEvery: "5m" },
      { every: "12h", retention: "62d", archiveEvery: "5m" },
    ]);
  });

  it("take the retention from the plugin's ObjectStore, and the log only from an archiver", () => {
    const backupsWith = (fields: object) =>
      shown(cluster(plugin(fields)), objectStore("2w"), scheduled(NIGHTLY, BY_PLUGIN)).backups;
    expect(backupsWith({})).toEqual([{ every: "1d", retention: "14d", archiveEvery: "5m" }]);
    expect(backupsWith({ isWALArchiver: false })).toEqual([{ every: "1d", retention: "14d" }]);
    expect(backupsWith({ enabled: false })).toEqual([]);
  });

  it.each([
    ["30min", "30m"],
    ["90", "1m30s"],
    ["0", "1d"],
  ])("archive the log with an archive_timeout of %s every %s", (timeout, archiveEvery) => {
    const postgresql = { parameters: { archive_timeout: timeout } };
    expect(shown(cluster({ ...barman(), postgresql }), scheduled(NIGHTLY)).backups).toEqual([
      { every: "1d", archiveEvery },
    ]);
  });

  it("archive nothing if an annotation says so", () => {
    const metadata = { name: "db", annotations: { "cnpg.io/skipWalArchiving": "enabled" } };
    expect(shown({ ...cluster(barman()), metadata }, scheduled(NIGHTLY)).backups).toEqual([{ every: "1d" }]);
  });

  it.each([
    [scheduled(NIGHTLY, { suspend: true }), "is suspended"],
    [scheduled("61 0 2 * * *"), "no valid schedule"],
    [scheduled(NIGHTLY, { method: "volumeSnapshot" }), "does not configure"],
  ])("say why a schedule takes no backup (%#)", (schedule, why) => {
    expect(shown(cluster(barman()), schedule)).toMatchObject({
      backups: [],
      idleSchedules: [expect.stringContaining(why)],
    });
  });

  it.each([
    [delayed("8h", streams("db-rw.default.svc")), "8h"],
    [delayed("8h", { barmanObjectStore: { serverName: "db" } }, { primary: "origin" }), "8h"],
    [delayed("8h", streams("db-rw.elsewhere.svc")), undefined],
    [delayed("8h", streams("db-rw"), { enabled: false }), undefined],
    [delayed("8h", streams("db-rw"), { primary: "late" }), undefined],
  ])("show the delay only of a replica cluster that follows the store (%#)", (replica, delay) => {
    expect(shown(cluster(), replica).delay).toBe(delay);
  });
});

it("a reduced copy of CloudNativePG's resources has no URL or credential of their backups", () => {
  const source = { connectionParameters: { host: "user:hidden@db-rw", password: "hidden" } };
  const store = { backup: { barmanObjectStore: { destinationPath: "s3://hidden" }, retentionPolicy: "7d" } };
  const copy = JSON.stringify(reducedManifests(documentsOf([cluster(store), delayed("1h", source)])));
  expect(copy).toContain("7d");
  expect(copy).not.toContain("hidden");
});
