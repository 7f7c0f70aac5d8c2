/** Reads Patroni's dynamic configuration from the resource of an operator. */
import type { Field } from "../../kube/read/field.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";

/** Returns the serving rule. The profile explains the timers. */
export function patroniRule(patroni: Field, instances: number, isFailsafe: boolean): Mapping {
  const ttl = patroni.at("ttl").integerOr(30, { min: 1 });
  const loopWait = patroni.at("loop_wait").integerOr(10, { min: 1 });
  const retryTimeout = patroni.at("retry_timeout").integerOr(10, { min: 1 });
  const replicas = Math.min(
    instances - 1,
    patroni.at("synchronous_node_count").integerOr(1, { min: 0, max: 100 }),
  );
  const lag = patroni.at("maximum_lag_on_failover");
  const mode = isOn(patroni.at("synchronous_mode_strict")) ? { mode: "sync" } : { mode: "semiSync" };
  const isSynchronous = isOn(patroni.at("synchronous_mode")) && replicas > 0;
  return {
    profile: "patroni",
    configuration: {
      ttl: `${ttl}s`,
      loopWait: `${loopWait}s`,
      retryTimeout: `${retryTimeout}s`,
      ...(lag.present && { maximumLagOnFailover: `${Math.max(1, lag.integerOr(0))}B` }),
      ...(patroni.at("synchronous_mode").value === "quorum" && { quorumCommit: true }),
    },
    failsafe: patroni.at("failsafe_mode").booleanOr(isFailsafe),
    ...(isSynchronous && { replication: { ...mode, replicas, promoteAsync: false } }),
  };
}

export function isOn(field: Field | undefined): boolean {
  return ["true", "on", "yes", "1", "quorum"].includes(String(field?.value).toLowerCase());
}
