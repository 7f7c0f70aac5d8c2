/** The settings: what to run, and the changes that are not made at an element of the topology. */
import { type ComponentChildren, Fragment } from "preact";
import { useState } from "preact/hooks";
import type { Playback } from "../../../report/playback/playback.ts";
import { Button, Select } from "../../../report/ui/common/controls.tsx";
import type { Changeable, ChangeableCluster } from "../changeable.ts";
import { secondsText, TIMERS, type TimerName } from "../changes.ts";
import { choiceErrors } from "../choice-errors.ts";
import { withCurrentValues } from "../current-values.ts";
import { ALL_POLICIES, type RunChoice } from "../messages.ts";
import { Dialog } from "./dialog.tsx";
import { type ChangeProps, changeAt, changeIn, NumberForm, ReplicasForm } from "./fields.tsx";

interface SettingsProps extends ChangeProps {
  readonly choice: RunChoice;
  /** It is undefined for studies and layouts, whose files have to be edited instead. */
  readonly changeable: Changeable | undefined;
  /** The run whose values are shown. */
  readonly playback: Playback | undefined;
  readonly onChoice: (choice: RunChoice) => void;
  readonly onClose: () => void;
}

type SectionProps = ChangeProps & { readonly changeable: Changeable; readonly cluster: ChangeableCluster };

export function SettingsDialog(props: SettingsProps) {
  const { changeable, playback, atSeconds, onChange } = props;
  const current = changeable && playback ? withCurrentValues(changeable, playback, atSeconds) : changeable;
  const clusters = current?.clusters ?? [];
  const [index, setIndex] = useState(0);
  const cluster = clusters[index];
  const section = changeable &&
    cluster && { changeable, cluster, atSeconds, onChange: changeIn(cluster.name, onChange) };
  return (
    <Dialog title="Settings" onClose={props.onClose}>
      <Runs {...props} />
      {clusters.length > 1 && (
        <Section title="Cluster">
          <Select
            label="Make the changes below in"
            value={index}
            options={clusters.map(({ name = "" }, value) => ({ value, label: name }))}
            onChange={setIndex}
          />
        </Section>
      )}
      {section && (
        <Fragment key={index}>
          <Section title="Timers">
            {(Object.keys(TIMERS) as TimerName[]).map((timer) => (
              <Timer key={timer} timer={timer} {...section} />
            ))}
          </Section>
          <Section
            title={
              atSeconds === undefined ? "Changes during the run" : `Changes at ${secondsText(atSeconds)}`
            }
          >
            {atSeconds === undefined && (
              <p class="muted">Replay a run and select a time before its end to make these changes.</p>
            )}
            <Replicas {...section} />
            <Nodes {...section} />
            <SchedulerPolicy {...section} />
            <p class="muted">
              A new policy or timer restarts its component, which then does no work until it has a leader
              again.
            </p>
          </Section>
        </Fragment>
      )}
    </Dialog>
  );
}

function Section({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <section class="settings-section">
      <h3>{title}</h3>
      {children}
    </section>
  );
}

