/** Reads how Kafka's brokers replicate a topic that has no settings of its own. */
import { type ApplicationModel, ROLES } from "../../cluster/applications/rules/model.js";
import type { FoundApplication } from "./detect.js";
import { search } from "./workloads.js";

/** Without these settings, a topic is taken to have three replicas, of which it can lose one. */
export function partitionsOf({ profile, members }: FoundApplication): Pick<ApplicationModel, "partitions"> {
  if (profile?.name !== "kafka" && profile?.name !== "kafka-zookeeper") return {};
  const brokers = members.filter(({ role }) => ROLES[role].holdsData);
  const values = (key: string, value = "\\d+"): string[] =>
    brokers.flatMap(
      ({ workload }) => search(`^[^#\\n]*${key}[=: "']+(${value})`, workload.configuration())?.[1] ?? [],
    );
  const replicas = Number(values("default[._]replication[._]factor")[0] ?? 3);
  const inSync = Number(values("min[._]insync[._]replicas")[0] ?? Math.max(1, replicas - 1));
  // One constant puts all brokers into the same rack.
  const racks = values("broker[._]rack", "\\S+");
  const spansZones = new Set(racks).size > 1 || racks.some((rack) => rack.includes("$"));
  return { partitions: { replicas, inSync, spansZones } };
}
