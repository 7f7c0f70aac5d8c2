/** Reads the parts of a pod's status that say why it does not serve. Messages are never read, because they can quote secrets. */
import { sortTexts } from "../../../base/units/lists.ts";
import type { PodTrouble, WaitingContainer } from "../../api/pod-faults.ts";
import { isNormalStart, UNSCHEDULABLE } from "../../api/pod-faults.ts";
import type { Field } from "../field.ts";

/** After a run of this length, the kubelet resets a container's back-off (HasExpiredFunc in pkg/kubelet/kubelet.go). */
const BACK_OFF_RESET_MS = 600_000;

/** `ready` and `scheduled` are conditions. The result is undefined if the status shows none of these facts. */
export function readTrouble(pod: Field, ready?: Field, scheduled?: Field): PodTrouble | undefined {
  const status = pod.at("status");
  const isDeleted = pod.in("metadata", "deletionTimestamp").present;
  const isReady = ready?.at("status").value === "True";
  if (isReady && !isDeleted) return undefined;
  const containers = [
    ...status
      .at("initContainerStatuses")
      .list()
      .map((one) => ({ one, isInit: true })),
    ...status
      .at("containerStatuses")
      .list()
      .map((one) => ({ one, isInit: false })),
  ];
  const all = containers.flatMap(({ one, isInit }) => waitingOf(one, isInit) ?? []);
  const waiting = all.find(({ reason }) => !isNormalStart(reason)) ?? all[0];
  const restarts = Math.max(0, ...containers.map(({ one }) => restartsOf(one)));
  const restarted = containers.filter(({ one }) => restartsOf(one) > 0);
  const ranLong = restarts > 0 && restarted.every(({ one }) => lastRunMs(one) >= BACK_OFF_RESET_MS);
  const starts = containers.map(({ one }) => one.in("state", "running", "startedAt").value);
  const runningSince = sortTexts(starts.filter((time) => typeof time === "string")).at(-1);
  const since = isReady ? undefined : ready?.at("lastTransitionTime").value;
  const reason = reasonOf(status.at("reason"));
  const finalizers = isDeleted ? pod.in("metadata", "finalizers").strings() : [];
  const trouble = {
    ...(waiting && { waiting }),
    ...(restarts > 0 && { restarts }),
    ...(typeof since === "string" && { unreadySince: since }),
    ...(ranLong && { ranLong }),
    ...(runningSince !== undefined && { runningSince }),
    ...(scheduled?.at("reason").value === UNSCHEDULABLE && { isUnschedulable: true as const }),
    ...(reason !== undefined && { reason }),
    ...(finalizers.length > 0 && { finalizers }),
  };
  return Object.keys(trouble).length === 0 ? undefined : trouble;
}

function waitingOf(status: Field, isInit: boolean): WaitingContainer | undefined {
  // Between a crash and the next sync, the state is `terminated`. An init container that has done its work is too.
  const terminated = status.in("state", "terminated");
  const hasCrashed = terminated.present && !(isInit && (terminated.at("exitCode").value ?? 0) === 0);
  const reason =
    hasCrashed && restartsOf(status) > 1
      ? "CrashLoopBackOff"
      : reasonOf(status.in("state", "waiting", "reason"));
  return reason === undefined ? undefined : { container: status.at("name").stringOr(""), isInit, reason };
}

/** Returns NaN if the status does not show the previous run. */
function lastRunMs(status: Field): number {
  const timeOf = (key: string) => Date.parse(String(status.in("lastState", "terminated", key).value));
  return timeOf("finishedAt") - timeOf("startedAt");
}

function restartsOf(status: Field): number {
  return status.at("restartCount").integerOr(0, { min: 0 });
}

/** A reason is one word. Old kubelets put the whole error of the runtime there. */
function reasonOf(field: Field): string | undefined {
  const text = field.stringOr("");
  if (text === "") return undefined;
  return /^\w+$/.test(text) ? text : "Error";
}
