/** Puts an application's serving rule into words. */
import { qualifiedName } from "../../base/metrics/subject.js";
import { durationText } from "../../base/units/duration-text.js";
import type { Micros } from "../../base/units/time.js";
import { type ApplicationModel, ROLES } from "../../cluster/applications/rules/model.js";
import { majorityOf } from "../../cluster/applications/rules/quorum.js";
import { mean } from "../../engine/variates.js";
import type { ApplicationProfile } from "../schema/applications.js";

/**
 * The mean time that the application itself needs to replace a silent leader, or undefined if it has no
 * failover. With an operator, the time until Kubernetes marks the pod not Ready comes on top.
 */
export function meanFailoverUs({ election, detectionUs, promotionUs }: ApplicationModel): Micros | undefined {
  return election === "none" ? undefined : Math.round(mean(detectionUs) + mean(promotionUs));
}

/** Returns a phrase such as "coord/keeper is ZooKeeper (needs 2 of 3 members; fails over in 10s)". */
export function describeRule(model: ApplicationModel, profile: ApplicationProfile | undefined): string {
  const { name, members, serves, election, operators, replication } = model;
  const voters = members.reduce((sum, { role, replicas }) => sum + (ROLES[role].votes ? replicas : 0), 0);
  const quorum = model.quorum ?? majorityOf(voters);
  const candidates = members.reduce(
    (sum, { role, replicas }) => sum + (ROLES[role].canLead ? replicas : 0),
    0,
  );
  const failoverUs = candidates > 1 ? meanFailoverUs(model) : undefined;
  const time = failoverUs === undefined ? undefined : durationText(failoverUs);
  const facts = [
    serves === "primary" &&
      `one primary, ${replication.confirmations === 0 ? `${durationText(replication.lagUs)} of replication lag` : "synchronous replication"}`,
    (serves === "quorum" || (election === "members" && quorum > 1)) && `needs ${quorum} of ${voters} members`,
    serves === "primary" && time === undefined && "no failover",
    time !== undefined &&
      (election === "operator" ? `fails over ${time} after its pod is not Ready` : `fails over in ${time}`),
    election === "operator" &&
      time !== undefined &&
      operators.length === 0 &&
      "its operator is always running",
    ...model.services.map((one) => one.endpoints === "primaryLabel" && `${one.name} follows the leader`),
    profile?.assumes,
  ].filter((fact) => typeof fact === "string");
  return `${qualifiedName(name)} ${profile === undefined ? "has a serving rule" : `is ${profile.title}`} (${facts.join("; ")})`;
}
