/**
 * Profiles recognise applications by their commands, variables and files, which a reduced copy of the manifests lacks.
 * The rules made here state what was derived from that text, without any of it.
 */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { formatDuration, MILLISECOND, type Micros } from "../../base/units/time.ts";
import { scaled } from "../../engine/variates.ts";
import { type FoundApplication, settingsOf } from "../applications/detect.ts";
import { isAnnotated, needsRule } from "../applications/find.ts";
import { variateUs } from "../scalars.ts";
import type { ApplicationsInput } from "../schema/applications.ts";
import { applicationsIn, type ClusterFacts } from "./facts.ts";

type Rule = NonNullable<ApplicationsInput["rules"]>[number];

/** Returns the rules to add to `input`, so that it finds the same applications in a reduced copy of the objects. */
export function rulesForReducedCopy(facts: ClusterFacts, input = facts.own.cluster.applications): Rule[] {
  const { objects, configuration, own, applications } = facts;
  const inCopy = applicationsIn(objects, configuration?.reduced(), {
    ...own,
    cluster: { ...own.cluster, applications: input },
  });
  const wanted = applications.found.map(ruleFor);
  const found = inCopy.found.map(ruleFor);
  const members = new Set(wanted.flatMap(({ of }) => of));
  // The missing text may be what rules a profile out, such as a variable that switches clustering off.
  const mistaken = found.flatMap(({ of }) => of).filter((workload) => !members.has(workload));
  return [
    ...mistaken.map((of): Rule => ({ of, serves: "any" })),
    ...wanted.filter((rule) => !found.some((other) => isDeepEqual(rule, other))),
  ];
}

/** Returns settings that give the same applications in any part of a reduced copy, because they need no detection. */
export function withoutDetection(facts: ClusterFacts): ApplicationsInput {
  const { detect, rules: own = [], ...input } = facts.own.cluster.applications ?? {};
  const detected = (detect ? facts.applications.detected : []).filter(
    (one) => needsRule(one) && !one.members.some(({ workload }) => isAnnotated(workload.object)),
  );
  // The detected applications come first, because a rule of the user may only adjust one of them.
  const stated = { ...input, detect: false, rules: [...detected.map(ruleFor), ...own] };
  return { ...stated, rules: [...stated.rules, ...rulesForReducedCopy(facts, stated)] };
}

function ruleFor(application: FoundApplication): Rule {
  const { profile, members } = application;
  const { settings, detectionFactor } = settingsOf(application);
  const usual: Readonly<Record<string, unknown>> = profile?.rule ?? {};
  const changed = Object.entries(settings).filter(([key, value]) => key !== "when" && value !== usual[key]);
  // Without its variables, a member can look as if it had another role.
  const hasRoles = profile?.workloads.some(({ role }) => role !== undefined) === true;
  const roles = members
    .filter(({ role }) => hasRoles || role !== "member")
    .map(({ workload, role }) => [workload.subject, role]);
  const detection = scaled(variateUs(settings.detection ?? "0s"), detectionFactor);
  const text = (us: Micros): string => formatDuration(Math.round(us / MILLISECOND) * MILLISECOND);
  const isScaled = detectionFactor !== 1;
  return {
    of: members.map(({ workload }) => workload.subject),
    ...(profile && { profile: profile.name }),
    ...(roles.length === 0 ? {} : { roles: Object.fromEntries(roles) }),
    ...Object.fromEntries(changed),
    ...(isScaled && detection.kind === "constant" && { detection: text(detection.value) }),
    ...(isScaled &&
      detection.kind === "uniform" && {
        detection: { uniform: { min: text(detection.min), max: text(detection.max) } },
      }),
  };
}
