/** Changes to probes that fail a container which is only slow. */
import { durationText } from "../../../base/units/duration-text.ts";
import { isMapping, valueAt } from "../../../base/units/plain-data.ts";
import { SECOND } from "../../../base/units/time.ts";
import type { Container, Probe } from "../../../kube/api/containers.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import type { Edit } from "../../manifests/edits.ts";
import type { FixTarget } from "../../manifests/targets.ts";
import { ifChanged, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, type Proposal, RANK } from "../fix.ts";
import { probeMakesCall } from "../requests/clients.ts";
import { ofWorkload } from "../workloads.ts";

const START_SECONDS = [120, 300, 900, 1800] as const;
/** The default of a probe. A longer period would delay the pod's readiness. */
const STARTUP_PERIOD_SECONDS = 10;
const HANDLERS = ["httpGet", "tcpSocket", "grpc", "exec"];
const PATIENT = { timeoutSeconds: 5, failureThreshold: 6 } as const;

const PATIENT_LIVENESS = eachOf(patientProbe("livenessProbe", "is not restarted"), (situation) =>
  // The scenario names that probe in a call.
  probeMakesCall(situation.files, situation.subject, "liveness")
    ? undefined
    : ofWorkload((target) =>
        ifChanged({
          summary: "no livenessProbe",
          topic: "livenessProbe",
          edits: ofContainers(target, () => ({ livenessProbe: undefined })),
          caveat: "A container that hangs is then never restarted.",
          question: { text: `Does ${target.name} exit by itself when it cannot recover?` },
        }),
      )(situation),
);

export const FIXES = defineFixes({
  startupProbe: { rank: RANK.setting, alternatives: eachOf(...START_SECONDS.map(startupProbe)) },
  patientReadiness: { rank: RANK.setting, alternatives: [[patientProbe("readinessProbe", "gets requests")]] },
  patientLiveness: { rank: RANK.setting, alternatives: PATIENT_LIVENESS },
});

function startupProbe(seconds: number): Proposal {
  return (situation) => {
    // A copy of such a probe would make the start wait for the callee.
    const makesCall = probeMakesCall(situation.files, situation.subject, "liveness");
    const probeFor = (
      { startupProbe: old, livenessProbe }: Container,
      written: Mapping,
    ): Mapping | undefined => {
      if (old !== undefined) {
        const failureThreshold = Math.ceil(seconds / old.periodSeconds);
        return allowedSeconds(old) < seconds
          ? { ...(written.startupProbe as Mapping), failureThreshold }
          : undefined;
      }
      if (livenessProbe === undefined || allowedSeconds(livenessProbe) >= seconds) return undefined;
      const { port } = livenessProbe;
      const copied = Object.entries(written.livenessProbe as Mapping).filter(
        ([key]) => HANDLERS.includes(key) || key === "timeoutSeconds",
      );
      const handler = makesCall ? port && { tcpSocket: { port } } : Object.fromEntries(copied);
      const failureThreshold = seconds / STARTUP_PERIOD_SECONDS;
      return handler ? { ...handler, periodSeconds: STARTUP_PERIOD_SECONDS, failureThreshold } : undefined;
    };
    return ofWorkload((target) =>
      ifChanged({
        summary: `a startupProbe that allows ${durationText(seconds * SECOND)}`,
        topic: "startupProbe",
        edits: ofContainers(target, (container, written) => {
          const probe = probeFor(container, written);
          return probe ? { startupProbe: probe } : {};
        }),
        caveat: "A container that hangs while it starts is restarted only after that time.",
        question: undefined,
      }),
    )(situation);
  };
}

function allowedSeconds({ initialDelaySeconds, periodSeconds, failureThreshold }: Probe): number {
  return initialDelaySeconds + periodSeconds * failureThreshold;
}

function patientProbe(field: "readinessProbe" | "livenessProbe", consequence: string): Proposal {
  return ofWorkload((target) =>
    ifChanged({
      summary: `${field} with timeoutSeconds ${PATIENT.timeoutSeconds} and failureThreshold ${PATIENT.failureThreshold}, at least`,
      topic: field,
      edits: ofContainers(target, (container, written) => {
        const probe = container[field];
        if (probe === undefined) return {};
        const raised = (["timeoutSeconds", "failureThreshold"] as const).flatMap((key) =>
          probe[key] < PATIENT[key] ? [[key, PATIENT[key]]] : [],
        );
        return { [field]: { ...(written[field] as Mapping), ...Object.fromEntries(raised) } };
      }),
      caveat: `A container that hangs ${consequence} for longer.`,
      question: undefined,
    }),
  );
}

/** Returns the edits that give each container and sidecar its members. */
function ofContainers(
  { source, paths: { pod }, workload }: FixTarget,
  membersFor: (container: Container, written: Mapping) => Mapping,
): Edit[] {
  if (source === undefined || pod === undefined) return [];
  return (["initContainers", "containers"] as const).flatMap((list) =>
    workload.template.spec[list].flatMap((container, index) => {
      const path = [...pod, list, index];
      const written = valueAt(source.manifest, path);
      return isMapping(written) ? setMembers(source, path, membersFor(container, written)) : [];
    }),
  );
}
