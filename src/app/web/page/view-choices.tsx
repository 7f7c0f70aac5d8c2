/** The lists that choose among the files, findings, failures, variants, policies and runs. */
import { Button, Select } from "../../../report/ui/common/controls.tsx";
import { ALL_POLICIES, GENERATED_FILE } from "../messages.ts";
import type { Address } from "./address.ts";
import type { Navigation } from "./navigation.ts";
import { type ExperimentView, type Origin, trialOf } from "./session.ts";
import type { Shown } from "./use-view.ts";

interface ChoiceProps {
  readonly address: Address;
  readonly navigation: Navigation;
  /** The top bar has no room for labels, but a menu has. */
  readonly hideLabel: boolean;
}

type ExperimentProps = ChoiceProps & { readonly view: ExperimentView };

export function ViewChoices({
  shown: { address, view },
  navigation,
  hideLabel,
}: {
  readonly hideLabel: boolean;
  readonly shown: Shown;
  readonly navigation: Navigation;
}) {
  if (view.kind === "failed" || view.kind === "step") return null;
  const trial = trialOf(view);
  // The list of its scenarios keeps the user's values, which that of the files would drop.
  const isStored =
    view.kind === "experiment" && view.origin.kind === "experiments" && view.generated !== undefined;
  const props = { address, navigation, hideLabel };
  return (
    <>
      {trial && <Button onClick={() => navigation.open({ select: trial.finding.id })}>← All findings</Button>}
      {!isStored && <Subject {...props} origin={view.origin} />}
      {view.kind === "experiment" && (
        <>
          <Question {...props} view={view} />
          <Failures {...props} view={view} />
          <Variant {...props} view={view} />
          <Policy {...props} view={view} />
          <Run {...props} view={view} />
        </>
      )}
    </>
  );
}

function Subject({ address, navigation, origin, hideLabel }: ChoiceProps & { readonly origin: Origin }) {
  const subjects = subjectsOf(origin, address);
  if (subjects.length < 2) return null;
  const current = subjects.find(
    ({ file = "", finding = "" }) =>
      address.sites.length === 0 && file === address.file && finding === address.finding,
  );
  return (
    <Select
      label="View"
      hideLabel={hideLabel}
      value={current ?? subjects[0]}
      options={subjects.map((value) => ({ value, label: value.label }))}
      onChange={(subject) => navigation.open({ file: subject?.file ?? "", finding: subject?.finding ?? "" })}
    />
  );
}

function subjectsOf(
  origin: Origin,
  { layouts, sites }: Address,
): { readonly label: string; readonly file?: string; readonly finding?: string }[] {
  switch (origin.kind) {
    case "example":
      return [
        { label: "All layouts" },
        ...origin.example.layouts.map((file) => ({ file, label: file.replace(/^.*\/|\.yaml$/g, "") })),
      ];
    case "experiments":
      return [
        ...(layouts.length > 0 ? [{ label: `${layouts.length} layouts, compared` }] : []),
        ...origin.paths.map((file) => ({ file, label: file })),
      ];
    case "tables":
      return [];
    case "manifests":
      return [
        ...(sites.length > 0 ? [{ label: "Outage study" }] : []),
        { label: "All findings" },
        ...origin.findings.map(({ id, title, rule }) => ({ finding: id, label: `${title} (${rule})` })),
        { file: GENERATED_FILE, label: "Whole cluster: each zone fails" },
      ];
  }
}

/** The scenarios of a generated study extend the first, so they keep the user's edits. */
function Question({ view: { generated = [] }, address, navigation, hideLabel }: ExperimentProps) {
  if (generated.length < 2) return null;
  const changes = address.changes.filter(({ kind }) => kind === "edit" || kind === "patch");
  const compared = address.layouts.length > 0 ? [{ value: "", label: "Layouts, compared" }] : [];
  return (
    <Select
      label="Scenario"
      hideLabel={hideLabel}
      value={compared.length > 0 ? "" : address.file || generated[0]}
      options={[...compared, ...generated.map((file) => ({ value: file, label: file }))]}
      onChange={(file) =>
        navigation.open({ file: file ?? "", sites: address.sites, runs: address.runs, changes })
      }
    />
  );
}

function Failures({ view, navigation, hideLabel }: ExperimentProps) {
  const { changeable, report, isEachFailure } = view.result;
  // A study has no such option, and the trial of a finding is about one failure.
  if ((changeable === undefined && report.kind !== "layouts") || trialOf(view)) return null;
  return (
    <Select
      label="Failures"
      hideLabel={hideLabel}
      value={isEachFailure}
      options={[
        { value: false, label: "Failures of the file" },
        { value: true, label: "Each failure" },
      ]}
      onChange={(eachFailure) =>
        navigation.go({ eachFailure, search: null, run: null, seconds: null, zoom: null })
      }
    />
  );
}

function Variant({ view, navigation }: ExperimentProps) {
  const { variants } = view.result;
  const open = (variant: string): void =>
    navigation.go({ variant, policies: [], search: null, run: null, seconds: null, zoom: null });
  if (variants.length === 0) return null;
  return (
    <Select
      label="Variant"
      value={view.choice.variant}
      options={[
        { value: "", label: "All, compared" },
        ...variants.map((label, index) => ({ value: String(index), label })),
      ]}
      onChange={open}
    />
  );
}

function Policy({ view, navigation }: ExperimentProps) {
  const { policies, changeable, replay } = view.result;
  const names = [...new Set([...policies, ...(changeable?.ownPolicies ?? [])])];
  if (names.length < 2) return null;
  const isComparison = policies.length > 1;
  const compared = isComparison && policies.length < names.length ? policies.join(", ") : "All";
  const choose = (policy: string): void => navigation.go({ policies: [policy], search: null, run: null });
  return (
    <Select
      label="Policy"
      value={replay?.run.playback.policy ?? ALL_POLICIES}
      options={[
        { value: ALL_POLICIES, label: `${compared}, compared` },
        ...names.map((name) => ({ value: name, label: name })),
      ]}
      onChange={choose}
    />
  );
}

function Run({ view, navigation, hideLabel }: ExperimentProps) {
  const { replay } = view.result;
  if (replay === undefined || replay.runs.length < 2) return null;
  return (
    <Select
      label="Run"
      hideLabel={hideLabel}
      value={replay.run.playback.replication}
      options={replay.runs.map(({ replication, label }) => ({ value: replication, label }))}
      onChange={(run) => navigation.go({ run })}
    />
  );
}
