/** Checks that generic code asks a profile for its traits, and never for its name. */
import { expect, it, onTestFinished } from "vitest";
import { storeTraits } from "../../src/cluster/results/store-traits.ts";
import type { BuiltInProfile } from "../../src/scenario/applications/built-in-profile.ts";
import { BUILT_IN_PROFILES } from "../../src/scenario/applications/registry.ts";
import { company } from "../outages/company.ts";
import { client, DB, lose, store } from "../scenario/applications/stores.ts";

const COPY = "copy-of-a-profile";

/** Settings of several products, so that the rows and the traits of each profile find something. */
const SETTINGS = [
  "innodb_flush_log_at_trx_commit=2",
  "number_of_replicas=2",
  "translog.durability=async",
  "sentinel_quorum=5",
  "min-replicas-to-write=4",
  "MINIO_STORAGE_CLASS_STANDARD=EC:1",
  "offsets.topic.replication.factor=1",
];
const PROBE = { readinessProbe: { exec: { command: ["sh", "-c", "endpoint health; check_running"] } } };

function compiledWith(profile: string): object {
  const objects = [
    ...store("store:1", SETTINGS, 6, "db", PROBE),
    ...client("web", { DB_HOST: "db-0.db:80" }),
  ];
  const { model, assumptions } = company(2, objects, {
    ...lose("a"),
    applications: { rules: [{ of: DB, profile }] },
  });
  const applications = model.applications?.map((application) => ({
    ...application,
    profile: undefined,
    product: undefined,
  }));
  return { ...model, applications, assumptions, traits: storeTraits(model) };
}

it.each([...BUILT_IN_PROFILES])("a copy of $name with another name is compiled alike", (profile) => {
  const registered = BUILT_IN_PROFILES as BuiltInProfile[];
  registered.push({ ...profile, name: COPY });
  onTestFinished(() => void registered.pop());
  expect(compiledWith(COPY)).toEqual(compiledWith(profile.name));
});
