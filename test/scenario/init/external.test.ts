import { describe, expect, it } from "vitest";
import { init, load, service, workload } from "./fixtures.ts";

type Plain = Record<string, unknown>;

/** Everything that must not be copied contains "hush". */
const RDS = "hush.c1hush.eu-west-1.rds.amazonaws.com";
const env = (value: string): Plain => ({ env: [{ name: "DATABASE_URL", value }] });
const object = (kind: string, fields: Plain): Plain => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "db" },
  ...fields,
});
const alias = (externalName: string): Plain =>
  object("Service", { spec: { type: "ExternalName", externalName } });

function generated(container: Plain, others: readonly Plain[] = []) {
  const web = workload("Deployment", "web", 1, {
    containers: [{ name: "main", image: "app:1", ...container }],
  });
  const files = init([web, service("web", "web"), ...others]);
  return {
    text: files
      .slice(1)
      .map(({ text }) => text)
      .join("\n"),
    stores: load(files).model.placedStores ?? [],
  };
}

describe("the external services that init proposes", () => {
  it.each<[string, Plain, Plain[]?]>([
    ["preset: rds-multi-az", env(`postgres://hush:hush@${RDS}:5432/hush?password=hush`)],
    ["preset: rds-multi-az", env(`hush:hush@tcp(${RDS}:3306)/hush`)],
    ["preset: aurora", env(["cluster-", "cluster-ro-"].map((one) => RDS.replace("c1", one)).join())],
    ["preset: rds-multi-az", env("hush.c1hush.rds.cn-north-1.amazonaws.com.cn")],
    ["preset: azure-postgresql", env("Server=hush.postgres.database.azure.com;Password=hush")],
    ["preset: cloud-sql", { args: ["-instances=hush:europe-west1:hush=tcp:5432", "--token=hush"] }],
    ["preset: cloud-sql", { image: "gcr.io/cloud-sql-connectors/cloud-sql-proxy:2" }],
    [
      "preset: rds-multi-az",
      { envFrom: [{ secretRef: { name: "db" } }] },
      [object("Secret", { data: { DSN: btoa(`host=${RDS} password=hush`) } })],
    ],
    [
      "preset: rds-multi-az",
      { envFrom: [{ configMapRef: { name: "db" } }] },
      [object("ConfigMap", { data: { HOST: RDS } })],
    ],
    ["service: default/db, preset: rds-multi-az", env(`mysql://hush:hush@db/shop,${RDS}`), [alias(RDS)]],
    ["service: default/db, failover", env("mysql://db/shop"), [alias("hush.example.com")]],
  ])("have %s, one zone, a call and no credential for %j", (entry, container, others) => {
    const { text, stores } = generated(container, others);
    expect(text).toContain(entry);
    expect(text.match(/from: deployment\/default\/web/g)).toHaveLength(1);
    expect(text).toContain("decidesResult: true");
    expect(text).not.toMatch(/hush|never fail/);
    expect(stores.map(({ centres }) => centres.length)).toEqual([1]);
  });

  it.each<[Plain, Plain[]?]>([
    [env(`# ${RDS}`)],
    [env("https://truststore.pki.rds.amazonaws.com/global/global-bundle.pem")],
    [env("arn:aws:sqs:us-east-1:123:queue")],
    [env("mysql://db/shop"), [alias("db.other.svc.cluster.local")]],
  ])("do not include %j", (container, others) => {
    expect(generated(container, others).stores).toEqual([]);
  });
});
