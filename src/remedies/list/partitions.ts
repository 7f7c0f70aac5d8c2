/** What to change if Kafka's partitions refuse writes. The run has calculated the remedy for the brokers that it lost. */
import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import { fix, type Remedies, worded } from "./remedy.ts";

/** The brokers' settings for their internal topics. */
const FACTOR_SETTINGS = new Map([
  ["__consumer_offsets", "offsets.topic.replication.factor"],
  ["__transaction_state", "transaction.state.log.replication.factor"],
]);

export function partitionRemedies(facts: CauseFacts): Remedies {
  const advice = partitionAdvice(facts);
  if (facts.outage === "silentFollower") return fix("retries", advice);
  if (facts.outage === "membersCutOff") return fix("rerouting", advice);
  if (facts.partitions?.remedy) return fix("partitions", advice);
  const brokers = facts.partitions?.of;
  return worded(advice, [
    fix("spread", "", brokers),
    fix("members", "", brokers),
    fix("thirdPlace", "", brokers),
  ]);
}

export function partitionAdvice({ partitions, outage }: CauseFacts): string {
  if (outage === "silentFollower")
    return "let producers retry for longer than that takes (delivery.timeout.ms)";
  if (outage === "membersCutOff") return "route around the failed link, with topology.routing";
  const moreBrokers = "add brokers that do not fail together with these, and give them replicas";
  if (partitions?.remedy === undefined) return moreBrokers;
  const { factor, minInSync, byZone } = partitions.remedy;
  const { topic = "", isAutoCreated } = partitions;
  const ofTopic = topic && ` of topic ${topic}`;
  const ofMinimum =
    topic === "__transaction_state" ? "transaction.state.log.min.isr" : `min.insync.replicas${ofTopic}`;
  const ofFactor = FACTOR_SETTINGS.get(topic) ?? `the replication factor${ofTopic}`;
  const declared =
    isAutoCreated && !byZone
      ? "; or allow only the declared topics, with auto.create.topics.enable=false"
      : "";
  const lower = `lower ${ofMinimum} to ${minInSync}`;
  // With two, every acknowledged write still survives the loss of a broker.
  if (minInSync < partitions.minInSync)
    return (
      (minInSync > 1 ? lower : `${moreBrokers}; or ${lower}, which risks acknowledged writes`) + declared
    );
  const changes = [
    ...(factor > partitions.factor
      ? [
          `raise ${ofFactor} from ${partitions.factor} to ${factor}${ofTopic ? "" : " (default.replication.factor, and each topic's own)"}`,
        ]
      : []),
    ...(byZone ? ["set broker.rack to each broker's zone"] : []),
  ];
  return `${changes.join(", ")}, and reassign the existing partitions${declared}`;
}
