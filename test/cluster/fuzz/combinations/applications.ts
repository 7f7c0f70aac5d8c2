/** Databases whose profiles have shards, removals or a catch-up, for the table in features.ts. */
import type { Draft } from "./draft.ts";

const DATABASES = [
  { image: "valkey/valkey:9", args: ["--cluster-enabled yes"], option: "--shutdown-on-sigterm failover" },
  { image: "redis:7", args: ["--cluster-enabled yes"], option: "--cluster-require-full-coverage no" },
  { image: "mariadb:11", args: ["gcomm://db"], option: "evs.suspect_timeout=PT20S" },
  { image: "opensearch:3", args: [], option: "-Ecluster.fault_detection.follower_check.timeout=3s" },
  { image: "mongo:8", args: ["--replSet", "rs0"], option: "electionTimeoutMillis: 3000" },
  { image: "patroni:4", args: [], option: "synchronous_mode: true" },
];

function addDatabase(d: Draft): void {
  const { image, args, option } = d.pick(DATABASES);
  const { container, spec, subject } = d.addWorkload("StatefulSet", "database", d.pick([2, 3, 4, 6]));
  Object.assign(container, { image, args: d.chance(0.5) ? [...args, option] : args });
  Object.assign(spec, d.sometimes({ podManagementPolicy: "Parallel" }));
  d.set("applications", { detect: true });
  d.add("workload.traffic", { service: "shop/database", from: { metro: "10/s" } });
  if (d.chance(0.5)) d.add("data", { of: subject, writes: "10/s" });
}

export const APPLICATION_FEATURES = { database: { chance: 0.15, apply: addDatabase } };
