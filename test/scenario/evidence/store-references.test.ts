import { expect, it } from "vitest";
import { Problems } from "../../../src/kube/read/problems.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { compileObjects } from "../../../src/scenario/compile/objects.ts";
import { partly } from "../../hand-made.ts";
import { cluster, scheduled } from "../../products/cloudnativepg/manifests.ts";
import { object } from "./objects.ts";

const pooler = object("postgresql.cnpg.io/v1", "Pooler", "pool", { spec: { cluster: { name: "db" } } });
const broker = object("rabbitmq.com/v1beta1", "RabbitmqCluster", "mq", { spec: {} });
const queue = (rabbitmqClusterReference: object) =>
  object("rabbitmq.com/v1beta1", "Queue", "jobs", { spec: { name: "jobs", rabbitmqClusterReference } });

it.each([
  [[scheduled("@daily")], ["noEffect"]],
  [[scheduled("@daily"), cluster()], []],
  [[pooler], ["missingStore"]],
  [[pooler, object("v1", "Service", "db-rw", { spec: { ports: [{ port: 5432 }] } })], []],
  [[queue({ name: "mq", namespace: "other" }), broker], ["noEffect"]],
  [[queue({ name: "mq" }), broker], []],
  [[queue({ connectionSecret: { name: "outside" } })], []],
])("a resource gets a warning only if the store that it names is absent (%#)", (objects, kinds) => {
  const problems = new Problems();
  const place = { document: generatedDocument("s.yaml", {}), at: ["spec"] };
  const inline = objects.map((manifest) => ({ ...manifest }));
  compileObjects([], inline, { file: "s.yaml", from: partly({}), place, problems });
  const found = problems.list().filter(({ message }) => message.includes(" names "));
  expect(found.map(({ warning }) => warning)).toEqual(kinds);
});
