/** Changes to which pods a Service sends requests to. The subject is the Service, unless a fix says otherwise. */

import { parseSubject } from "../../../base/metrics/subject.ts";
import { isDeepEqual, valueAt } from "../../../base/units/plain-data.ts";
import { listText, nameText } from "../../../base/words.ts";
import { compileMatchLabels } from "../../../kube/api/selectors.ts";
import type { Service } from "../../../kube/api/services.ts";
import type { WorkloadObject } from "../../../kube/api/workloads.ts";
import { HINT_ANNOTATIONS } from "../../../kube/read/kinds/cluster.ts";
import { targetContainer } from "../../../kube/rules/target-ports.ts";
import { isWorkload, subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { imageName } from "../../../scenario/applications/data-stores.ts";
import { strayBackends } from "../../../simplifications/stray-endpoints.ts";
import { manifestKey, type WrittenObject } from "../../manifests/edits.ts";
import { questionFor } from "../../safety.ts";
import { candidatesOf } from "../../workloads/candidates.ts";
import { requireSpread } from "../../workloads/placement.ts";
import { itemsAt, setMembers } from "../../workloads/remedy.ts";
import { type Alternative, defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { OWN_MANIFESTS, ofManifests } from "../workloads.ts";

/** These keys say which part of an application a pod is. Another key, such as `slot`, may differ in the next release. */
const PART_KEY = /(?:^|[/._-])(?:app|application|component|name|process|role|service|tier|type)$/i;
/** A Service that selects such a value, as in `role: stable` or `name: web-blue`, would miss a canary or the next release. */
const RELEASE_VALUE =
  /(?:^|[._-])(?:active|baseline|blue|canary|current|green|live|preview|primary|stable|v?\d+)(?:$|[._-])/i;

/** The subject is a workload whose Service keeps requests in their zone. */
function allZones(situation: Situation): ReturnType<Proposal> {
  const { cause } = situation;
  return cause && anyZone({ ...situation, subject: cause.via ?? cause.of });
}

const anyZone = ofService((source) => {
  const hints = HINT_ANNOTATIONS.filter((key) => valueAt(source.manifest, ["metadata", "annotations", key]));
  return {
    summary: hints.length > 0 ? "no topology-aware routing" : "no trafficDistribution",
    edits: [
      ...setMembers(source, ["spec"], { trafficDistribution: undefined }),
      ...hints.flatMap((key) => setMembers(source, ["metadata", "annotations"], { [key]: undefined })),
    ],
    caveats: ["Requests then cross zones, which takes longer and may be charged."],
  };
});

/** The members of a StatefulSet find each other by its Service before they are Ready, so they need another one first. */
const READY_ENDPOINTS = eachOf(
  ofService((source, service, situation) => {
    const name = nameText(situation.subject);
    const isForPeers = workloadsBeside(service, situation).some(
      (workload) => workload.kind === "StatefulSet" && workload.serviceName === service.metadata.name,
    );
    const change = {
      summary: `publishNotReadyAddresses true -> false${isForPeers ? ", and another Service for the peers" : ""}`,
      edits: service.publishNotReadyAddresses
        ? setMembers(source, ["spec"], { publishNotReadyAddresses: undefined })
        : [],
      caveats: [`The pods of ${name} then get no requests through it until they are Ready.`],
    };
    const text = `Can the pods of ${name} become Ready without reaching each other through it?`;
    return isForPeers ? { ...change, isWorkByHand: true } : { ...change, questions: [{ text }] };
  }),
);

const SERVICE_SELECTOR = eachOf(
  ofService((source, service, situation) => {
    const name = nameText(situation.subject);
    const workloads = workloadsBeside(service, situation);
    if (service.selector === undefined || backendsOf(service, situation).length > 0) return undefined;
    const meant = workloads.find(({ metadata }) => metadata.name === service.metadata.name);
    if (meant === undefined || !("selector" in meant) || meant.selector.matchExpressions.length > 0)
      return { obstacle: `The manifests do not show which pods Service ${name} is meant to select.` };
    return {
      summary: `the selector of ${meant.kind} ${name}`,
      edits: setMembers(source, ["spec"], { selector: meant.selector.matchLabels }),
      caveats: [`All pods of ${meant.kind} ${name} then get its requests.`],
      questions: [{ text: `Is Service ${name} meant for the ${meant.kind} of that name?` }],
    };
  }),
);

/** The subject is any workload behind a Service that also selects pods without its port. */
function narrowSelector(situation: Situation): ReturnType<Proposal> {
  const { traffic, discovery } = situation.model;
  const requested = [...traffic, ...(discovery?.calls ?? [])].map(
    ({ namespace, service }) => `service/${namespace}/${service}`,
  );
  const answers = servicesBefore(situation)
    .filter((subject) => requested.includes(subject))
    .flatMap((subject) => withoutStrayPods({ ...situation, subject }) ?? []);
  return answers.find((answer) => "edits" in answer) ?? answers[0];
}

const withoutStrayPods = ofService((source, service, situation) => {
  const name = nameText(situation.subject);
  const backends = backendsOf(service, situation);
  const { stray, target } = strayBackends(service, backends) ?? {};
  if (stray === undefined) return undefined;
  const names = listText(stray.map((one) => nameText(subjectOf(one))));
  const serving = backends.filter((one) => !stray.includes(one));
  const alike = stray.find((one) => serving.some((other) => startsAlike(one, other, situation)));
  // The other labels of a template can change with each release, and the Service would then select nothing.
  const [first = {}, ...others] = serving.map((one) => ("selector" in one ? one.selector.matchLabels : {}));
  const labels = Object.entries(first).filter(
    ([key, value]) =>
      others.every((own) => own[key] === value) &&
      stray.every(({ template }) => template.labels[key] !== value),
  );
  const [key, value] = labels.find((one) => PART_KEY.test(one[0]) && !RELEASE_VALUE.test(one[1])) ?? [];
  if (key === undefined)
    return {
      obstacle: `No label that every release keeps, such as component, separates the pods that serve ${name} from those of ${names}.`,
    };
  const used = service.ports.find((port) =>
    stray.some(({ template }) => targetContainer(template.spec, port)),
  );
  const text = `May Service ${name} stop selecting the pods of ${names}?`;
  const objection = used
    ? `They serve its port ${used.port}, and would need a Service of their own.`
    : alike &&
      `${nameText(subjectOf(alike))} has the image and the command of the pods that serve it, so it probably listens too.`;
  return {
    summary: `select only ${key}=${value}`,
    edits: setMembers(source, ["spec", "selector"], { [key]: value }),
    caveats: [`The pods of ${names} then get no requests through it.`],
    questions: [
      objection
        ? questionFor(text, objection, true)
        : questionFor(text, `They do not declare port ${target}, but may listen on it.`, false),
    ],
  };
});

/** Whether two workloads run the same program, perhaps in different versions, as a canary does. */
function startsAlike(a: WorkloadObject, b: WorkloadObject, { files }: Situation): boolean {
  const manifests = files.manifests();
  const programOf = (one: WorkloadObject): string[] => {
    const workload = manifests.target(subjectOf(one))?.workload ?? one;
    return [
      ...workload.template.spec.containers.map(({ image }) => imageName(image)),
      ...manifests.configuration
        .settingsOf(workload)
        .flatMap(({ name, text, isForStart }) =>
          (name === "command" || name === "args") && !isForStart ? text : [],
        ),
    ];
  };
  return isDeepEqual(programOf(a), programOf(b));
}

const TARGET_PORT = eachOf(
  ofService((source, service, situation) => {
    const name = nameText(situation.subject);
    const declared = backendsOf(service, situation).flatMap(({ template }) =>
      template.spec.containers.flatMap(({ ports }) => ports),
    );
    const numbers = [...new Set(declared.map(({ containerPort }) => containerPort))];
    const index = itemsAt(source.manifest, ["spec", "ports"]).findIndex(
      ({ targetPort }) =>
        typeof targetPort === "string" && !declared.some((port) => port.name === targetPort),
    );
    const port = service.ports[index];
    if (port === undefined) return undefined;
    const meant = numbers.length === 1 ? numbers[0] : numbers.find((number) => number === port.port);
    if (meant === undefined)
      return { obstacle: `The manifests do not show which port of its pods Service ${name} is meant for.` };
    return {
      summary: `targetPort ${port.targetPort} -> ${meant}`,
      edits: setMembers(source, ["spec", "ports", index], { targetPort: meant }),
      caveats: ["The Service must then be changed whenever that port is."],
      questions: [{ text: `Do the pods of ${name} serve these requests on port ${meant}?` }],
    };
  }),
);

export const FIXES = defineFixes({
  allZones: { rank: RANK.setting, alternatives: [[allZones]] },
  readyEndpoints: { rank: RANK.setting, alternatives: READY_ENDPOINTS },
  serviceSelector: { rank: RANK.setting, alternatives: SERVICE_SELECTOR },
  narrowSelector: { rank: RANK.setting, alternatives: [[narrowSelector]] },
  targetPort: { rank: RANK.setting, alternatives: TARGET_PORT },
  spreadBackends: {
    rank: RANK.setting,
    alternatives: ofBackend(ofManifests([requireSpread], ...candidatesOf("replicas"))),
  },
});

/** Lets the fix of a workload take a Service too, which stands for the first workload behind it. */
export function ofBackend(alternatives: readonly Alternative[]): Alternative[] {
  const forBackend =
    (proposal: Proposal): Proposal =>
    (situation) => {
      const [subject] = workloadsBehind(situation.subject, situation);
      return proposal({ ...situation, subject: subject ?? situation.subject });
    };
  return alternatives.map(
    ([first, ...others]): Alternative => [forBackend(first), ...others.map(forBackend)],
  );
}

/** Returns the Services through which requests reach the subject, which is a workload or a store. */
export function servicesBefore(situation: Situation): string[] {
  const { model, subject, cause } = situation;
  const selecting = model.objects
    .filter((object) => object.kind === "Service")
    .filter((service) => backendsOf(service, situation).map(subjectOf).includes(subject));
  return [...new Set([...(cause ? [cause.via ?? cause.of] : []), ...selecting.map(subjectOf)])];
}

export function workloadsBehind(service: string | undefined, situation: Situation): string[] {
  const found = situation.model.objects.find((object) => subjectOf(object) === service);
  return found?.kind === "Service" ? backendsOf(found, situation).map(subjectOf) : [];
}

function ofService(
  changeFor: (source: WrittenObject, service: Service, situation: Situation) => ReturnType<Proposal>,
): Proposal {
  return (situation) => {
    const { files, model, subject } = situation;
    if (!files.canEditManifests) return OWN_MANIFESTS;
    const { namespace = "", name } = parseSubject(subject);
    const source = files.manifests().written.get(manifestKey("", "Service", namespace, name));
    const service = model.objects.find((object) => subjectOf(object) === subject);
    const change = source && service?.kind === "Service" ? changeFor(source, service, situation) : undefined;
    return change && "edits" in change ? { of: nameText(subject), ...change } : change;
  };
}

function workloadsBeside({ metadata: { namespace } }: Service, { model }: Situation) {
  return model.objects.filter(isWorkload).filter(({ metadata }) => metadata.namespace === namespace);
}

function backendsOf(service: Service, situation: Situation) {
  const { selector } = service;
  return workloadsBeside(service, situation).filter(
    ({ template }) => selector !== undefined && compileMatchLabels(selector)(template.labels),
  );
}
