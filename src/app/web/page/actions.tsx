/** The inspector's buttons, which make the selected element fail or restore it at the selected time. */
import { useState } from "preact/hooks";
import { FAILURE_KIND_NAMES, FAILURE_KINDS } from "../../../base/failures/failure-kinds.ts";
import { termFor } from "../../../base/topology-terms.ts";
import type { Playback } from "../../../report/playback/playback.ts";
import {
  activeFailures,
  linkEnds,
  type Selection,
  selectionText,
  targetTexts,
} from "../../../report/playback/selection.ts";
import { Button, Select } from "../../../report/ui/common/controls.tsx";
import type { Changeable } from "../changeable.ts";
import { secondsText } from "../changes.ts";
import { withCurrentValues } from "../current-values.ts";
import { type ChangeProps, changeIn, ReplicasForm } from "./fields.tsx";

interface ActionsProps extends ChangeProps {
  readonly playback: Playback;
  readonly selection: Selection;
  readonly changeable: Changeable;
}

const DURATIONS = [
  { value: 60, label: "for 1 minute" },
  { value: 600, label: "for 10 minutes" },
  { value: null, label: "permanently" },
];

export function Actions(props: ActionsProps) {
  const { playback, selection, changeable, atSeconds, onChange } = props;
  const [forSeconds, setForSeconds] = useState<number | null>(600);
  const [skipsLater, setSkipsLater] = useState(false);
  const { scope, target } = scopeOf(playback, selection);
  const kinds = FAILURE_KIND_NAMES.filter((name) => {
    const { button, scopes, traits } = FAILURE_KINDS[name];
    const repeatsPowerOff =
      traits.includes("isPowerLossOnMachines") && FAILURE_KINDS.power.scopes.some((one) => one === scope);
    return button !== undefined && scopes.some((one) => one === scope) && !repeatsPowerOff;
  });
  if (kinds.length === 0) return null;
  if (atSeconds === undefined)
    return <p class="muted">Select a time before the end of the run to make this fail.</p>;
  const hasLater = playback.failures.some(({ from }) => from > atSeconds);
  const { clusters } = withCurrentValues(changeable, playback, atSeconds);
  // A workload that stands for those of several clusters has no number of replicas to set.
  const cluster = clusters.find(({ name }) => clusters.length === 1 || name === selection.cluster);
  const fail = changeIn(selection.cluster, onChange);
  const workload = cluster?.workloads.find(({ subject }) => subject === selection.name);
  const failure = {
    scope: termFor(scope, playback.terms),
    target,
    atSeconds,
    forSeconds,
    skipsLaterFailures: hasLater && skipsLater,
  };
  return (
    <div class="actions">
      <div class="row">
        <RestoreButtons {...props} atSeconds={atSeconds} />
        {kinds.map((name) => (
          <Button key={name} onClick={() => fail({ kind: "fail", failure: name, ...failure })}>
            {FAILURE_KINDS[name].button}
          </Button>
        ))}
      </div>
      <div class="row">
        <span class="muted">at {secondsText(atSeconds)}</span>
        <Select
          label="Failure duration"
          hideLabel
          value={forSeconds}
          options={DURATIONS}
          onChange={setForSeconds}
        />
        {hasLater && (
          <label class="field">
            <input type="checkbox" checked={skipsLater} onChange={() => setSkipsLater(!skipsLater)} />
            remove the later failures
          </label>
        )}
      </div>
      {workload && (
        <ReplicasForm
          workload={workload}
          atSeconds={atSeconds}
          onChange={changeIn(cluster?.name, onChange)}
        />
      )}
    </div>
  );
}

function RestoreButtons({
  playback,
  selection,
  changeable,
  atSeconds,
  onChange,
}: ActionsProps & { readonly atSeconds: number }) {
  const failures = activeFailures(playback, atSeconds, selection).flatMap((active) =>
    changeable.restorable
      .filter(({ name }) => name === active.name)
      .map((one) => ({
        ...one,
        target: targetTexts(playback, active.targets).join(", "),
      })),
  );
  return failures.map(({ name, target, entry, field, atSeconds: from }) => {
    const forSeconds = Math.max(1, Math.round(atSeconds - from));
    return (
      <Button
        key={name}
        primary
        onClick={() => onChange({ kind: "restore", target, entry, field, forSeconds, atSeconds })}
      >
        {failures.length === 1 && target === selectionText(playback, selection)
          ? "Restore"
          : `Restore ${target}`}
        {failures.filter((one) => one.target === target).length > 1 && ` (${name})`}
      </Button>
    );
  });
}

/** Translates a selection into the `scope` of a failure. */
function scopeOf(
  playback: Playback,
  { kind, name }: Selection,
): { scope: string; target: readonly string[] } {
  if (kind === "link") return { scope: "between", target: linkEnds(playback, name) ?? [] };
  if (kind === "etcd" && name !== "") return { scope: "controlPlane", target: [name] };
  if (kind === "pod") return { scope: "containersOf", target: [`pod/${name}`] };
  return { scope: kind === "workload" ? "containersOf" : kind, target: [name] };
}