function Runs({ choice, changeable, onChoice }: SettingsProps) {
  const { ownPolicies = [], otherPolicies = [] } = changeable ?? {};
  const chosen = choice.policies.length > 0 ? choice.policies : ownPolicies.slice(0, 1);
  const [draft, setDraft] = useState({
    ...choice,
    policies: chosen.includes(ALL_POLICIES) ? ownPolicies : chosen,
  });
  const toggle = (policy: string): void => {
    const others = draft.policies.filter((name) => name !== policy);
    setDraft({ ...draft, policies: others.length < draft.policies.length ? others : [...others, policy] });
  };
  // An empty field stands for the file's value, which is known only if the results were made with it.
  const used = changeable && {
    runs: String(changeable.replications),
    horizon: secondsText(changeable.horizonSeconds),
  };
  // A space at the end stays in the field, because the next word may follow.
  const trimmed = (typed: RunChoice): RunChoice => ({
    ...typed,
    runs: typed.runs.trim(),
    horizon: typed.horizon.trim(),
  });
  const field = (label: string, key: "runs" | "horizon", hint: string) => (
    <label class="field">
      {label}
      <input
        value={draft[key]}
        placeholder={used && choice[key] === "" ? used[key] : hint}
        onInput={({ currentTarget }) => {
          const edited = { ...draft, [key]: currentTarget.value };
          currentTarget.setCustomValidity(choiceErrors(trimmed(edited))[key] ?? "");
          setDraft(edited);
        }}
      />
    </label>
  );
  const checkboxes = (policies: readonly string[]) => (
    <div class="settings-policies">
      {policies.map((policy) => (
        <label key={policy} class="field">
          <input type="checkbox" checked={draft.policies.includes(policy)} onChange={() => toggle(policy)} />
          {policy}
        </label>
      ))}
    </div>
  );
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    onChoice(trimmed(draft));
  };
  return (
    <Section title="Runs">
      {changeable && (
        <fieldset>
          <legend class="muted">
            Scheduling policies. Select several to compare them with the one selected first.
          </legend>
          {checkboxes(ownPolicies)}
          <details open={chosen.some((policy) => otherPolicies.includes(policy))}>
            <summary>Built-in policies</summary>
            {checkboxes(otherPolicies)}
          </details>
        </fieldset>
      )}
      <form class="row" onSubmit={submit}>
        {field("Replications", "runs", "as in the file")}
        {field("Duration", "horizon", "such as 30m")}
        <Button primary type="submit">
          Run again
        </Button>
      </form>
    </Section>
  );
}

function Timer({ timer, cluster, ...props }: SectionProps & { readonly timer: TimerName }) {
  const { text, description, canChangeDuringRun } = TIMERS[timer];
  const fromStart = (seconds: number): void =>
    props.onChange({ kind: "timer", timer, seconds, atSeconds: null });
  const onSubmit = changeAt(props, (seconds, atSeconds) => ({ kind: "timer", timer, seconds, atSeconds }));
  const during =
    canChangeDuringRun && props.atSeconds !== undefined
      ? [{ text: `Apply at ${secondsText(props.atSeconds)}`, onSubmit }]
      : [];
  return (
    <div class="actions">
      <NumberForm
        label={<code>{text}</code>}
        initial={cluster.timerSeconds[timer]}
        min={1}
        isDuration
        buttons={[{ text: "Apply from the start", onSubmit: fromStart }, ...during]}
      />
      <p class="muted">{description}</p>
    </div>
  );
}

function Replicas({ cluster: { workloads }, ...props }: SectionProps) {
  const [subject, setSubject] = useState(workloads[0]?.subject);
  const workload = workloads.find((candidate) => candidate.subject === subject);
  if (workload === undefined) return null;
  const options = workloads.map((value) => ({ value: value.subject, label: `${value.kind} ${value.name}` }));
  return (
    <div class="row">
      <Select label="Workload" value={subject} options={options} onChange={setSubject} />
      <ReplicasForm workload={workload} {...props} />
    </div>
  );
}

function Nodes({ cluster: { templateNodes }, ...props }: SectionProps) {
  const [like, setLike] = useState(templateNodes[0]);
  if (like === undefined) return null;
  const onSubmit = changeAt(props, (count, atSeconds) => ({ kind: "nodes", like, count, atSeconds }));
  return (
    <NumberForm label="New nodes" initial={1} min={1} buttons={[{ text: "Add nodes", onSubmit }]}>
      <Select label="like" value={like} options={optionsOf(templateNodes)} onChange={setLike} />
    </NumberForm>
  );
}

function SchedulerPolicy({ changeable, cluster, atSeconds, onChange }: SectionProps) {
  const names = [...changeable.ownPolicies, ...changeable.otherPolicies];
  const [policy, setPolicy] = useState(cluster.policy ?? names[0] ?? "");
  return (
    <div class="row">
      <Select label="kube-scheduler policy" value={policy} options={optionsOf(names)} onChange={setPolicy} />
      <Button
        disabled={atSeconds === undefined}
        onClick={() => onChange({ kind: "policy", policy, atSeconds: atSeconds ?? 0 })}
      >
        Switch policy
      </Button>
    </div>
  );
}

function optionsOf(names: readonly string[]) {
  return names.map((name) => ({ value: name, label: name }));
}
