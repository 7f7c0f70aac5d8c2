/** The remedies for the path of a request: entry points, routing and retries. */
import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { MINUTE, SECOND } from "../../base/units/time.ts";
import type { Root } from "../../outages/diagnosis/types.ts";
import { productAdvice } from "./products.ts";
import { type FixName, fix, type Remedies, textOf, unlessSet, type Words, worded } from "./remedy.ts";

/** A health check of the Service moves the users in about this time, so it does not help with a shorter outage. */
const FAILOVER_US = 2 * MINUTE;

export function leaveCluster({ of, fromUs, untilUs, ongoing, facts = {} }: CauseRow): Remedies {
  if (!facts.worksElsewhere || (!ongoing && untilUs - fromUs < FAILOVER_US)) return "";
  const move = "send users to a cluster that works";
  if (facts.usersMoveBy === "shift") return shift(facts, `${move}, with shiftTrafficFrom in a runbook`);
  if (facts.usersMoveBy === "ownCheck") return soonerAfterShift(facts);
  return [
    soonerAfterShift(facts),
    fix("serviceCheck", `${move}, with a DNS health check that requests their Service (check.service)`, of),
  ];
}

/** A TTL adds no risk of a false alarm, so it comes before the checks. */
export function soonerMove(text: string): Remedies {
  return [fix("shorterTtl", text), fix("fasterChecks")];
}

export function entryPointAdvice(words: Words): Remedies {
  const { object, facts } = words;
  const moreHosts = productAdvice(facts, (product) => product.moreEntryHosts?.(words));
  const lacksHost = !facts.hasSeveralHosts || facts.hasLostAllHosts;
  const fixes = [
    moreHosts,
    lacksHost ? fix("entryPlaces") : [],
    facts.uncheckedKind ? fix("healthChecks") : [],
    fix("fasterChecks"),
    fix("fasterTakeover"),
    fix("shorterTtl"),
  ];
  return worded(textOf(moreHosts) || entryPointText(object, facts), fixes);
}

function entryPointText(object: string, facts: CauseFacts): string {
  if (facts.uncheckedKind === "nodePort")
    return `replace ${object} with a load balancer whose health checks remove dead nodes`;
  if (!facts.hasSeveralHosts)
    return `give ${object} redundant hosts, and health checks that remove dead targets quickly`;
  if (facts.hasLostAllHosts)
    return `give ${object} a host in another failure domain, because this failure took all of its hosts`;
  if (facts.uncheckedKind !== undefined) return `give ${object} active health checks that remove dead nodes`;
  return facts.failsOverBy === "lease"
    ? `keep the API and etcd's quorum available, because ${object} needs a Lease; with them, a shorter Lease moves it sooner`
    : `make ${object} fail over sooner, with ${fasterFailover(facts)}, and keep its hosts from failing together`;
}

function fasterFailover({ holdUs, failsOverBy }: CauseFacts): string {
  if (failsOverBy === "bfd") return "a shorter BFD interval";
  return holdUs === undefined
    ? "a shorter VRRP advert interval, BFD or faster health checks"
    : `BFD or a BGP hold time below its ${secondsText(holdUs / SECOND)}`;
}

export function retry(facts: CauseFacts): Remedies {
  return facts.safeguards?.includes("retries") ? [] : fix("retries", "retry failed requests on another pod");
}

export function keepLocal({ facts, callee }: Words): Remedies {
  const text = unlessSet(
    facts,
    "trafficDistribution",
    "keep requests in their zone with trafficDistribution",
  );
  return text === "" ? [] : fix("localTraffic", text, callee);
}

function shift(facts: CauseFacts, change: string, runbook: FixName = "runbookStep"): Remedies {
  const sooner = "let the runbook reach shiftTrafficFrom sooner in this failure";
  return [
    soonerAfterShift(facts),
    fix(runbook, unlessSet(facts, "shiftTrafficFrom", change, sooner), "traffic"),
  ];
}

function soonerAfterShift({ shiftWaitsForTtl }: CauseFacts): Remedies {
  return shiftWaitsForTtl
    ? fix("shorterTtl", "shorten the DNS TTL, for which the runbook's shift of traffic waits")
    : "";
}

export function avoidNetwork(words: Words): Remedies {
  const { object, facts } = words;
  if (facts.needsPrimary)
    return worded(
      `bring the primary of ${object} and its callers to the same side of that link, with switchover or shiftTrafficFrom in a runbook`,
      [fix("leaveSlowNetwork"), fix("leaveSlowCentre")],
    );
  return [shift(facts, "shift traffic away from the affected zone", "leaveSlowNetwork"), keepLocal(words)];
}

export function moveUsers(
  { moveBy, isLasting }: Extract<Root, { kind: "usersCutOff" }>,
  { facts, service }: Words,
): Remedies {
  switch (moveBy) {
    case "newName":
      return fix(
        "serviceCheck",
        "move users away with an entry point of kind dns whose check requests their Service (check.service)",
        service,
      );
    case "newCheck":
      return [
        soonerAfterShift(facts),
        fix(
          "serviceCheck",
          "let the health check of the DNS name request the users' Service (check.service)",
          service,
        ),
      ];
    case "ownCheck":
      return isLasting
        ? [
            fix(
              "otherServiceCheck",
              "give check.service a Service all of whose requests fail in this case",
              service,
            ),
            shift(facts, "add a runbook with shiftTrafficFrom"),
          ]
        : soonerMove("move users sooner, with faster health checks or a shorter DNS TTL");
    case "shift":
      return shift(
        facts,
        "add a runbook that moves users away from the side that is cut off (shiftTrafficFrom)",
      );
    case undefined:
      return "";
  }
}
