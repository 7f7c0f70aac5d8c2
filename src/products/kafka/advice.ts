/** Says which of Kafka's settings to change if partitions refuse writes. The run has calculated the values for the brokers that it lost. */
import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import type { ProductAdvice } from "../../remedies/list/product-advice.ts";
import { fix, type Remedies } from "../../remedies/list/remedy.ts";

type Partitions = NonNullable<CauseFacts["partitions"]>;

/** The brokers' settings for their internal topics. */
const FACTOR_SETTINGS = new Map([
  ["__consumer_offsets", "offsets.topic.replication.factor"],
  ["__transaction_state", "transaction.state.log.replication.factor"],
]);

export const ADVICE: ProductAdvice = { partitionSettings, confirmedWritesSetting: "acks=all" };

function partitionSettings({ partitions, outage }: CauseFacts, moreBrokers: string): Remedies | undefined {
  if (outage === "silentFollower")
    return fix("retries", "let producers retry for longer than that takes (delivery.timeout.ms)");
  return partitions?.remedy && fix("partitions", settingsText(partitions, partitions.remedy, moreBrokers));
}

function settingsText(
  partitions: Partitions,
  remedy: NonNullable<Partitions["remedy"]>,
  moreBrokers: string,
): string {
  const { factor, minInSync, byZone } = remedy;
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
