/**
 * The MongoDB community operator. Source: controllers/construct/mongodbstatefulset.go. It creates no budget and no
 * anti-affinity.
 */

import type { Field } from "../../kube/read/field.ts";
import { placementAt, TEMPLATE } from "../../kube/read/operators/field-paths.ts";
import {
  addressSecret,
  COUNT,
  claim,
  FOR_PEERS,
  type Manifest,
  patched,
  service,
  statefulSet,
  timerVariables,
} from "../../kube/read/operators/manifest.ts";
import type { Operator } from "../../kube/read/operators/operator.ts";
import { textsAt } from "../../kube/read/store-secrets.ts";

const RESOURCES = { requests: { cpu: "500m", memory: "400M" }, limits: { cpu: "1", memory: "500M" } };
const VOLUMES = { "data-volume": "10G", "logs-volume": "2G" };
const ADDRESS_KEYS = ["connectionString.standard", "connectionString.standardSrv"];

export const MONGODB_COMMUNITY: Operator = {
  group: "mongodbcommunity.mongodb.com",
  kind: "MongoDBCommunity",
  rank: 100,
  plural: "mongodbcommunity",
  fields: { text: ["db connectionStringSecretName"], other: ["arbiters"] },
  paths: (workload, name) =>
    workload === name
      ? { replicas: ["spec", "members"], ...placementAt(["spec", "statefulSet", ...TEMPLATE]) }
      : {},
  expand({ name, spec }) {
    const override = spec.in("statefulSet", "spec");
    const serviceName = override.at("serviceName").stringOr(`${name}-svc`);
    const members = spec.at("members").integer(COUNT);
    const arbiters = spec.at("arbiters").integerOr(0, COUNT);
    const ownClaims = override.at("volumeClaimTemplates").list();
    const claims = Object.entries(VOLUMES).map(([volume, size]) =>
      patched(
        claim(volume, size),
        ownClaims.find((one) => one.in("metadata", "name").value === volume),
      ),
    );
    // The default write concern is 1 if a majority would need every member that holds data.
    const isAsync = arbiters > 0 && members <= Math.floor((members + arbiters) / 2) + 1;
    const rule = {
      profile: "mongodb",
      group: `${name}-mongodb`,
      ...(isAsync && { replication: { mode: "async" } }),
    };
    const pods = (setName: string, replicas: number, role: string): Manifest =>
      statefulSet({
        name: setName,
        replicas,
        selector: { app: serviceName },
        pod: {
          containers: [
            {
              name: "mongod",
              image: "mongodb/mongodb-community-server",
              resources: RESOURCES,
              ...timerVariables(/Millis|Secs/, spec.in("automationConfig", "replicaSet", "settings")),
            },
            { name: "mongodb-agent", image: "mongodb/mongodb-agent", resources: RESOURCES },
          ],
        },
        template: override.at("template"),
        claims,
        isOrdered: true,
        application: members > 0 && members + arbiters > 1 ? { ...rule, role } : undefined,
      });
    const secrets = spec
      .at("users")
      .list()
      .map((user) => addressSecret(connectionSecretOf(name, user), serviceName, ADDRESS_KEYS));
    return [
      pods(name, members, "member"),
      ...(arbiters > 0 ? [pods(`${name}-arb`, arbiters, "arbiter")] : []),
      service(serviceName, { app: serviceName }, 27_017, FOR_PEERS),
      ...secrets,
    ];
  },
};

export function connectionSecretOf(resource: string, user: Field): string {
  const [database = "admin"] = textsAt(user, "db");
  const [secret = `${resource}-${database}-${textsAt(user, "name").join()}`] = textsAt(
    user,
    "connectionStringSecretName",
  );
  return secret;
}
