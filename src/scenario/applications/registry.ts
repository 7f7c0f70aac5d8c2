/** The built-in application profiles, and those that a scenario adds. */

import { readYaml } from "../../kube/read/yaml-reader.ts";
import { PROFILES_BY_PRODUCT } from "../../products/lists/profiles.ts";
import type { ObjectContext } from "../compile/objects.ts";
import { pathBeside } from "../paths.ts";
import { type ApplicationProfile, applicationProfile } from "../schema/applications.ts";
import { addProblem, checkShape } from "../shape.ts";
import type { BuiltInProfile } from "./built-in-profile.ts";
import { CASSANDRA } from "./profiles/cassandra.ts";
import { COCKROACHDB } from "./profiles/cockroachdb.ts";
import { CONSUL } from "./profiles/consul.ts";
import { ELASTICSEARCH } from "./profiles/elasticsearch.ts";
import { ETCD } from "./profiles/etcd.ts";
import { GALERA } from "./profiles/galera.ts";
import { INGESTERS } from "./profiles/ingesters.ts";
import { KAFKA } from "./profiles/kafka.ts";
import { KAFKA_ZOOKEEPER } from "./profiles/kafka-zookeeper.ts";
import { LISTED_MEMBERS } from "./profiles/listed-members.ts";
import { MINIO } from "./profiles/minio.ts";
import { MONGODB } from "./profiles/mongodb.ts";
import { MYSQL_REPLICATION } from "./profiles/mysql-replication.ts";
import { NATS } from "./profiles/nats.ts";
import { RABBITMQ } from "./profiles/rabbitmq.ts";
import { REDIS_CLUSTER } from "./profiles/redis-cluster.ts";
import { REDIS_REPLICATION } from "./profiles/redis-replication.ts";
import { REDIS_SENTINEL } from "./profiles/redis-sentinel.ts";
import { VAULT } from "./profiles/vault.ts";
import { ZOOKEEPER } from "./profiles/zookeeper.ts";

/** Detection tries the profiles in this order. */
export const BUILT_IN_PROFILES: readonly BuiltInProfile[] = [
  ...Object.values(PROFILES_BY_PRODUCT).flat(),
  GALERA,
  MYSQL_REPLICATION,
  KAFKA,
  ZOOKEEPER,
  KAFKA_ZOOKEEPER,
  ETCD,
  ELASTICSEARCH,
  RABBITMQ,
  REDIS_CLUSTER,
  REDIS_SENTINEL,
  REDIS_REPLICATION,
  MONGODB,
  CASSANDRA,
  VAULT,
  CONSUL,
  NATS,
  COCKROACHDB,
  MINIO,
  INGESTERS,
  LISTED_MEMBERS,
].sort((a, b) => a.rank - b.rank);

export function builtInProfile(name: string | undefined): BuiltInProfile | undefined {
  return BUILT_IN_PROFILES.find((profile) => profile.name === name);
}

/** Returns the profiles in the files of `spec.applications.profiles`, followed by the built-in ones. */
export function loadProfiles(
  paths: readonly string[],
  { file, from, place, problems }: ObjectContext,
): ApplicationProfile[] {
  const own = paths.flatMap((path, index) => {
    const profileFile = pathBeside(file, path);
    const text = from.readFile(profileFile);
    const errorsBefore = problems.errorCount;
    const documents = text === undefined ? [] : [...readYaml(text, profileFile, problems)];
    if (documents.length === 0 && problems.errorCount === errorsBefore) {
      const message = "expected a file with an ApplicationProfile";
      addProblem(place, ["applications", "profiles", index], { message, value: path }, problems);
    }
    return documents.flatMap((document) => {
      const read = checkShape(applicationProfile, document.data, { document, at: [] }, problems);
      return read === undefined ? [] : [{ name: read.metadata.name, ...read.spec }];
    });
  });
  return [...own, ...BUILT_IN_PROFILES.filter(({ name }) => own.every((profile) => profile.name !== name))];
}
